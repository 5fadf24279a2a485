package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.ProjectName;

/// One thing to be built, with its place in a lock or a record if it has one.
public record Job(
    SdistRequest wanted,
    Optional<Locked> locked,
    Optional<Recorded> recorded,
    Optional<ProjectSdist> project,
    InstallerConfig installer) {
  public Job(SdistRequest wanted, Optional<Locked> locked, InstallerConfig installer) {
    this(wanted, locked, Optional.empty(), Optional.empty(), installer);
  }

  Job(SdistRequest wanted, ProjectSdist project) {
    this(
        wanted,
        Optional.empty(),
        Optional.empty(),
        Optional.of(project),
        project.tools().installer());
  }

  /// A package of a lock.
  ///
  /// @param config the settings that the lock was checked against
  public record Locked(PinFile pinFile, BuildLock lock, LockedPackage entry, Config config) {
    Path file() {
      return pinFile.path();
    }
  }

  /// A package that was built before.
  ///
  /// @param requirements what was installed; empty where the user's files choose that
  public record Recorded(
      PinFile file,
      Optional<RequirementSource.Locked> requirements,
      Optional<PinnedToolchain> toolchain,
      PackagePins pins) {}

  /// The lock of its requirements file, or else its record.
  Optional<PinFile> pinFile() {
    return locked.map(Locked::pinFile).or(() -> recorded.map(Recorded::file));
  }

  /// The toolchain that its lock or record names.
  public Optional<PinnedToolchain> toolchain() {
    return locked
        .flatMap(place -> place.lock().toolchain())
        .or(() -> recorded.flatMap(Recorded::toolchain))
        .or(() -> project.flatMap(sdist -> sdist.tools().lock()).flatMap(BuildLock::toolchain));
  }

  /// What they name for its hermetic build alone.
  Optional<PackagePins> pins() {
    return locked
        .map(place -> place.entry().pins())
        .or(() -> recorded.map(Recorded::pins))
        .or(() -> project.map(sdist -> sdist.built().source().pins()));
  }

  /// The installer's settings for its package. A lock decides, if there is one.
  InstallerSettings settings(ProjectName name) {
    return locked
        .map(place -> place.entry().installer())
        .or(() -> project.map(sdist -> sdist.tools().settings()))
        .orElseGet(() -> installer.of(name));
  }

  /// Whether it builds the wheel of this project folder.
  public boolean builds(Path folder) {
    return project.filter(sdist -> sdist.tools().project().equals(folder)).isPresent();
  }
}
