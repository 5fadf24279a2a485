package org.asaman.build.steps.wheel;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.CondaPackage;

/// Checks that no pinned build tool was uploaded after the `exclude-newer` date.
///
/// What happens to a newer tool depends on the kind of date:
/// - The date in the build lock file: every build fails.
/// - A fixed date in the project's settings: `asaman verify` fails, and so does a build of a synced
///   project, unless that run overrides the date.
/// - A relative date such as `7 days`, or a date in this machine's pip or uv configuration: asaman
///   only warns, because a build's success must not depend on when or where it runs.
public record BuildToolAgeCheck(
    BuildRequest request,
    TargetSystem system,
    LockedDistributionVerifier distributionVerifier,
    ProgressListener listener) {
  private static final Hint LATER_DATE_HINT =
      Hint.snippet(
          "to allow newer packages, set a later date in `[tool.asaman]` or asaman.toml",
          List.of("exclude-newer = \"YYYY-MM-DD\""));

  /// Throws if a build tool of `source` was uploaded to the index after the `exclude-newer` date.
  void checkTool(
      SourcePackage source,
      Release release,
      BuildToolWheel tool,
      PinnedVersionsOrigin.Locked pins,
      PackageManagerBuildConfig installer) {
    if (pins.lock().isPinnedByApplication(release)) {
      return;
    }
    Instant now = Instant.now();
    InstallerBuildSettings settings = installer.forPackage(source.name());
    DependencyCooldown currentLimit =
        configuredLimit(pins, installer.config(), settings.excludeNewer(tool.name()));
    Instant projectCutoff = projectCutoff(pins, installer, settings, tool.name());
    Instant lockedCutoff = lockedCutoff(pins.entry(), tool.name(), now);
    if (currentLimit.equals(DependencyCooldown.NONE)
        && projectCutoff.equals(Instant.MAX)
        && lockedCutoff.equals(Instant.MAX)) {
      return;
    }
    Instant uploadTime = findUploadTime(pins, release, fileForUploadTime(release, tool, pins));
    Message message =
        Message.of("a locked build dependency is newer than `exclude-newer` allows")
            .withCause(
                "%s uses %s, uploaded on %s"
                    .formatted(source.subject(), release.displayName(), uploadTime));
    // If a per-package duration such as `7 days` applies to the tool, the lock lists all wheels of
    // the release, including later uploads. In that case, check the date of the release's first
    // file.
    if (uploadTime.isAfter(lockedCutoff)
        && (!hasOwnDuration(pins.entry(), tool.name())
            || findUploadTime(pins, release, Optional.empty()).isAfter(lockedCutoff))) {
      throw pins.pinFile().invalidPin(message.withDetail(describeCutoff(lockedCutoff)));
    }
    if (uploadTime.isAfter(projectCutoff)) {
      Hint hint = relockHint("if you changed that date, run", pins);
      Message error = message.withDetail(describeCutoff(projectCutoff));
      throw pins.pinFile().invalidPin(error.withHints(hint, LATER_DATE_HINT));
    }
    if (uploadTime.isAfter(currentLimit.cutoff(now))) {
      Hint hint =
          relockHint("to lock an older version, run", pins, "--upgrade", tool.name().value());
      String detail = describeCutoff(currentLimit.cutoff(now));
      listener.warn(message.at(pins.file()).withDetail(detail).withHints(hint));
    }
  }

  private Instant findUploadTime(
      PinnedVersionsOrigin.Locked pins, Release release, Optional<String> fileName) {
    return distributionVerifier
        .findUploadTime(pins.pinFile(), release, fileName)
        .orElse(Instant.MIN);
  }

  private static boolean hasOwnDuration(LockedPackage entry, ProjectName tool) {
    return entry.explicitCutoff().isEmpty()
        && entry.installer().excludeNewerByTool().containsKey(tool)
        && entry.installer().excludeNewer(tool).minAge().isPresent();
  }

  /// Returns the fixed `exclude-newer` date that the project's settings give this tool, or
  /// `Instant.MAX` if this build need not enforce one.
  ///
  /// When the date changes, `asaman sync` reuses a lock entry if the upload times stored in the
  /// lock satisfy the new date. Those times could be forged, so its builds check the date against
  /// the index. A later date from a command-line option or an environment variable takes
  /// precedence.
  private Instant projectCutoff(
      PinnedVersionsOrigin.Locked pins,
      PackageManagerBuildConfig installer,
      InstallerBuildSettings settings,
      ProjectName tool) {
    DependencyCooldown limit =
        new InstallerBuildSettings(installer.projectCutoffs()).excludeNewer(tool);
    if (pins.pinFile().strict() || !request.packages().isSynced()) {
      return configuredLimit(pins, installer.config(), limit).fixedCutoff();
    }
    Instant reviewedCutoff = projectLimit(installer.config(), limit).fixedCutoff();
    Instant runCutoff =
        request
            .settings()
            .cutoff()
            .map(ExcludeNewerCutoff::instant)
            .orElseGet(() -> settings.excludeNewer(tool).fixedCutoff());
    return runCutoff.isAfter(reviewedCutoff) ? runCutoff : reviewedCutoff;
  }

  private static String describeCutoff(Instant cutoff) {
    return "`exclude-newer` allows uploads until " + Instant.ofEpochSecond(cutoff.getEpochSecond());
  }

  /// Suggests the command that maintains this build lock, with the given options.
  private Hint relockHint(String text, PinnedVersionsOrigin.Locked pins, String... options) {
    boolean isSynced = request.packages().isSynced();
    Stream<String> inputFile = isSynced ? Stream.empty() : Stream.of(pins.pinFile().inputPath());
    return SyncedProjectHints.relock(
        text, isSynced, Stream.concat(inputFile, Stream.of(options)).toList());
  }

  /// During `asaman verify`, throws if the build uses a conda package that is newer than the
  /// `exclude-newer` date.
  ///
  /// Packages that all builds share, such as Python, cause a warning instead. The user could not
  /// fix an error by running `asaman sync`, which does not downgrade shared packages when the date
  /// changes.
  void checkCondaPackages(
      SourcePackage source, PinnedVersionsOrigin.Locked pins, PackageManagerBuildConfig installer) {
    DependencyCooldown limit =
        new InstallerBuildSettings(installer.projectCutoffs()).excludeNewer();
    Instant cutoff = configuredLimit(pins, installer.config(), limit).fixedCutoff();
    if (cutoff.equals(Instant.MAX)) {
      return;
    }
    if (request.bundle().isPresent()) {
      if (system.toolchain().isPresent()) {
        listener.skippedOffline(OnlineCheck.EXCLUDE_NEWER, "the packages of conda-forge");
      }
      return;
    }
    List<String> packageSpecificPins = new ArrayList<>();
    List<String> sharedPackages = new ArrayList<>();
    for (CondaPackage pin : system.packagesPublishedAfter(cutoff, pins.entry().pins())) {
      (system.isBasePackage(pin) ? sharedPackages : packageSpecificPins).add(pin.displayName());
    }
    Message message =
        Message.of("locked conda-forge packages are newer than `exclude-newer` allows")
            .withDetail(describeCutoff(cutoff));
    if (!packageSpecificPins.isEmpty()) {
      String cause =
          source.subject() + " uses " + ProblemFormatter.abbreviateList(packageSpecificPins, 10);
      throw pins.pinFile().invalidPin(message.withCause(cause).withHints(LATER_DATE_HINT));
    }
    if (!sharedPackages.isEmpty()) {
      listener.warn(
          message
              .at(pins.file())
              .withCause("all builds use " + ProblemFormatter.abbreviateList(sharedPackages, 3))
              .withHints(relockHint("to lock older versions, run", pins, "--upgrade")));
    }
  }

  /// Chooses which of a build tool's files to check against the `exclude-newer` date, and returns
  /// its name.
  ///
  /// An empty result means "check the oldest file of the release". To match `asaman lock`, the
  /// result is empty for an sdist if `build-deps = "source"` is set.
  private static Optional<String> fileForUploadTime(
      Release release, BuildToolWheel tool, PinnedVersionsOrigin.Locked pins) {
    if (tool.origin() == BuildToolWheel.Origin.SOURCE) {
      return pins.lock().requirement(release).files().stream()
          .map(DistributionFile::filename)
          .findFirst()
          .filter(_ -> !pins.lock().fromSource());
    }
    return Optional.of(tool.fileName());
  }

  private Instant lockedCutoff(LockedPackage entry, ProjectName tool, Instant now) {
    Optional<ExcludeNewerCutoff> cutoff = entry.explicitCutoff();
    if (cutoff.isEmpty()) {
      return entry.installer().excludeNewer(tool).cutoff(now);
    }
    return cutoff.equals(request.settings().cutoff()) ? cutoff.get().instant() : Instant.MAX;
  }

  /// Returns the `exclude-newer` limit to enforce for locked build tools. asaman's own setting
  /// takes precedence over that of uv or pip.
  ///
  /// There is no limit (`NONE`) in two cases:
  /// - The command is not `asaman verify`.
  /// - The user locked with `--exclude-newer`, and the project does not use `asaman sync`.
  private DependencyCooldown configuredLimit(
      PinnedVersionsOrigin.Locked pins, ProjectConfig config, DependencyCooldown installerLimit) {
    if (!pins.pinFile().strict()
        || (request.packages().syncSettings().isEmpty()
            && pins.entry().explicitCutoff().isPresent())) {
      return DependencyCooldown.NONE;
    }
    return projectLimit(config, installerLimit);
  }

  /// Returns the `exclude-newer` limit from asaman's settings, or else `installerLimit`, which
  /// comes from the settings of uv or pip.
  public static DependencyCooldown projectLimit(
      ProjectConfig config, DependencyCooldown installerLimit) {
    Optional<String> setting = config.option(SettingKey.EXCLUDE_NEWER);
    return ExceptionTranslator.parse(
        () -> setting.map(BuildToolAgeCheck::parseExcludeNewer).orElse(installerLimit),
        reason ->
            AsamanException.badFile(
                config.file(), Message.of("invalid `exclude-newer` setting").withCause(reason)));
  }

  /// Parses an `exclude-newer` value, which is a date or a duration. asaman reads a date as the
  /// start of that day, whereas uv reads it as the end.
  private static DependencyCooldown parseExcludeNewer(String text) {
    Optional<Duration> minAge = DependencyCooldown.parseDuration(text);
    return new DependencyCooldown(
        minAge.isPresent() ? Instant.MAX : ExcludeNewerCutoff.parse(text).instant(), minAge);
  }
}
