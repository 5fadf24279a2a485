package org.asaman.formats.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.toml.TomlEdit;

/// The `pyproject.toml` or `asaman.toml` that holds a package's settings. When asaman suggests a
/// new setting, this record formats the suggestion for that file.
///
/// @param hasTable whether the file already has a `[packages.NAME]` table for the package
public record PackageSettingsFile(String path, boolean hasTable) {
  static final PackageSettingsFile DEFAULT = withoutTable(ConfigReader.PYPROJECT_TOML);

  public static PackageSettingsFile withTable(String path) {
    return new PackageSettingsFile(path, /* hasTable= */ true);
  }

  public static PackageSettingsFile withoutTable(String path) {
    return new PackageSettingsFile(path, /* hasTable= */ false);
  }

  /// Returns the dotted name of a package's table, such as `tool.asaman.packages.lxml`.
  public String tableName(String project) {
    return String.join(".", keyPath("packages", project));
  }

  /// Returns the TOML edit that adds the suggested settings to this file.
  public TomlEdit toEdit(SuggestedBuildSettings suggestion) {
    String comment =
        suggestion.reason().substring(0, 1).toUpperCase(Locale.ROOT)
            + suggestion.reason().substring(1)
            + ".";
    Map<String, Object> changes = new TreeMap<>();
    suggestion
        .lists()
        .forEach((setting, newValues) ->
            changes.put(setting.key(), new TomlEdit.Change.AppendElements(newValues, comment)));
    if (!suggestion.environment().isEmpty()) {
      changes.put("environment", new TomlEdit.Change.SetKeys(suggestion.environment(), comment));
    }
    return new TomlEdit(keyPath("packages", suggestion.packages()), changes);
  }

  /// Prefixes `keys` with `tool.asaman`, unless the settings file is `asaman.toml`, which needs no
  /// prefix.
  public List<String> keyPath(String... keys) {
    return Stream.concat(
            path.endsWith(ConfigReader.ASAMAN_TOML) ? Stream.empty() : Stream.of("tool", "asaman"),
            Stream.of(keys))
        .toList();
  }

  /// Formats a suggestion for an error message: "add to FILE:", then the `[packages.NAME]` header,
  /// then `setting`.
  public String formatHint(String project, String setting) {
    return formatSnippet("[" + tableName(project) + "]\n" + setting);
  }

  public String formatHint(SuggestedBuildSettings suggestion) {
    return formatSnippet(
        toEdit(suggestion).previewLines().stream()
            .filter(line -> !line.startsWith("#"))
            .collect(Collectors.joining("\n")));
  }

  private String formatSnippet(String lines) {
    return "\nadd to "
        + path
        + (hasTable ? ", merged with what this table already has:" : ":")
        + ("\n" + lines).replace("\n", "\n  ");
  }
}
