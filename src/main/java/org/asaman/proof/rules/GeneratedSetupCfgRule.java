package org.asaman.proof.rules;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.python.IniFile;
import org.asaman.proof.tree.FileTree;

/// The `setup.cfg` that setuptools writes into each sdist: the commit's options, and the tags of
/// the version.
final class GeneratedSetupCfgRule implements HarmlessDifferenceRule {
  private static final Set<String> TAGS = Set.of("tag_build", "tag_date", "tag_svn_revision");

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (!path.equals("setup.cfg")
        || !sides.project().mayUseSetuptools()
        || sides.found.content(path).isEmpty()
        || IniFile.isAmbiguous(sides.found.text(path))) {
      return false;
    }
    Optional<IniFile> found = IniFile.parse(sides.found.text(path));
    String version = found.flatMap(file -> file.option("metadata", "version")).orElse("");
    Optional<IniFile> expected = IniFile.parse(withTaggedVersion(sides, version));
    if (found.isEmpty()
        || expected.isEmpty()
        || !comments(sides.expected).containsAll(comments(sides.found))) {
      return false;
    }
    Set<String> free =
        TAGS.stream()
            .filter(tag ->
                found
                    .get()
                    .option("egg_info", tag)
                    .map(value ->
                        value.equals("0") || sides.release().version().toString().endsWith(value))
                    .orElse(true))
            .collect(Collectors.toSet());
    return options(found.get(), free).equals(options(expected.get(), free));
  }

  private static String withTaggedVersion(PublishedAndExpectedFileTrees sides, String version) {
    String text = sides.expected.text("setup.cfg");
    return sides
        .project()
        .metadata()
        .version()
        .filter(old ->
            VersionFromGitTagRule.isNew(sides, version)
                && VersionFromGitTagRule.outweighs(sides.project(), old))
        .map(old ->
            text.replaceFirst(
                "(?m)^version *= *" + Pattern.quote(old) + "$", "version = " + version))
        .orElse(text);
  }

  /// setuptools adds no comment.
  private static Set<String> comments(FileTree tree) {
    return tree.text("setup.cfg")
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("#") || line.startsWith(";"))
        .collect(Collectors.toSet());
  }

  /// Older versions write the names of options in lower case. That matters where they name
  /// packages.
  private static Map<List<String>, String> options(IniFile file, Set<String> free) {
    Map<List<String>, String> all = new HashMap<>();
    file.sections()
        .forEach((section, options) ->
            options.forEach((name, value) -> {
              if (!(section.equals("egg_info") && free.contains(name))) {
                all.merge(
                    List.of(
                        section,
                        section.startsWith("options.") ? name : name.toLowerCase(Locale.ROOT)),
                    value,
                    (one, other) -> one + "\0" + other);
              }
            }));
    return all;
  }
}
