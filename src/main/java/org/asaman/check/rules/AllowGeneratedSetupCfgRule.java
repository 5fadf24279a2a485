package org.asaman.check.rules;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.python.IniFile;

/// Accepts the `setup.cfg` that setuptools writes into an sdist, if it differs from the committed
/// file only in formatting and version options such as `tag_build`.
final class AllowGeneratedSetupCfgRule implements HarmlessDifferenceRule {
  private static final Set<String> VERSION_TAG_OPTIONS =
      Set.of("tag_build", "tag_date", "tag_svn_revision");

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (!path.equals("setup.cfg")
        || !trees.project().mayUseSetuptools()
        || trees.published.readBytes(path).isEmpty()
        || IniFile.isAmbiguous(trees.published.readText(path))) {
      return false;
    }
    IniFile published = IniFile.parse(trees.published.readText(path)).orElse(null);
    String version = published == null ? "" : published.option("metadata", "version").orElse("");
    IniFile expected = IniFile.parse(readExpectedConfigWithVersion(trees, version)).orElse(null);
    if (published == null
        || expected == null
        || !readCommentLines(trees.expected).containsAll(readCommentLines(trees.published))) {
      return false;
    }
    Set<String> ignoredTagOptions = new HashSet<>();
    for (String tagOption : VERSION_TAG_OPTIONS) {
      String value = published.option("egg_info", tagOption).orElse("0");
      if (value.equals("0") || trees.release().version().toString().endsWith(value)) {
        ignoredTagOptions.add(tagOption);
      }
    }
    return flattenOptions(published, ignoredTagOptions)
        .equals(flattenOptions(expected, ignoredTagOptions));
  }

  private static String readExpectedConfigWithVersion(
      PublishedAndExpectedFileTrees trees, String version) {
    String text = trees.expected.readText("setup.cfg");
    String committedVersion = trees.project().metadata().version().orElse(null);
    if (committedVersion == null
        || !AllowVersionFromGitTagRule.isReleaseVersion(trees, version)
        || !AllowVersionFromGitTagRule.mayTagOverrideVersion(trees.project(), committedVersion)) {
      return text;
    }
    return text.replaceFirst(
        "(?m)^version *= *" + Pattern.quote(committedVersion) + "$", "version = " + version);
  }

  /// Returns the comment lines in `setup.cfg`. setuptools never adds comments, so a new comment
  /// means that someone edited the file.
  private static Set<String> readCommentLines(FileTree tree) {
    return tree.readText("setup.cfg")
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("#") || line.startsWith(";"))
        .collect(Collectors.toSet());
  }

  /// Returns the values in a `setup.cfg`, keyed by `[section, option name]`.
  ///
  /// @param ignoredTagOptions the `[egg_info]` options to leave out, such as `tag_build`
  private static Map<List<String>, String> flattenOptions(
      IniFile config, Set<String> ignoredTagOptions) {
    Map<List<String>, String> valuesBySectionAndName = new HashMap<>();
    config
        .sections()
        .forEach((section, options) ->
            options.forEach((name, value) -> {
              if (!(section.equals("egg_info") && ignoredTagOptions.contains(name))) {
                // Lowercase the names, as older setuptools versions do. Keep the case in
                // `options.*` sections, whose keys can be package names.
                String key = section.startsWith("options.") ? name : name.toLowerCase(Locale.ROOT);
                valuesBySectionAndName.merge(
                    List.of(section, key), value, (first, second) -> first + "\0" + second);
              }
            }));
    return valuesBySectionAndName;
  }
}
