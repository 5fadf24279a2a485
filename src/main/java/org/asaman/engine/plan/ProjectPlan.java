package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.project.FirstPartyProjectDetector;

/// A local project folder to build.
///
/// @param lock the project's build lock, if it is for this Python
/// @param cutoff the cutoff date of the locked build tools, even if the lock is for another Python
/// @param strict true if a pin that cannot be checked is an error instead of a warning
public record ProjectPlan(
    Path folder,
    InstallerConfig installer,
    Optional<BuildLock> lock,
    Optional<ExcludeNewerCutoff> cutoff,
    boolean strict) {
  public static ProjectPlan unlocked(Path folder, InstallerConfig installer) {
    return forLocking(folder, installer, Optional.empty());
  }

  /// Plans a project that gets a new lock, which may keep the pins of `oldLock`.
  static ProjectPlan forLocking(
      Path folder, InstallerConfig installer, Optional<BuildLock> oldLock) {
    return new ProjectPlan(folder, installer, oldLock, Optional.empty(), /* strict= */ false);
  }

  public PinFile pinFile() {
    return new PinFile(BuildLockFile.pathForProject(folder), PinFile.Kind.PROJECT_LOCK, strict);
  }

  /// Returns the pip or uv settings for the project. Locked settings take precedence over the
  /// current ones.
  public InstallerBuildSettings installerSettings() {
    return lock.map(buildLock -> buildLock.projectEntry().installer())
        .orElseGet(this::currentInstallerSettings);
  }

  public InstallerBuildSettings currentInstallerSettings() {
    return installer.forPackage(
        FirstPartyProjectDetector.readName(folder).orElse(SourcePackage.PLACEHOLDER_RELEASE.name()));
  }
}
