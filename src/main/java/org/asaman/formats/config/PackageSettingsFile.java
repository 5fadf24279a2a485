package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.toml.TomlValueFormatter;
import org.tomlj.MutableTomlTable;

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

  /// Returns the TOML edits that add the suggested settings to this file. A requirement with
  /// `match-runtime` replaces any other `extra-build-requires` entries for the same build tool.
  ///
  /// @param text the file's content before these edits
  public List<TomlEdit> toEdits(SuggestedBuildSettings suggestion, String text) {
    TomlEdit edit = toEdit(suggestion);
    List<ProjectName> tools = runtimeMatches(suggestion);
    if (tools.isEmpty()) {
      return List.of(edit);
    }
    TomlTableReader table =
        TomlTableReader.parse(
            path, edit.applyTo(Path.of(path), text), Hint.of("correct the TOML syntax"));
    for (String key : edit.tablePath()) {
      table = table.tableOrEmpty(key);
    }
    String key = PackageSettings.EXTRA_BUILD_REQUIRES.key();
    Stream<Object> otherEntries =
        table
            .<Map.Entry<String, Object>>mapStringsAndTables(
                key,
                requirement -> Map.entry(requirement, requirement),
                entry ->
                    Map.entry(
                        entry.string("requirement"),
                        requirementTable(
                            entry.string("requirement"), entry.isTrue("match-runtime"))))
            .stream()
            .filter(entry -> !tools.contains(Requirement.parse(entry.getKey()).name()))
            .map(Map.Entry::getValue);
    Stream<Object> matches =
        tools.stream().map(tool -> requirementTable(tool.value(), /* matchesRuntime= */ true));
    return List.of(
        edit,
        new TomlEdit(edit.tablePath(), Map.of(key, Stream.concat(otherEntries, matches).toList())));
  }

  private static List<ProjectName> runtimeMatches(SuggestedBuildSettings suggestion) {
    return suggestion
        .lists()
        .getOrDefault(SuggestedBuildSettings.Setting.MATCH_RUNTIME, List.of())
        .stream()
        .map(ProjectName::of)
        .toList();
  }

  private static MutableTomlTable requirementTable(String requirement, boolean matchesRuntime) {
    MutableTomlTable table = MutableTomlTable.createInline();
    table.set(List.of("requirement"), requirement);
    table.set(List.of("match-runtime"), matchesRuntime);
    return table;
  }

  private TomlEdit toEdit(SuggestedBuildSettings suggestion) {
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
    lines.addAll(formatSettings(settings));
    return Hint.snippet(text, lines);
  }

  /// Suggests the settings that `asaman sync --fix` would add. See [#tableHint].
  public Hint suggestionHint(String purpose, SuggestedBuildSettings suggestion) {
    return tableHint(purpose, List.of("packages", suggestion.packages()), toSettings(suggestion));
  }

  /// Formats each suggested setting as one line of TOML.
  public static List<String> formatSettings(SuggestedBuildSettings suggestion) {
    return formatSettings(toSettings(suggestion));
  }

  private static List<String> formatSettings(Map<String, ?> settings) {
    return new TreeMap<>(settings)
        .entrySet().stream()
            .map(entry ->
                TomlValueFormatter.key(entry.getKey())
                    + " = "
                    + TomlValueFormatter.value(entry.getValue()))
            .toList();
  }

  private static Map<String, Object> toSettings(SuggestedBuildSettings suggestion) {
    Map<String, Object> settings = new TreeMap<>();
    suggestion.lists().forEach((setting, values) -> settings.put(setting.key(), values));
    List<ProjectName> tools = runtimeMatches(suggestion);
    if (!tools.isEmpty()) {
      settings.put(
          PackageSettings.EXTRA_BUILD_REQUIRES.key(),
          tools.stream().map(tool -> Map.of("requirement", tool, "match-runtime", true)).toList());
    }
    if (!suggestion.environment().isEmpty()) {
      settings.put("environment", suggestion.environment());
    }
    suggestion
        .buildPython()
        .ifPresent(python -> settings.put(PackageSettings.BUILD_PYTHON.key(), python));
    return settings;
  }
}
