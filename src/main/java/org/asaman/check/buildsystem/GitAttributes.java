package org.asaman.check.buildsystem;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Looks up the Git attributes of a project's files, using the `.gitattributes` files in each
/// file's parent directories.
public final class GitAttributes {
  private static final String FILE_NAME = ".gitattributes";
  private static final String MACRO_PREFIX = "[attr]";
  private static final String VALUE_WHEN_SET = "true";
  private static final Pattern LINE_PATTERN =
      Pattern.compile("\\s*+(?:\"([^\"]*+)\"|([^\\s#!]\\S*+))\\s++(\\S.*+)");

  private record AttributeRule(
      PathGlobMatcher glob, boolean directoriesOnly, List<String> attributes) {}

  private final ProjectFileReader projectFiles;
  private final Map<String, List<AttributeRule>> rulesByDirectory = new HashMap<>();
  private final Map<String, List<String>> macros =
      new HashMap<>(Map.of("binary", List.of("-text")));

  GitAttributes(ProjectFileReader projectFiles) {
    this.projectFiles = projectFiles;
  }

  /// Returns the value of a Git attribute for a file, such as `lf` for `eol=lf`, or empty if the
  /// attribute is unspecified. A flag such as `text` gives `"true"`, and `-text` gives `"false"`.
  public Optional<String> findValue(String path, String attributeName) {
    return resolveAttribute(toRepositoryPath(path), attributeName);
  }

  public boolean isSet(String path, String attributeName) {
    return findValue(path, attributeName).equals(Optional.of(VALUE_WHEN_SET));
  }

  /// Returns true if `git archive` omits the file, because the file or a parent directory has the
  /// `export-ignore` attribute.
  boolean isExportIgnored(String path) {
    String repositoryPath = toRepositoryPath(path);
    return Stream.concat(
            Stream.of(repositoryPath),
            ArchiveMemberPaths.ancestorDirectories(repositoryPath).stream())
        .anyMatch(pathOrAncestor ->
            resolveAttribute(pathOrAncestor, "export-ignore").equals(Optional.of(VALUE_WHEN_SET)));
  }

  private String toRepositoryPath(String path) {
    return projectFiles.tree instanceof CommitFileTree commit
        ? commit.toRepositoryPath(path)
        : path;
  }

  /// Returns the attribute's value for a path relative to the repository root. As in Git, the last
  /// matching line of the innermost `.gitattributes` file wins.
  private synchronized Optional<String> resolveAttribute(String path, String name) {
    Set<String> flags = Set.of(name, "-" + name, "!" + name);
    String setting = "!" + name; // In Git's syntax, this leaves the attribute unspecified.
    for (String directory : ArchiveMemberPaths.ancestorDirectories(path).reversed()) {
      for (AttributeRule rule : rulesByDirectory.computeIfAbsent(directory, this::readRules)) {
        projectFiles.consumeSteps(100);
        List<String> settings =
            rule.attributes().stream()
                .flatMap(attribute ->
                    Stream.concat(
                        Stream.of(attribute), macros.getOrDefault(attribute, List.of()).stream()))
                .filter(attribute -> attribute.startsWith(name + "=") || flags.contains(attribute))
                .toList();
        if (!settings.isEmpty()
            && (path.endsWith("/") || !rule.directoriesOnly())
            && rule.glob().matches(path.substring(directory.length()))) {
          setting = settings.getLast();
        }
      }
    }
    return switch (setting.charAt(0)) {
      case '!' -> Optional.empty();
      case '-' -> Optional.of("false");
      default ->
          Optional.of(setting.equals(name) ? VALUE_WHEN_SET : setting.substring(name.length() + 1));
    };
  }

  private List<AttributeRule> readRules(String directory) {
    String text =
        projectFiles.tree instanceof CommitFileTree commit
            ? commit.readRepositoryText(directory + FILE_NAME)
            : projectFiles.tree.readText(directory + FILE_NAME);
    List<AttributeRule> rules = new ArrayList<>();
    for (String line : text.lines().toList()) {
      Matcher lineMatcher = LINE_PATTERN.matcher(line);
      // Skip lines of 2048 characters or more, as Git does.
      if (line.length() >= 2048 || !lineMatcher.matches()) {
        continue;
      }
      String pattern = Objects.requireNonNullElse(lineMatcher.group(1), lineMatcher.group(2));
      String path = pattern.replaceFirst("/$", "");
      List<String> attributes = Stream.of(lineMatcher.group(3).split("\\s+")).limit(20).toList();
      if (!pattern.startsWith(MACRO_PREFIX)) {
        rules.add(
            new AttributeRule(
                projectFiles.compileGlob(path.contains("/") ? path : "**/" + path),
                pattern.endsWith("/"),
                attributes));
      } else if (directory.isEmpty()) {
        macros.put(pattern.substring(MACRO_PREFIX.length()), attributes);
      }
    }
    return rules;
  }
}
