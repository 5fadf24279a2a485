package org.asaman.engine.lock.file;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.toml.TomlTableReader;

/// What a lock says of itself. It can be read from a damaged one too, so that renewing it loses no
/// choice.
///
/// @param recorded the options that it was made with. In a merge conflict, both sides count
/// @param kind empty if it names no Python
/// @param hermetic the toolchain of each Python, if it is hermetic
public record LockHeader(
    PackageSelection recorded, Optional<LockOptions> kind, List<ToolchainSpec> hermetic) {
  static final LockHeader NONE =
      new LockHeader(PackageSelection.DEFAULT, Optional.empty(), List.of());

  /// Whether the text of a lock names a toolchain with a Python. All else may be wrong or of a
  /// later format, so that damage cannot turn a hermetic lock into one that is ignored.
  public static boolean isHermetic(String text) {
    return MergeConflict.splitSides(text).stream()
        .map(side -> TomlTableReader.parseWhatItCan("", side).leaves())
        .anyMatch(LockHeader::namesPython);
  }

  private static boolean namesPython(Object value) {
    return switch (value) {
      case Map<?, ?> table ->
          table.entrySet().stream()
              .anyMatch(entry ->
                  entry.getValue() instanceof String text
                      ? (((List<?>) entry.getKey()).getLast().equals("spec")
                          && text.contains("python"))
                      : namesPython(entry.getValue()));
      case List<?> array -> array.stream().anyMatch(LockHeader::namesPython);
      default -> false;
    };
  }

  static LockHeader ofDamaged(PackageSelection recorded, String text) {
    TomlTableReader root = TomlTableReader.parseWhatItCan("", MergeConflict.splitSides(text).getFirst());
    try {
      List<TomlTableReader> targets = root.has("targets") ? root.tables("targets") : List.of(root);
      String number = Long.toString(root.numberIfAny("build-rules").orElse(1));
      HermeticBuildRules rules =
          Stream.of(HermeticBuildRules.values())
              .filter(known -> known.toString().equals(number))
              .findFirst()
              .orElse(HermeticBuildRules.FIRST);
      List<ToolchainSpec> hermetic =
          targets.stream()
              .flatMap(target ->
                  target
                      .tableOrEmpty("toolchain")
                      .parsedIfAny("spec", ToolchainSpec::parse)
                      .stream())
              .filter(ToolchainSpec::isHermetic)
              .map(spec -> spec.with(rules))
              .toList();
      TomlTableReader interpreter = root.tableOrEmpty("interpreter");
      List<String> pythons =
          hermetic.isEmpty()
              ? interpreter
                  .textIfAny("version")
                  .map(version ->
                      new PythonName(version, interpreter.isTrue("free-threaded")).minor())
                  .stream()
                  .toList()
              : hermetic.stream().map(ToolchainSpec::python).distinct().toList();
      LockOptions kind =
          new LockOptions(
              pythons,
              hermetic.stream().map(ToolchainSpec::platform).toList(),
              !hermetic.isEmpty(),
              rules,
              root.textIfAny("build-deps").equals(Optional.of("source")));
      return new LockHeader(
          recorded, pythons.isEmpty() ? Optional.empty() : Optional.of(kind), hermetic);
    } catch (AsamanException | IllegalArgumentException _) {
      // Reading the whole lock says what is wrong.
      return new LockHeader(recorded, Optional.empty(), List.of());
    }
  }

  public static LockHeader of(PackageSelection recorded, MultiTargetLock lock) {
    return new LockHeader(
        recorded,
        Optional.of(LockOptions.of(lock)),
        lock.all().stream()
            .flatMap(one -> one.hermetic().stream())
            .map(PinnedToolchain::spec)
            .toList());
  }

  /// Parses only the keys before the first table. Format 1.0 has its options as a comment.
  static PackageSelection recorded(String file, String text) {
    List<TomlTableReader> sides =
        MergeConflict.splitSides(text).stream()
            .map(side ->
                side.lines()
                    .takeWhile(line -> !line.startsWith("["))
                    .map(line -> line.startsWith("# options") ? line.substring(2) : line)
                    .collect(Collectors.joining("\n")))
            .map(start -> TomlTableReader.parseWhatItCan(file, start))
            .toList();
    try {
      return PackageSelection.parse(
          sides.stream().flatMap(side -> side.texts("options").stream()).toList(),
          LockAuthor.of(sides.getFirst().textIfAny("created-by").orElse("")));
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), "correct its 'options'");
    }
  }
}
