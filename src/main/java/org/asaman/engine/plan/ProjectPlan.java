package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.project.LocalProjects;

/// A project folder to build.
///
/// @param lock its lock, if that is for this Python
/// @param date that of its lock's build tools, also if the lock is for another Python
/// @param strict as in [PinFile]
public record ProjectPlan(
    Path folder,
    InstallerConfig installer,
    Optional<BuildLock> lock,
    Optional<ResolutionCutoff> date,
    boolean strict) {
  public static ProjectPlan unlocked(Path folder, InstallerConfig installer) {
    return toLock(folder, installer, Optional.empty());
  }

  /// Plans a project that gets a new lock, which may keep the pins of `oldLock`.
  static ProjectPlan toLock(Path folder, InstallerConfig installer, Optional<BuildLock> oldLock) {
    return new ProjectPlan(folder, installer, oldLock, Optional.empty(), /* strict= */ false);
  }

  public PinFile pinFile() {
    return new PinFile(BuildLockFile.pathForProject(folder), PinFile.Kind.PROJECT_LOCK, strict);
  }

  /// The installer's settings for the project. Its lock decides, if there is one.
  public InstallerSettings settings() {
    return lock.map(pinned -> pinned.projectEntry().installer()).orElseGet(this::currentSettings);
  }

  public InstallerSettings currentSettings() {
    return installer.forPackage(LocalProjects.readName(folder).orElse(SourcePackage.FOLDER.name()));
  }
}
