package org.asaman.engine.lock.file;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.toml.TomlTableReader;

/// The options that a build lock was created with. They can be recovered from a damaged lock, so
/// that the lock can be regenerated with the same options.
///
/// @param selection the extras, groups and `only-binary` packages. Both sides of a git conflict are
///   included
/// @param options the Python versions, platforms and build mode; empty if no Python version could
///   be read
/// @param hermeticSpecs the requested toolchain for each Python and platform; empty without
///   `--hermetic`
public record LockHeader(
    PackageSelection selection, Optional<LockOptions> options, List<ToolchainSpec> hermeticSpecs) {
  static final LockHeader NONE =
      new LockHeader(PackageSelection.DEFAULT, Optional.empty(), List.of());

  /// Returns true if `text` is a build lock created with `--hermetic`, meaning that it pins Python
  /// too.
  ///
  /// Looks only for a `spec` key that mentions Python, and tolerates errors and newer formats.
  /// Otherwise, someone could make asaman ignore such a lock just by damaging it.
  public static boolean isHermetic(String text) {
    return GitMergeConflictParser.splitSides(text).stream()
        .map(side -> TomlTableReader.parseLeniently("", side).flatten())
        .anyMatch(LockHeader::hasPythonSpec);
  }

  private static boolean hasPythonSpec(Object value) {
    return switch (value) {
      case Map<?, ?> table ->
          table.entrySet().stream()
              .anyMatch(entry ->
                  entry.getValue() instanceof String text
                      ? (((List<?>) entry.getKey()).getLast().equals("spec")
                          && text.contains("python"))
                      : hasPythonSpec(entry.getValue()));
      case List<?> array -> array.stream().anyMatch(LockHeader::hasPythonSpec);
      default -> false;
    };
  }

  static LockHeader recover(PackageSelection selection, String text) {
    TomlTableReader root =
        TomlTableReader.parseLeniently("", GitMergeConflictParser.splitSides(text).getFirst());
    try {
      List<TomlTableReader> targets = root.has("targets") ? root.tables("targets") : List.of(root);
      String rulesRevision = Long.toString(root.optionalNumber("build-rules").orElse(1));
      HermeticBuildRules rules =
          Stream.of(HermeticBuildRules.values())
              .filter(candidate -> candidate.toString().equals(rulesRevision))
              .findFirst()
              .orElse(HermeticBuildRules.FIRST);
      List<ToolchainSpec> hermeticSpecs =
          targets.stream()
              .flatMap(target ->
                  target
                      .tableOrEmpty("toolchain")
                      .parseOptional("spec", ToolchainSpec::parse)
                      .stream())
              .filter(ToolchainSpec::isHermetic)
              .map(spec -> spec.with(rules))
              .toList();
      TomlTableReader interpreter = root.tableOrEmpty("interpreter");
      List<String> pythons =
          hermeticSpecs.isEmpty()
              ? interpreter
                  .optionalString("version")
                  .map(version ->
                      new PythonVersionName(version, interpreter.isTrue("free-threaded")).minor())
                  .stream()
                  .toList()
              : hermeticSpecs.stream().map(ToolchainSpec::python).distinct().toList();
      LockOptions options =
          new LockOptions(
              pythons,
              hermeticSpecs.stream().map(ToolchainSpec::platform).toList(),
              !hermeticSpecs.isEmpty(),
              rules,
              root.optionalString("build-deps").equals(Optional.of("source")));
      return new LockHeader(
          selection, pythons.isEmpty() ? Optional.empty() : Optional.of(options), hermeticSpecs);
    } catch (AsamanException | IllegalArgumentException _) {
      // Treat the options as unknown. BuildLockReader reports the error when it parses the whole
      // lock.
      return new LockHeader(selection, Optional.empty(), List.of());
    }
  }

  public static LockHeader of(PackageSelection selection, MultiTargetBuildLock lock) {
    return new LockHeader(
        selection,
        Optional.of(LockOptions.of(lock)),
        lock.locks().stream()
            .flatMap(target -> target.hermeticToolchain().stream())
            .map(PinnedToolchain::spec)
            .toList());
  }

  /// Parses the `options` and `created-by` keys at the top of a build lock. In lock format 1.0,
  /// `options` is written as a comment: `# options = ["--extra=db"]`.
  static PackageSelection parseSelection(String file, String text) {
    List<TomlTableReader> sides =
        GitMergeConflictParser.splitSides(text).stream()
            .map(side ->
                side.lines()
                    .takeWhile(line -> !line.startsWith("["))
                    .map(line -> line.startsWith("# options") ? line.substring(2) : line)
                    .collect(Collectors.joining("\n")))
            .map(preamble -> TomlTableReader.parseLeniently(file, preamble))
            .toList();
    try {
      return PackageSelection.parse(
          sides.stream().flatMap(side -> side.strings("options").stream()).toList(),
          LockCreatedByField.parse(sides.getFirst().optionalString("created-by").orElse("")));
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), "correct its 'options'");
    }
  }
}
