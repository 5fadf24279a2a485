package org.asaman.build.request;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.pins.WheelRepairSettings;

/// The build options that apply to all packages.
///
/// @param epoch the value of `SOURCE_DATE_EPOCH`, in seconds
/// @param cutoff the `--exclude-newer` date for build tools; if empty, asaman chooses a date for
///   each package
/// @param raw true to keep each wheel exactly as the build backend wrote it
/// @param isolation true to use PEP 517 build isolation
/// @param buildDeps whether build tools are downloaded as wheels or built from source. Source
///   builds work only with the build lock
public record BuildSettings(
    long epoch,
    Path output,
    int jobs,
    Optional<ExcludeNewerCutoff> cutoff,
    BuildTimeouts timeout,
    boolean raw,
    boolean isolation,
    BuildDepsInstallMode buildDeps,
    OutputFolderLayout layout,
    WheelRepairSettings repair,
    ToolchainOptions toolchain,
    FailedBuildPolicy failedBuilds) {
  static BuildSettings defaults(Path output) {
    return new BuildSettings(
        WheelTimes.DEFAULT_EPOCH,
        output,
        /* jobs= */ Runtime.getRuntime().availableProcessors(),
        /* cutoff= */ Optional.empty(),
        BuildTimeouts.DEFAULT,
        /* raw= */ false,
        /* isolation= */ true,
        BuildDepsInstallMode.BINARY,
        OutputFolderLayout.WHEELS,
        WheelRepairSettings.NONE,
        ToolchainOptions.SYSTEM,
        FailedBuildPolicy.DELETE);
  }

  /// Parses a Unix timestamp in seconds or an ISO 8601 date, and returns seconds since the epoch.
  public static long parseEpoch(String text) {
    return text.matches("-?[0-9]{1,15}")
        ? Long.parseLong(text)
        : ExcludeNewerCutoff.parse(text).instant().getEpochSecond();
  }

  /// Returns a copy of these settings for rebuilding a wheel into `folder`. For the other three
  /// arguments, pass the values that the wheel was originally built with.
  public BuildSettings forRebuild(
      Path folder,
      long newEpoch,
      BuildDepsInstallMode newBuildDeps,
      WheelRepairSettings newRepair) {
    return new BuildSettings(
        newEpoch,
        folder,
        jobs,
        cutoff,
        timeout,
        raw,
        isolation,
        newBuildDeps,
        layout,
        newRepair,
        toolchain,
        failedBuilds);
  }

  /// Returns a copy that applies the project's `source-date-epoch`, `repair`, `plat` and `strip`
  /// settings.
  public BuildSettings withConfig(ProjectConfig config) {
    return forRebuild(
        output,
        readEpoch(config).orElse(WheelTimes.DEFAULT_EPOCH),
        buildDeps,
        new WheelRepairSettings(
            config
                .option(SettingKey.PLAT)
                .or(() -> config.option(SettingKey.REPAIR).map(_ -> WheelRepairSettings.AUTO)),
            config.option(SettingKey.STRIP).isPresent()));
  }

  public static Optional<Long> readEpoch(ProjectConfig config) {
    return ExceptionTranslator.parse(
        () -> config.option(SettingKey.SOURCE_DATE_EPOCH).map(BuildSettings::parseEpoch),
        _ ->
            AsamanException.badFile(
                config.file(),
                "invalid `source-date-epoch` setting",
                Hint.of("use a Unix timestamp in seconds, or a date such as 2024-01-31")));
  }

  public BuildSettings withOutput(Path folder) {
    return forRebuild(folder, epoch, buildDeps, repair);
  }

  public boolean buildsToolsFromSource() {
    return buildDeps == BuildDepsInstallMode.SOURCE;
  }

  BuildSettings withCutoffAndToolchain(
      Optional<ExcludeNewerCutoff> newCutoff, ToolchainOptions newToolchain) {
    return new BuildSettings(
        epoch,
        output,
        jobs,
        newCutoff,
        timeout,
        raw,
        isolation,
        buildDeps,
        layout,
        repair,
        newToolchain,
        failedBuilds);
  }

  BuildSettings withFailedBuildPolicy(FailedBuildPolicy policy) {
    return new BuildSettings(
        epoch, output, jobs, cutoff, timeout, raw, isolation, buildDeps, layout, repair, toolchain,
        policy);
  }

  public BuildSettings withEpoch(long newEpoch) {
    return forRebuild(output, newEpoch, buildDeps, repair);
  }
}
