package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.toml.TomlTableReader;

/// What a project has chosen for one lock or requirements file, in `[tool.asaman.sync."FILE"]`.
///
/// @param name the file as the table's header spells it
/// @param pythons a full version decides markers on the patch release
/// @param inBuildOrder whether `pythons` are sorted as they build, and no longer as the file has
///   them
/// @param keys all that the table has. They hide the keys of `[tool.asaman]`
/// @param options those of its keys that are defaults for options, as the command line words them

public record SyncTable(
    String name,
    Path input,
    DependencySelection selection,
    Set<OnlyBinary> onlyBinary,
    List<String> pythons,
    boolean inBuildOrder,
    List<String> platforms,
    boolean hermetic,
    long buildRules,
    List<String> keys,
    List<String> options) {

  /// The revision of a table that names none. It never changes, or such a table would give other
  /// wheels.
  private static final long USUAL_RULES = 2;

  static SyncTable read(
      Path folder, TomlTableReader all, String name, Function<TomlTableReader, List<String>> options) {
    TomlTableReader table = all.table(name);
    if (!ConfigReader.isPlainPath(name)) {
      throw all.refuse(
          name,
          "'" + name + "' is no file of this project",
          "write a path such as \"requirements/prod.txt\"");
    }
    table.allowOnly(
        "python platform groups extras all-groups all-extras only-binary hermetic build-rules output wheels-from no-hash build-deps source-date-epoch repair plat strip",
        name.contains(".") ? "" : "put the file's name in quotes, as in sync.\"uv.lock\"");
    Optional<Path> _ = table.parsedIfAny("output", Path::of);
    return new SyncTable(
        name,
        folder.resolve(name),
        new DependencySelection(
            false,
            new TreeSet<>(table.texts("groups")),
            new TreeSet<>(table.texts("extras")),
            table.isTrue("all-groups"),
            table.isTrue("all-extras")),
        new TreeSet<>(table.parsedAll("only-binary", OnlyBinary::parse)),
        table.textOrTexts("python").stream()
            .map(text -> table.parse("python", text, SyncTable::python))
            .distinct()
            .toList(),
        /* inBuildOrder= */ false,
        table.textOrTexts("platform"),
        !table.has("hermetic") || table.isTrue("hermetic"),
        table.numberIfAny("build-rules").orElse(USUAL_RULES),
        table.keys(),
        options.apply(table));
  }

  /// Returns a copy whose Pythons build in the order of these minor versions. Any others come last.
  SyncTable withBuildOrder(List<String> minors) {
    Comparator<String> order =
        Comparator.comparingInt(python -> {
          int position = minors.indexOf(PythonName.of(python).minor());
          return position < 0 ? minors.size() : position;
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

  private static String python(String text) {
    if (!PythonName.isValid(text)) {
      throw new IllegalArgumentException("'" + text + "' is no version such as \"3.12\"");
    }
    return text;
  }

  /// Whether it overrides an option of `[tool.asaman]`. Unless it is hermetic, `python` there still
  /// names the program.
  boolean hides(String option) {
    String key = option.replaceAll("(?s)^--|=.*", "");
    return keys.contains(key) && (hermetic || !key.equals("python"));
  }
}
