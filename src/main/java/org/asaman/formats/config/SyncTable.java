package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.toml.TomlTableReader;

/// The settings of `asaman sync` for one lock or requirements file, from
/// `[tool.asaman.sync."FILE"]`.
///
/// @param name the file name as written in the table header
/// @param pythons the Python versions to build for. A full version such as `3.12.4` also determines
///   markers that test the patch version
/// @param inBuildOrder whether `pythons` is sorted in build order rather than in the order of the
///   file
/// @param keys all keys of the table; they override the same keys in `[tool.asaman]`
/// @param options the table's defaults for command-line options, in command-line syntax

public record SyncTable(
    String name,
    Path input,
    GroupAndExtraSelection selection,
    Set<OnlyBinary> onlyBinary,
    List<String> pythons,
    boolean inBuildOrder,
    List<String> platforms,
    boolean hermetic,
    long buildRules,
    List<String> keys,
    List<String> options) {

  /// The revision of the build rules for a table without `build-rules`. Never change it, or such
  /// tables would produce different wheels.
  private static final long DEFAULT_BUILD_RULES = 2;

  static SyncTable read(
      Path folder,
      TomlTableReader syncTables,
      String name,
      Function<TomlTableReader, List<String>> optionParser) {
    TomlTableReader table = syncTables.table(name);
    if (!ConfigReader.isSafeRelativePath(name)) {
      throw syncTables.error(
          name,
          "'" + name + "' is no file of this project",
          "write a path such as \"requirements/prod.txt\"");
    }
    table.rejectUnknownKeys(
        "python platform groups extras all-groups all-extras only-binary hermetic build-rules output wheels-from no-hash build-deps source-date-epoch repair plat strip",
        name.contains(".") ? "" : "put the file's name in quotes, as in sync.\"uv.lock\"");
    Optional<Path> _ = table.parseOptional("output", Path::of);
    return new SyncTable(
        name,
        folder.resolve(name),
        new GroupAndExtraSelection(
            false,
            new TreeSet<>(table.strings("groups")),
            new TreeSet<>(table.strings("extras")),
            table.isTrue("all-groups"),
            table.isTrue("all-extras")),
        new TreeSet<>(table.parseEach("only-binary", OnlyBinary::parse)),
        table.stringOrStrings("python").stream()
            .map(text -> table.parseValue("python", text, SyncTable::validatePython))
            .distinct()
            .toList(),
        /* inBuildOrder= */ false,
        table.stringOrStrings("platform"),
        !table.has("hermetic") || table.isTrue("hermetic"),
        table.optionalNumber("build-rules").orElse(DEFAULT_BUILD_RULES),
        table.keys(),
        optionParser.apply(table));
  }

  /// Returns a copy with `pythons` sorted in the order of `minorVersions`. Unlisted versions come
  /// last.
  SyncTable withBuildOrder(List<String> minorVersions) {
    Comparator<String> order =
        Comparator.comparingInt(python -> {
          int position = minorVersions.indexOf(PythonName.of(python).minor());
          return position < 0 ? minorVersions.size() : position;
        });
    return new SyncTable(
        name,
        input,
        selection,
        onlyBinary,
        pythons.stream().sorted(order).toList(),
        /* inBuildOrder= */ true,
        platforms,
        hermetic,
        buildRules,
        keys,
        options);
  }

  private static String validatePython(String text) {
    if (!PythonName.isValid(text)) {
      throw new IllegalArgumentException("'" + text + "' is no version such as \"3.12\"");
    }
    return text;
  }

  /// Returns true if this table overrides an option from `[tool.asaman]`. A non-hermetic table does
  /// not override `python`, which still selects the interpreter executable.
  boolean overrides(String option) {
    String key = option.replaceAll("(?s)^--|=.*", "");
    return keys.contains(key) && (hermetic || !key.equals("python"));
  }
}
