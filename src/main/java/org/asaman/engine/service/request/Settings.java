package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.AsOf;
import org.asaman.engine.execution.action.TimeLimit;
import org.asaman.engine.toolchain.Repair;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Attempt;

/// What the user asked for, for every package of a run.
///
/// @param asOf the moment build requirements are resolved as of; empty for each package's own
/// @param isolation builds in environments of their own; otherwise with the interpreter's packages
/// @param buildDeps where build requirements come from; from source only with locks that hold them
public record Settings(
    long epoch,
    Path output,
    int jobs,
    Optional<AsOf> asOf,
    TimeLimit timeout,
    boolean raw,
    boolean isolation,
    BuildDeps buildDeps,
    OutputLayout layout,
    Repair repair,
    ToolchainOptions toolchain) {
  /// The SOURCE_DATE_EPOCH of builds that name no other: 29 June 2011.
  public static final long DEFAULT_EPOCH = 1309379017L;

  /// The end of 2107, as of the times in a zip.
  public static final long LAST_EPOCH = 4_354_819_199L;

  /// Returns the settings of a command line that has no option but `--output`.
  static Settings defaults(Path output) {
    return new Settings(
        DEFAULT_EPOCH,
        output,
        /* jobs= */ Runtime.getRuntime().availableProcessors(),
        /* asOf= */ Optional.empty(),
        TimeLimit.DEFAULT,
        /* raw= */ false,
        /* isolation= */ true,
        BuildDeps.BINARY,
        OutputLayout.WHEELS,
        Repair.NONE,
        ToolchainOptions.SYSTEM);
  }

  /// Reads seconds, or an ISO date.
  public static long parseEpoch(String text) {
    return text.matches("-?[0-9]{1,15}")
        ? Long.parseLong(text)
        : AsOf.parse(text).instant().getEpochSecond();
  }

  /// The same for the rebuild of a wheel that lies in `folder`.
  public Settings toRebuild(Path folder, long time, BuildDeps tools, Repair done) {
    return new Settings(
        time, folder, jobs, asOf, timeout, raw, isolation, tools, layout, done, toolchain);
  }

  /// The same with the time and the repair that a project's settings ask for.
  public Settings with(Config config) {
    return toRebuild(
        output,
        epochIn(config).orElse(DEFAULT_EPOCH),
        buildDeps,
        new Repair(
            config.option("--repair").map(_ -> config.option("--plat").orElse(Repair.AUTO)),
            config.option("--strip").isPresent()));
  }

  public static Optional<Long> epochIn(Config config) {
    return Attempt.parse(
        () -> config.option("--source-date-epoch").map(Settings::parseEpoch),
        _ ->
            AsamanException.badFile(
                config.file(),
                "has a source-date-epoch that is no time",
                "write seconds, or a date such as 2024-01-31"));
  }

  public Settings withOutput(Path folder) {
    return toRebuild(folder, epoch, buildDeps, repair);
  }

  public boolean fromSource() {
    return buildDeps == BuildDeps.SOURCE;
  }

  /// The same, as of another moment.
  public Settings withAsOf(AsOf other) {
    return with(Optional.of(other), toolchain);
  }

  Settings with(Optional<AsOf> moment, ToolchainOptions pins) {
    return new Settings(
        epoch, output, jobs, moment, timeout, raw, isolation, buildDeps, layout, repair, pins);
  }

  /// The same, with another SOURCE_DATE_EPOCH.
  public Settings withEpoch(long other) {
    return toRebuild(output, other, buildDeps, repair);
  }
}
