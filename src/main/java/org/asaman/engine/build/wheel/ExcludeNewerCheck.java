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
import org.asaman.engine.plan.BuildPinSource;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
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
/// Every build enforces the date saved in the build lock. `asaman verify` also enforces an absolute
/// date in the project's settings.
///
/// A relative limit such as `7 days` causes only a warning. So does a limit in this machine's pip
/// or uv configuration. Otherwise the result would depend on when and where the check runs.
public record ExcludeNewerCheck(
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
      BuildPinSource.Locked pins,
      InstallerConfig installer) {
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

  /// Throws if the build uses a conda package that is newer than the `exclude-newer` date.
  ///
  /// Base packages, such as Python, cause only a warning. `asaman sync` keeps their versions when
  /// the user changes the date, so it could not fix such an error.
  void checkCondaPackages(
      SourcePackage source, BuildPinSource.Locked pins, InstallerConfig installer) {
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

  /// Returns true if the user's project supplies a build tool or pins its source, for example in
  /// `[tool.uv.sources]`. Such a tool is exempt from `exclude-newer`.
  private static boolean isPinnedByApplication(Release tool, BuildLock lock) {
    LockedBuildRequirement pin = lock.requirement(tool);
    return pin.isFromProject() || (pin.isSourceOnly() && lock.releases().contains(tool));
  }

  /// Returns the name of the pinned wheel or sdist, whose upload time must be before the
  /// `exclude-newer` date.
  ///
  /// Returns empty if only the release's first upload must be before that date. `asaman lock` uses
  /// this looser rule for a tool with its own `exclude-newer-package` date, and for sdists with
  /// `build-deps = "source"`.
  private static Optional<String> fileForUploadTime(
      Release release,
      BuildToolWheel tool,
      BuildPinSource.Locked pins,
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

  /// Returns the `exclude-newer` setting that the locked build tools must satisfy. asaman's setting
  /// overrides that of uv or pip.
  ///
  /// Returns `NONE` in two cases:
  /// - The command is not `asaman verify`.
  /// - The user locked with `--exclude-newer`, and the project has no `[tool.asaman.sync]`.
  private DependencyCooldown configuredLimit(
      BuildPinSource.Locked pins, ProjectConfig config, DependencyCooldown installerLimit) {
    if (!pins.pinFile().strict()
        || (request.packages().syncSettings().isEmpty()
            && pins.entry().explicitCutoff().isPresent())) {
      return DependencyCooldown.NONE;
    }
    return ExceptionTranslator.parse(
        () ->
            config
                .option("--exclude-newer")
                .map(ExcludeNewerCheck::parseExcludeNewer)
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
