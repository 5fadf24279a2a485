package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;

/// What the `.gitattributes` files of a project's folder, and of those around it, say of a path.
public final class GitAttributes {
  private static final String FILE_NAME = ".gitattributes";
  private static final String MACRO_PREFIX = "[attr]";
  private static final String VALUE_WHEN_SET = "true";
  private static final Pattern LINE_PATTERN =
      Pattern.compile("\\s*+(?:\"([^\"]*+)\"|([^\\s#!]\\S*+))\\s++(\\S.*+)");

  private record AttributeRule(
      BoundedGlobMatcher glob, boolean directoriesOnly, List<String> attributes) {}

  private final TrackingProjectFileReader projectFiles;
  private final Map<String, List<AttributeRule>> rulesByDirectory = new HashMap<>();
  private final Map<String, List<String>> macros =
      new HashMap<>(Map.of("binary", List.of("-text")));

  GitAttributes(TrackingProjectFileReader projectFiles) {
    this.projectFiles = projectFiles;
  }

  /// The value of an attribute of a file; `true` if it is only set, and `false` if it is unset.
  public Optional<String> findValue(String path, String attributeName) {
    return resolveAttribute(toRepositoryPath(path), attributeName);
  }

  public boolean isSet(String path, String attributeName) {
    return findValue(path, attributeName).equals(Optional.of(VALUE_WHEN_SET));
  }

  /// Whether `git archive` leaves out a file, or a folder around it.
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

  /// The last line decides, and an inner file outweighs an outer one.
  private synchronized Optional<String> resolveAttribute(String path, String attributeName) {
    Optional<String> value = Optional.empty();
    for (String directory : ArchiveMemberPaths.ancestorDirectories(path).reversed()) {
      for (AttributeRule rule : rulesByDirectory.computeIfAbsent(directory, this::readRules)) {
        List<String> attributes =
            rule.attributes().stream()
                .flatMap(attribute ->
                    Stream.concat(
                        Stream.of(attribute), macros.getOrDefault(attribute, List.of()).stream()))
                .filter(attribute ->
                    attribute.startsWith(attributeName + "=")
                        || attribute.equals(attributeName)
                        || attribute.equals("-" + attributeName)
                        || attribute.equals("!" + attributeName))
                .toList();
        projectFiles.consumeSteps(100);
        if (!attributes.isEmpty()
            && (path.endsWith("/") || !rule.directoriesOnly())
            && rule.glob().matches(path.substring(directory.length()))) {
          value =
              Optional.of(attributes.getLast())
                  .filter(attribute -> !attribute.startsWith("!"))
                  .map(attribute ->
                      attribute.equals(attributeName)
                          ? VALUE_WHEN_SET
                          : attribute.startsWith("-")
                              ? "false"
                              : attribute.substring(attributeName.length() + 1));
        }
      }
    }
    return value;
  }

  private List<AttributeRule> readRules(String directory) {
    String text =
        projectFiles.tree instanceof CommitFileTree commit
            ? commit.readRepositoryText(directory + FILE_NAME)
            : projectFiles.tree.readText(directory + FILE_NAME);
    List<AttributeRule> rules = new ArrayList<>();
    // Git too skips longer lines.
    for (Matcher lineMatcher :
        text.lines()
            .filter(line -> line.length() < 2048)
            .map(LINE_PATTERN::matcher)
            .filter(Matcher::matches)
            .toList()) {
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
