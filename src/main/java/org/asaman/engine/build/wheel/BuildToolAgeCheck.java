package org.asaman.engine.build.wheel;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.LockedDistributionVerifier;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedBuildRequirement;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.PinnedVersionsOrigin;
import org.asaman.engine.plan.packagemanager.PackageManagerBuildConfig;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.formats.config.DependencyCooldown;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Checks that no locked build tool was uploaded after the `exclude-newer` date.
///
/// Every build fails if a tool is newer than the date in the build lock. `asaman verify` also fails
/// if a tool is newer than a fixed date in the project's settings.
///
/// Success must not depend on the current time or machine. Violating a relative date such as `7
/// days`, or a date in this machine's pip or uv configuration, is therefore only a warning.
public record BuildToolAgeCheck(
    BuildRequest request,
    TargetSystem system,
    LockedDistributionVerifier distributionVerifier,
    ProgressListener listener) {
  private static final String LATER_DATE_HINT =
      "to allow it, set a later exclude-newer in your settings for asaman";

  /// Throws if a build tool of `source` was uploaded to the index after the `exclude-newer` date.
  void checkTool(
      SourcePackage source,
      Release release,
      BuildToolWheel tool,
      PinnedVersionsOrigin.Locked pins,
      PackageManagerBuildConfig installer) {
    if (isPinnedByApplication(release, pins.lock())) {
      return;
    }
    Instant now = Instant.now();
    InstallerBuildSettings settings = installer.forPackage(source.name());
    DependencyCooldown currentLimit =
        configuredLimit(pins, installer.config(), settings.excludeNewer(tool.name()));
    Instant projectCutoff =
        configuredLimit(
                pins,
                installer.config(),
                new InstallerBuildSettings(installer.projectCutoffs()).excludeNewer(tool.name()))
            .fixedCutoff();
    Instant lockedCutoff = lockedCutoff(pins.entry(), tool.name(), now);
    if (currentLimit.equals(DependencyCooldown.NONE)
        && projectCutoff.equals(Instant.MAX)
        && lockedCutoff.equals(Instant.MAX)) {
      return;
    }
    Instant uploadTime =
        distributionVerifier
            .findUploadTime(
                pins.pinFile(), release, fileForUploadTime(release, tool, pins, settings))
            .orElse(Instant.MIN);
    String message =
        "%s: its build tool %s was uploaded on %s, which exclude-newer rules out"
            .formatted(source.subject(), release.displayName(), uploadTime);
    if (uploadTime.isAfter(lockedCutoff)) {
      throw pins.pinFile().invalidPin(message);
    }
    if (uploadTime.isAfter(projectCutoff)) {
      throw pins.pinFile()
          .invalidPin(
              message,
              "if you changed that date, run asaman "
                  + (request.packages().isSynced() ? "sync" : "lock")
                  + "; "
                  + LATER_DATE_HINT);
    }
    if (uploadTime.isAfter(currentLimit.cutoff(now))) {
      listener.warn(
          "%s: %s; to take an older release, run asaman lock --upgrade %s"
              .formatted(pins.file(), message, tool.name()));
    }
  }

  /// During `asaman verify`, throws if the build uses a conda package that is newer than the
  /// `exclude-newer` date.
  ///
  /// Only warns about packages that all builds share, such as Python. `asaman sync` does not
  /// downgrade those when the date changes, so running it would not clear the error.
  void checkCondaPackages(
      SourcePackage source, PinnedVersionsOrigin.Locked pins, PackageManagerBuildConfig installer) {
    Instant cutoff =
        configuredLimit(
                pins,
                installer.config(),
                new InstallerBuildSettings(installer.projectCutoffs()).excludeNewer())
            .fixedCutoff();
    if (cutoff.equals(Instant.MAX)) {
      return;
    }
    Map<Boolean, List<String>> tooNewByIsShared =
        system.packagesPublishedAfter(cutoff, pins.entry().pins()).stream()
            .collect(
                Collectors.partitioningBy(
                    system::isBasePackage,
                    Collectors.mapping(CondaPackage::displayName, Collectors.toList())));
    List<String> packageSpecificPins = tooNewByIsShared.getOrDefault(false, List.of());
    List<String> sharedPackages = tooNewByIsShared.getOrDefault(true, List.of());
    if (!packageSpecificPins.isEmpty()) {
      throw pins.pinFile()
          .invalidPin(
              source.subject()
                  + ": exclude-newer rules out conda-forge's "
                  + ProblemFormatter.abbreviateList(packageSpecificPins, 10),
              LATER_DATE_HINT);
    }
    if (!sharedPackages.isEmpty()) {
      listener.warn(
          "%s: all builds use packages of conda-forge that are newer than exclude-newer (%s); to take older ones, run asaman lock --upgrade"
              .formatted(pins.file(), ProblemFormatter.abbreviateList(sharedPackages, 3)));
    }
  }

  /// Returns true if a build tool is part of the user's project, or is built from a source that the
  /// project pins. The `exclude-newer` date does not apply to such a tool.
  private static boolean isPinnedByApplication(Release tool, BuildLock lock) {
    LockedBuildRequirement pin = lock.requirement(tool);
    return pin.isFromProject() || (pin.isSourceOnly() && lock.releases().contains(tool));
  }

  /// Returns the name of the build tool's file whose upload time is compared with the
  /// `exclude-newer` date.
  ///
  /// Returns empty if the release's earliest upload time should be compared instead. As in `asaman
  /// lock`, this applies to wheels with an `exclude-newer-package` setting, and to sdists when
  /// `build-deps = "source"`.
  private static Optional<String> fileForUploadTime(
      Release release,
      BuildToolWheel tool,
      PinnedVersionsOrigin.Locked pins,
      InstallerBuildSettings settings) {
    if (tool.origin() == BuildToolWheel.Origin.SOURCE) {
      return pins.lock().requirement(release).files().stream()
          .map(DistributionFile::filename)
          .findFirst()
          .filter(_ -> !pins.lock().fromSource());
    }
    return Optional.of(tool.fileName())
        .filter(_ -> !settings.excludeNewerByTool().containsKey(tool.name()));
  }

  private Instant lockedCutoff(LockedPackage entry, ProjectName tool, Instant now) {
    return entry.explicitCutoff().isPresent()
        ? request
            .settings()
            .cutoff()
            .filter(entry.cutoff().orElseThrow()::equals)
            .map(ExcludeNewerCutoff::instant)
            .orElse(Instant.MAX)
        : entry.installer().excludeNewer(tool).cutoff(now);
  }

  /// Returns the `exclude-newer` setting that `asaman verify` enforces for locked build tools.
  /// asaman's own setting overrides that of uv or pip. Other commands get `NONE`.
  ///
  /// Also returns `NONE` if the user overrode the setting with `--exclude-newer` when locking.
  /// Projects that use `asaman sync` cannot override it that way.
  private DependencyCooldown configuredLimit(
      PinnedVersionsOrigin.Locked pins, ProjectConfig config, DependencyCooldown installerLimit) {
    if (!pins.pinFile().strict()
        || (request.packages().syncSettings().isEmpty()
            && pins.entry().explicitCutoff().isPresent())) {
      return DependencyCooldown.NONE;
    }
    return ExceptionTranslator.parse(
        () ->
            config
                .option("--exclude-newer")
                .map(BuildToolAgeCheck::parseExcludeNewer)
                .orElse(installerLimit),
        reason -> AsamanException.badFile(config.file(), reason, "correct exclude-newer"));
  }

  /// Parses an `exclude-newer` value, which is a date or a duration. A date means the start of that
  /// day, unlike in uv, which includes the whole day.
  private static DependencyCooldown parseExcludeNewer(String text) {
    Optional<Duration> minAge = DependencyCooldown.parseDuration(text);
    return new DependencyCooldown(
        minAge.isPresent() ? Instant.MAX : ExcludeNewerCutoff.parse(text).instant(), minAge);
  }
}
