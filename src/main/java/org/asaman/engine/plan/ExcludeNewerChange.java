package org.asaman.engine.plan;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.conda.CondaPackage;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.packagemanager.PackageManagerBuildConfig;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.config.DependencyCooldown;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// A lock entry that was pinned with another `exclude-newer` than the one that applies now. A
/// synced project keeps such an entry, with its old dates, as long as its pins fit the current
/// limit.
///
/// The lock's upload times decide only what is pinned again. `asaman verify wheels` does not trust
/// them, and asks the index.
///
/// @param installerLimits the current limits of uv or pip
/// @param ownLimit asaman's own `exclude-newer`, which overrides them
/// @param isStrict false if only a pin that verification would reject is excluded. A limit such as
///   `7 days` then excludes nothing, and a tool without an upload time fits every limit
record ExcludeNewerChange(
    BuildLock lock,
    LockedPackage entry,
    InstallerBuildSettings installerLimits,
    Optional<ExcludeNewerCutoff> ownLimit,
    boolean isStrict) {

  /// Returns empty if the entry was pinned with the current limits.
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
    // A pin from an unsaved `--exclude-newer`, or from a removed setting, may be newer than uv's
    // limits. Keep it unless it violates one of the project's fixed dates, which verification
    // enforces.
    boolean lostOwnLimit =
        entry.explicitCutoff().isPresent()
            && ownLimit.isEmpty()
            && installer.config().option("--exclude-newer").isEmpty();
    return Optional.of(new InstallerBuildSettings(installer.projectCutoffs()))
        .filter(_ -> lostOwnLimit)
        .map(project ->
            new ExcludeNewerChange(lock, entry, project, ownLimit, /* isStrict= */ false));
  }

  /// Returns the pinned build tools that the current limit excludes by their upload times.
  List<Release> findExcludedTools() {
    return entry.buildRequirements().stream()
        .filter(tool ->
            !lock.isPinnedByApplication(tool)
                && findUploadTime(tool)
                    .filter(cutoff(installerLimits.excludeNewer(tool.name()))::isBefore)
                    .isPresent())
        .toList();
  }

  /// Returns the pinned build tools that have no upload time, and whose limit is now earlier than
  /// the date that they were chosen for. Only pinning can estimate their dates.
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

  /// Returns the latest cutoff date that may have applied when the tool was pinned. The tool's own
  /// date can be later than the entry's.
  private Instant lockedCutoff(ProjectName tool) {
    boolean hasOwnLimit = entry.installer().excludeNewerByTool().containsKey(tool);
    return entry
        .cutoff()
        .filter(date -> date.isExplicit() || !hasOwnLimit)
        .map(ExcludeNewerCutoff::instant)
        .orElseGet(() -> cutoffToday(entry.installer().excludeNewer(tool)));
  }

  /// Returns the upload time of the newest file that the build may use. As in pinning, the first
  /// file of the release counts instead for a tool that `build-deps = "source"` builds.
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

  /// Returns the entry's own conda packages that the current limit excludes.
  List<CondaPackage> findExcludedCondaPackages(Supplier<TargetSystem> system) {
    List<CondaPackage> pins = entry.pins().packages();
    return findEarlierCutoff().filter(_ -> !pins.isEmpty()).stream()
        .flatMap(cutoff -> system.get().packagesPublishedAfter(cutoff, entry.pins()).stream())
        .filter(pins::contains)
        .toList();
  }

  /// Returns the current limit, if it is earlier than the one that the entry was pinned with. Only
  /// then can it exclude a conda package or a Rust crate, for which the lock has no date.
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
