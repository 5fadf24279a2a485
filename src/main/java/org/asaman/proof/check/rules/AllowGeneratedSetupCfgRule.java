package org.asaman.proof.check.rules;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.python.IniFile;
import org.asaman.proof.compare.filetree.FileTree;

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
    Optional<IniFile> publishedConfig = IniFile.parse(trees.published.readText(path));
    String version =
        publishedConfig.flatMap(config -> config.option("metadata", "version")).orElse("");
    Optional<IniFile> expectedConfig = IniFile.parse(readExpectedConfigWithVersion(trees, version));
    if (publishedConfig.isEmpty()
        || expectedConfig.isEmpty()
        || !readCommentLines(trees.expected).containsAll(readCommentLines(trees.published))) {
      return false;
    }
    Set<String> ignoredTagOptions =
        VERSION_TAG_OPTIONS.stream()
            .filter(tagOption ->
                publishedConfig
                    .get()
                    .option("egg_info", tagOption)
                    .map(value ->
                        value.equals("0") || trees.release().version().toString().endsWith(value))
                    .orElse(true))
            .collect(Collectors.toSet());
    return flattenOptions(publishedConfig.get(), ignoredTagOptions)
        .equals(flattenOptions(expectedConfig.get(), ignoredTagOptions));
  }

  private static String readExpectedConfigWithVersion(
      PublishedAndExpectedFileTrees trees, String version) {
    String text = trees.expected.readText("setup.cfg");
    return trees
        .project()
        .metadata()
        .version()
        .filter(committedVersion ->
            AllowVersionFromGitTagRule.isReleaseVersion(trees, version)
                && AllowVersionFromGitTagRule.mayTagOverrideVersion(
                    trees.project(), committedVersion))
        .map(committedVersion ->
            text.replaceFirst(
                "(?m)^version *= *" + Pattern.quote(committedVersion) + "$",
                "version = " + version))
        .orElse(text);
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
                valuesBySectionAndName.merge(
                    List.of(
                        section,
                        section.startsWith("options.") ? name : name.toLowerCase(Locale.ROOT)),
                    value,
                    (firstValue, secondValue) -> firstValue + "\0" + secondValue);
              }
            }));
    return valuesBySectionAndName;
  }
}
