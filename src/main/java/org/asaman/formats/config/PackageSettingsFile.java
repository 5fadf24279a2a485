package org.asaman.formats.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.toml.TomlValueFormatter;

/// The `pyproject.toml` or `asaman.toml` that holds a package's settings. When asaman suggests a
/// new setting, this record formats the suggestion for that file.
///
/// @param hasTable whether the file already has a `[packages.NAME]` table for the package
public record PackageSettingsFile(String path, boolean hasTable) {
  /// The file to suggest if the user's settings file is unknown.
  public static final PackageSettingsFile DEFAULT = withoutTable(ConfigReader.PYPROJECT_TOML);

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
    suggestion
        .buildPython()
        .ifPresent(python ->
            changes.put(
                PackageSettings.BUILD_PYTHON.key(), new TomlEdit.Change.SetValue(python, comment)));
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

  /// Suggests a top-level setting. See [#tableHint].
  public Hint globalHint(String purpose, String key, Object value) {
    return tableHint(purpose, List.of(), Map.of(key, value));
  }

  /// Suggests a setting in the `verify` table. See [#tableHint].
  public Hint verifyHint(String purpose, String key, Object value) {
    return tableHint(purpose, List.of("verify"), Map.of(key, value));
  }

  /// Suggests a setting for one package. See [#tableHint].
  public Hint packageHint(String purpose, Object project, String key, Object value) {
    return tableHint(purpose, List.of("packages", project.toString()), Map.of(key, value));
  }

  /// Suggests settings as "PURPOSE, add to FILE:", followed by the TOML to paste.
  ///
  /// @param purpose a phrase such as "to allow network access"
  /// @param table the table's key path, without `tool.asaman`
  /// @param settings the values by key, in a form that [TomlValueFormatter#value] accepts
  public Hint tableHint(String purpose, List<String> table, Map<String, ?> settings) {
    List<String> header = keyPath(table.toArray(String[]::new));
    List<String> lines = new ArrayList<>();
    String text = purpose + ", add to " + path;
    if (header.isEmpty()) {
      text += ", above the first table";
    } else {
      lines.add(
          header.stream().map(TomlValueFormatter::key).collect(Collectors.joining(".", "[", "]")));
      if (hasTable && table.indexOf("packages") == 0) {
        text += ", in the existing table";
      }
    }
    new TreeMap<>(settings)
        .forEach((key, value) ->
            lines.add(TomlValueFormatter.key(key) + " = " + TomlValueFormatter.value(value)));
    return Hint.snippet(text, lines);
  }

  /// Suggests the settings that `asaman sync --fix` would add. See [#tableHint].
  public Hint suggestionHint(String purpose, SuggestedBuildSettings suggestion) {
    Map<String, Object> settings = new TreeMap<>();
    suggestion.lists().forEach((setting, values) -> settings.put(setting.key(), values));
    if (!suggestion.environment().isEmpty()) {
      settings.put("environment", suggestion.environment());
    }
    suggestion
        .buildPython()
        .ifPresent(python -> settings.put(PackageSettings.BUILD_PYTHON.key(), python));
    return tableHint(purpose, List.of("packages", suggestion.packages()), settings);
  }
}
