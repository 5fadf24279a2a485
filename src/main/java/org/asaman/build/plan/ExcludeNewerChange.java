package org.asaman.build.plan;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.CondaPackage;

/// A build lock entry that was pinned with a different `exclude-newer` value than this run uses.
/// `asaman sync` reuses the entry unchanged, unless the new value excludes one of its pins.
///
/// The upload times in the lock could be forged, so they only decide what to pin again. `asaman
/// verify wheels` gets the times from the index.
///
/// @param installerLimits this run's `exclude-newer` settings of uv or pip
/// @param ownLimit the date of asaman's `--exclude-newer`, which overrides `installerLimits`
/// @param isStrict whether every limit is enforced. If false, only pins that `asaman verify` would
///   reject are excluded: relative limits such as `7 days` are ignored, and so are tools without an
///   upload time
record ExcludeNewerChange(
    BuildLock lock,
    LockedPackage entry,
    InstallerBuildSettings installerLimits,
    Optional<ExcludeNewerCutoff> ownLimit,
    boolean isStrict) {

  /// Compares the `exclude-newer` values of the entry and of this run. Returns empty if they are
  /// the same.
  static Optional<ExcludeNewerChange> of(
      BuildLock lock,
      LockedPackage entry,
      PackageManagerBuildConfig installer,
      Optional<ExcludeNewerCutoff> ownLimit) {
    InstallerBuildSettings limits = installer.forPackage(entry.release().name()).onlyExcludeNewer();
    if (!entry.installer().onlyExcludeNewer().isEquivalentTo(limits)
        || (ownLimit.isPresent()
            && entry.cutoff().isPresent()
            && !ownLimit.equals(entry.cutoff()))) {
      return Optional.of(
          new ExcludeNewerChange(lock, entry, limits, ownLimit, /* isStrict= */ true));
    }
    // The entry may have been pinned with an asaman `exclude-newer` that this run lacks, because it
    // was a one-time option or the setting was removed. Its tools may then be newer than uv's
    // limits allow. Check them only against the project's fixed dates, as `asaman verify` does.
    boolean lostOwnLimit =
        entry.explicitCutoff().isPresent()
            && ownLimit.isEmpty()
            && installer.config().option(SettingKey.EXCLUDE_NEWER).isEmpty();
    return Optional.of(new InstallerBuildSettings(installer.projectCutoffs()))
        .filter(_ -> lostOwnLimit)
        .map(project ->
            new ExcludeNewerChange(lock, entry, project, ownLimit, /* isStrict= */ false));
  }

  /// Returns the pinned build tools that were uploaded after this run's `exclude-newer` date.
  List<Release> findExcludedTools() {
    return entry.buildRequirements().stream()
        .filter(tool ->
            !lock.isPinnedByApplication(tool)
                && findUploadTime(tool)
                    .filter(cutoff(installerLimits.excludeNewer(tool.name()))::isBefore)
                    .isPresent())
        .toList();
  }

  /// Returns the pinned build tools that have no upload time, if `exclude-newer` has moved to an
  /// earlier date since they were pinned. They must be resolved again, because only the resolver
  /// can estimate their release dates.
  List<Release> findUndatedToolsToPinAgain() {
    return entry.buildRequirements().stream()
        .filter(tool ->
            isStrict
                && !lock.isPinnedByApplication(tool)
                && (entry.undatedTools().contains(tool.name()) || findUploadTime(tool).isEmpty())
                && cutoff(installerLimits.excludeNewer(tool.name()))
                    .isBefore(lockedCutoff(tool.name())))
        .toList();
  }

  /// Returns the latest cutoff date that may have applied when the tool was pinned. A per-package
  /// date (`exclude-newer-package`) can be later than the entry's date.
  private Instant lockedCutoff(ProjectName tool) {
    boolean hasOwnLimit = entry.installer().excludeNewerByTool().containsKey(tool);
    return entry
        .cutoff()
        .filter(date -> date.isExplicit() || !hasOwnLimit)
        .map(ExcludeNewerCutoff::instant)
        .orElseGet(() -> cutoffToday(entry.installer().excludeNewer(tool)));
  }

  /// Returns the upload time of the tool's newest file that the build may install. For a tool that
  /// `build-deps = "source"` builds, returns the time of its oldest file, as the resolver does.
  private Optional<Instant> findUploadTime(Release tool) {
    return lock.fromSource() && lock.requirement(tool).prebuiltWheelReason().isEmpty()
        ? lock.requirement(tool).files().stream()
            .flatMap(file -> file.uploadTime().stream())
            .min(Comparator.naturalOrder())
        : lock.usableToolFiles(entry)
            .filter(lock.requirement(tool).files()::contains)
            .flatMap(file -> file.uploadTime().stream())
            .max(Comparator.naturalOrder());
  }

  /// Returns the conda packages that are pinned for this entry alone, and were published after this
  /// run's `exclude-newer` date.
  List<CondaPackage> findExcludedCondaPackages(Supplier<TargetSystem> system) {
    List<CondaPackage> pins = entry.pins().packages();
    return findEarlierCutoff().filter(_ -> !pins.isEmpty()).stream()
        .flatMap(cutoff -> system.get().packagesPublishedAfter(cutoff, entry.pins()).stream())
        .filter(pins::contains)
        .toList();
  }

  /// Returns this run's `exclude-newer` date if it is earlier than the date that the entry was
  /// pinned with. Otherwise the entry's conda packages and Rust crates, for which the lock has no
  /// dates, cannot be too new.
  Optional<Instant> findEarlierCutoff() {
    Instant lockedCutoff =
        entry
            .explicitCutoff()
            .map(ExcludeNewerCutoff::instant)
            .orElseGet(() -> cutoffToday(entry.installer().excludeNewer()));
    return Optional.of(cutoff(installerLimits.excludeNewer()))
        .filter(cutoff -> cutoff.isBefore(lockedCutoff) && cutoff.isBefore(Instant.now()));
  }

  private Instant cutoff(DependencyCooldown limit) {
    return ownLimit
        .map(ExcludeNewerCutoff::instant)
        .orElseGet(() -> isStrict ? cutoffToday(limit) : limit.fixedCutoff());
  }

  private static Instant cutoffToday(DependencyCooldown limit) {
    return ExcludeNewerCutoff.latestAllowedUpload(limit, Instant.now()).orElse(Instant.MAX);
  }
}
