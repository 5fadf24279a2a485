package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;

/// What the user asked for, for every package of a run.
///
/// @param asOf the moment build requirements are resolved as of; empty for each package's own
/// @param isolation builds in environments of their own; otherwise with the interpreter's packages
/// @param buildDeps where build requirements come from; from source only with locks that hold them
public record BuildSettings(
    long epoch,
    Path output,
    int jobs,
    Optional<ResolutionCutoff> asOf,
    ActionTimeout timeout,
    boolean raw,
    boolean isolation,
    BuildDepsMode buildDeps,
    OutputLayout layout,
    WheelRepairSettings repair,
    ToolchainOptions toolchain) {
  /// The SOURCE_DATE_EPOCH of builds that name no other: 29 June 2011.
  public static final long DEFAULT_EPOCH = 1309379017L;

  /// The end of 2107, as of the times in a zip.
  public static final long LAST_EPOCH = 4_354_819_199L;

  /// Returns the settings of a command line that has no option but `--output`.
  static BuildSettings defaults(Path output) {
    return new BuildSettings(
        DEFAULT_EPOCH,
        output,
        /* jobs= */ Runtime.getRuntime().availableProcessors(),
        /* asOf= */ Optional.empty(),
        ActionTimeout.DEFAULT,
        /* raw= */ false,
        /* isolation= */ true,
        BuildDepsMode.BINARY,
        OutputLayout.WHEELS,
        WheelRepairSettings.NONE,
        ToolchainOptions.SYSTEM);
  }

  /// Reads seconds, or an ISO date.
  public static long parseEpoch(String text) {
    return text.matches("-?[0-9]{1,15}")
        ? Long.parseLong(text)
        : ResolutionCutoff.parse(text).instant().getEpochSecond();
  }

  /// The same for the rebuild of a wheel that lies in `folder`.
  public BuildSettings toRebuild(Path folder, long time, BuildDepsMode tools, WheelRepairSettings done) {
    return new BuildSettings(
        time, folder, jobs, asOf, timeout, raw, isolation, tools, layout, done, toolchain);
  }

  /// The same with the time and the repair that a project's settings ask for.
  public BuildSettings with(Config config) {
    return toRebuild(
        output,
        epochIn(config).orElse(DEFAULT_EPOCH),
        buildDeps,
        new WheelRepairSettings(
            config.option("--repair").map(_ -> config.option("--plat").orElse(WheelRepairSettings.AUTO)),
            config.option("--strip").isPresent()));
  }

  public static Optional<Long> epochIn(Config config) {
    return ExceptionTranslator.parse(
        () -> config.option("--source-date-epoch").map(BuildSettings::parseEpoch),
        _ ->
            AsamanException.badFile(
                config.file(),
                "has a source-date-epoch that is no time",
                "write seconds, or a date such as 2024-01-31"));
  }

  public BuildSettings withOutput(Path folder) {
    return toRebuild(folder, epoch, buildDeps, repair);
  }

  public boolean fromSource() {
    return buildDeps == BuildDepsMode.SOURCE;
  }

  /// The same, as of another moment.
  public BuildSettings withAsOf(ResolutionCutoff other) {
    return with(Optional.of(other), toolchain);
  }

  BuildSettings with(Optional<ResolutionCutoff> moment, ToolchainOptions pins) {
    return new BuildSettings(
        epoch, output, jobs, moment, timeout, raw, isolation, buildDeps, layout, repair, pins);
  }

  /// The same, with another SOURCE_DATE_EPOCH.
  public BuildSettings withEpoch(long other) {
    return toRebuild(output, other, buildDeps, repair);
  }
}
