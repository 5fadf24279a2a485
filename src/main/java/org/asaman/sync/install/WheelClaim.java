package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.WheelFile;

/// Tells the guard that the installed packages are the project's wheels.
record WheelClaim(Guard guard, GuardState state, List<InstallerMark> marks) {
  /// @param input the requirements that the sync builds or downloads for the environment's Python
  static WheelClaim of(
      VirtualEnvironment environment,
      SyncProject project,
      InterpreterFilteredRequirements input,
      WheelsToInstall wanted,
      WheelHasher hasher) {
    Map<String, String> wheels = new TreeMap<>();
    for (WheelFile wheel : wanted.files()) {
      hasher.read(wheel).sha256ByPath().keySet().stream()
          .filter(member -> WheelPath.isDistInfoFile(member, "METADATA"))
          .forEach(member -> wheels.put(ArchiveMemberPaths.parent(member), wheel.digest().hash()));
    }
    Path site = environment.sitePackages();
    Guard guard = new Guard(site, project.request());
    return new WheelClaim(
        guard,
        guard.describe(project.input(), input, wheels),
        wheels.keySet().stream().map(site::resolve).map(InstallerMark::new).toList());
  }

  boolean isCurrent() {
    return marks.stream().allMatch(InstallerMark::exists) && !guard.isOutdated(state);
  }

  /// Call this only while every wheel is installed.
  void write() {
    marks.stream().filter(mark -> !mark.exists()).forEach(InstallerMark::write);
    guard.update(state);
  }
}
