package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;

/// The plan for building a local project folder.
///
/// @param lock the pins for the current Python version from the project's build lock file, if any
/// @param cutoff the `--exclude-newer` date from that file. The date applies even if the file has
///   no pins for the current Python version
/// @param strict true to fail, rather than warn, if an entry in that file cannot be validated
public record LocalProjectBuildPlan(
    Path folder,
    PackageManagerBuildConfig installer,
    Optional<BuildLock> lock,
    Optional<ExcludeNewerCutoff> cutoff,
    boolean strict) {
  public static LocalProjectBuildPlan unlocked(Path folder, PackageManagerBuildConfig installer) {
    return forLocking(folder, installer, Optional.empty());
  }

  /// Creates the plan for running `asaman lock` on a project. Versions in `oldLock` are kept where
  /// possible.
  static LocalProjectBuildPlan forLocking(
      Path folder, PackageManagerBuildConfig installer, Optional<BuildLock> oldLock) {
    return new LocalProjectBuildPlan(
        folder, installer, oldLock, Optional.empty(), /* strict= */ false);
  }

  public PinnedBuildInputsFile pinFile() {
    return new PinnedBuildInputsFile(
        BuildLockPaths.pathForProject(folder), PinnedBuildInputsFile.Kind.PROJECT_LOCK, strict);
  }

  public Optional<PinnedVersionsOrigin.Locked> lockedPins() {
    return lock.map(buildLock ->
        new PinnedVersionsOrigin.Locked(pinFile(), buildLock, buildLock.projectEntry()));
  }

  /// Returns the pip or uv settings saved in the project's build lock file. If `lock` is empty,
  /// returns the user's current settings.
  public InstallerBuildSettings installerSettings() {
    return lock.map(buildLock -> buildLock.projectEntry().installer())
        .orElseGet(this::currentInstallerSettings);
  }

  public InstallerBuildSettings currentInstallerSettings() {
    return installer.forLockedPackage(
        FirstPartyProjectDetector.readName(folder).orElse(SourcePackage.PLACEHOLDER_RELEASE.name()),
        lock.map(buildLock -> buildLock.projectEntry().installer())
            .orElse(InstallerBuildSettings.NONE));
  }
}
