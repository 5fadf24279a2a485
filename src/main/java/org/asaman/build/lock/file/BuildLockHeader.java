package org.asaman.build.lock.file;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;

/// The options that a build lock was created with. asaman uses them to regenerate a damaged lock
/// file.
///
/// @param selection the selected extras, groups and `only-binary` packages. After a Git merge
///   conflict, it includes those of both branches
/// @param options the Python versions, platforms and other options; empty if the file has no
///   readable Python version
/// @param hermeticSpecs the Python and compiler versions that were requested for `--hermetic`
///   builds
public record BuildLockHeader(
    DependencySelectionOptions selection,
    Optional<BuildLockOptions> options,
    List<ToolchainSpec> hermeticSpecs) {
  static final BuildLockHeader NONE =
      new BuildLockHeader(DependencySelectionOptions.DEFAULT, Optional.empty(), List.of());

  static BuildLockHeader recover(DependencySelectionOptions selection, String text) {
    TomlTableReader root =
        TomlTableReader.parseLeniently("", GitMergeConflictParser.splitSides(text).getFirst());
    try {
      List<TomlTableReader> targets = BuildLockV1Converter.targets(root);
      String rulesRevision = Long.toString(root.optionalNumber("build-rules").orElse(1));
      HermeticBuildRules rules =
          ExceptionTranslator.tryParse(() -> HermeticBuildRules.parse(rulesRevision))
              .orElse(HermeticBuildRules.FIRST);
      List<ToolchainSpec> hermeticSpecs =
          targets.stream()
              .map(target -> target.tableOrEmpty("toolchain"))
              .flatMap(table -> table.parseOptional("spec", ToolchainSpec::parse).stream())
              .filter(ToolchainSpec::isHermetic)
              .map(spec -> spec.with(rules))
              .toList();
      TomlTableReader interpreter =
          targets.stream().findFirst().orElse(root).tableOrEmpty("interpreter");
      List<String> pythons =
          hermeticSpecs.isEmpty()
              ? interpreter
                  .optionalString("version")
                  .map(version ->
                      new PythonVersionName(version, interpreter.isTrue("free-threaded")).minor())
                  .stream()
                  .toList()
              : hermeticSpecs.stream().map(ToolchainSpec::python).distinct().toList();
      BuildLockOptions options =
          new BuildLockOptions(
              pythons,
              hermeticSpecs.stream().map(ToolchainSpec::platform).toList(),
              !hermeticSpecs.isEmpty(),
              rules,
              root.optionalString("build-deps").equals(Optional.of("source")));
      return new BuildLockHeader(
          selection, pythons.isEmpty() ? Optional.empty() : Optional.of(options), hermeticSpecs);
    } catch (AsamanException | IllegalArgumentException _) {
      // The build lock is malformed, so return a header without options. BuildLockReader reports
      // the error later, when it parses the whole file.
      return new BuildLockHeader(selection, Optional.empty(), List.of());
    }
  }

  public static BuildLockHeader of(
      DependencySelectionOptions selection, MultiTargetBuildLock lock) {
    return new BuildLockHeader(
        selection,
        Optional.of(lock.options()),
        lock.locks().stream()
            .flatMap(target -> target.hermeticToolchain().stream())
            .map(PinnedToolchain::spec)
            .toList());
  }

  /// Reads the package selection options, such as `--extra=db`, from the header of a build lock.
  static DependencySelectionOptions parseSelection(String file, String text) {
    List<TomlTableReader> sides =
        GitMergeConflictParser.splitSides(text).stream()
            .map(side ->
                side.lines()
                    .takeWhile(line -> !line.startsWith("["))
                    .map(BuildLockV1Converter::uncommentOptions)
                    .collect(Collectors.joining("\n")))
            .map(preamble -> TomlTableReader.parseLeniently(file, preamble))
            .toList();
    try {
      return DependencySelectionOptions.parse(
          sides.stream().flatMap(side -> side.strings("options").stream()).toList(),
          LockfileCreatorCommand.parse(sides.getFirst().optionalString("created-by").orElse("")));
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(
          file,
          Message.of(
                  "the `options` line of the build lock is invalid",
                  Hint.of("correct that line, or restore the file from git"))
              .withCause(String.valueOf(e.getMessage())));
    }
  }
}
