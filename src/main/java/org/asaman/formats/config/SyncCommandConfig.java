package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlTableReader;

/// The `asaman sync` settings for one dependency file, from a table such as
/// `[tool.asaman.sync."uv.lock"]`.
///
/// @param name the file name in the table header
/// @param defaultGroups true if the default groups of the lock file are added to `selection`
/// @param pythons the Python versions to build for, such as `3.12`. Giving `3.12.4` also sets the
///   `python_full_version` marker
/// @param inBuildOrder true if the `pythons` list is already sorted in build order
/// @param keys the TOML keys that this table sets; they override `[tool.asaman]`
/// @param options defaults for command-line options, such as `--output=wheels`
public record SyncCommandConfig(
    String name,
    Path input,
    GroupAndExtraSelection selection,
    boolean defaultGroups,
    Set<OnlyBinaryOptionValue> onlyBinary,
    List<String> pythons,
    boolean inBuildOrder,
    List<String> platforms,
    boolean hermetic,
    Optional<Boolean> usesGuard,
    long buildRulesRevision,
    List<String> keys,
    List<OptionSetting> options) {

  /// The default for `build-rules`, which selects a version of asaman's build behavior. Never
  /// change this value: projects that omit the setting would get different wheels.
  private static final long DEFAULT_BUILD_RULES_REVISION = 2;

  static SyncCommandConfig read(
      Path folder,
      TomlTableReader syncTables,
      String name,
      Function<TomlTableReader, List<OptionSetting>> optionParser) {
    TomlTableReader table = syncTables.table(name);
    if (!ConfigReader.isSafeRelativePath(name)) {
      throw syncTables.error(
          name,
          "the `sync` table names '" + name + "', which is not a relative path inside this project",
          Hint.of("write the path without `.` or `..` parts or a leading `/`"),
          Hint.of("for a file outside the project, move this table to an asaman.toml next to it"));
    }
    table.rejectUnknownKeys(
        "python platform groups default-groups extras all-groups all-extras only-binary hermetic build-rules check-updates guard output wheels-from no-hash build-deps source-date-epoch repair plat strip",
        Hint.onlyIf(
            !name.contains("."), "put the file's name in quotes, as in `sync.\"uv.lock\"`"));
    Optional<Path> _ = table.parseOptional("output", Path::of);
    return new SyncCommandConfig(
        name,
        folder.resolve(name),
        new GroupAndExtraSelection(
            /* forInstall= */ false,
            new TreeSet<>(table.strings("groups")),
            new TreeSet<>(table.strings("extras")),
            table.isTrue("all-groups"),
            table.isTrue("all-extras")),
        table.isTrue("default-groups"),
        new TreeSet<>(table.parseEach("only-binary", OnlyBinaryOptionValue::parse)),
        table.stringOrStrings("python").stream()
            .map(text -> table.parseValue("python", text, SyncCommandConfig::validatePython))
            .distinct()
            .toList(),
        /* inBuildOrder= */ false,
        table.stringOrStrings("platform"),
        !table.has("hermetic") || table.isTrue("hermetic"),
        Optional.of("guard").filter(table::has).map(table::isTrue),
        table.optionalNumber("build-rules").orElse(DEFAULT_BUILD_RULES_REVISION),
        table.keys(),
        optionParser.apply(table));
  }

  /// Returns a copy whose Python versions follow the given order, such as 3.13 before 3.12.
  /// Versions that are missing from `minorVersions` come last.
  SyncCommandConfig withBuildOrder(List<String> minorVersions) {
    Comparator<String> order =
        Comparator.comparingInt(python -> {
          int position = minorVersions.indexOf(PythonVersionName.of(python).minor());
          return position < 0 ? minorVersions.size() : position;
        });
    return new SyncCommandConfig(
        name,
        input,
        selection,
        defaultGroups,
        onlyBinary,
        pythons.stream().sorted(order).toList(),
        /* inBuildOrder= */ true,
        platforms,
        hermetic,
        usesGuard,
        buildRulesRevision,
        keys,
        options);
  }

  private static String validatePython(String text) {
    if (!PythonVersionName.isValid(text)) {
      throw new IllegalArgumentException("'" + text + "' is not a Python version such as \"3.15\"");
    }
    return text;
  }

  /// Returns true if this table overrides the given option from `[tool.asaman]`, such as
  /// `--output=wheels`.
  ///
  /// `--python` is overridden only for hermetic builds, which download Python. Other builds still
  /// need that option to select an installed interpreter.
  boolean overrides(OptionSetting option) {
    return keys.contains(option.key().key()) && (hermetic || option.key() != SettingKey.PYTHON);
  }
}
