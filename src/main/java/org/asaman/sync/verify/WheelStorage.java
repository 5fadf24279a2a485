package org.asaman.sync.verify;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.write.TrackedFiles;
import org.asaman.sync.write.WheelOwnership;

/// Says whether a project commits its wheels, or keeps only local copies of them.
///
/// @param isOutsideGit whether a wheel may be missing from the output folder
/// @param outdated the git-ignored wheels of another commit, as `git pull` leaves them behind
record WheelStorage(boolean isOutsideGit, Set<Path> outdated) {
  /// @param neighbours all projects that share the output folder, including this one
  static WheelStorage of(
      SyncProject project, List<SyncProject> neighbours, SharedBuildResources host) {
    SyncRequest request = project.request();
    ProjectGit git = new ProjectGit(request.root(), host.environment());
    Set<Path> ignored =
        git.ignored(project.allWheels().stream().map(WheelFile::file).toList()).keySet();
    WheelOwnership ownership = new WheelOwnership(project, host);
    Set<Path> outdated =
        project.allWheels().stream()
            .filter(wheel ->
                ignored.contains(wheel.file())
                    && neighbours.stream().noneMatch(other -> other.listed().has(wheel))
                    && ownership.wrote(wheel))
            .map(WheelFile::file)
            .collect(Collectors.toCollection(TreeSet::new));
    // If the folder was replaced by a file, pip would read links from that file.
    boolean isFolder =
        Files.isDirectory(request.output())
            || Files.notExists(request.output(), LinkOption.NOFOLLOW_LINKS);
    boolean commitsWheels =
        request.layout().settings().option(SettingKey.WHEELS_FROM).isEmpty()
            && areCommitted(
                project.allWheels().stream()
                    .filter(wheel -> project.listed().has(wheel) && !ignored.contains(wheel.file()))
                    .toList(),
                new TrackedFiles(request.output(), host.environment()));
    return new WheelStorage(isFolder && !commitsWheels, outdated);
  }

  /// Whether git tracks one of these wheels, or one has a build record. In a tree that was exported
  /// without its repository, those records are the only sign.
  private static boolean areCommitted(List<WheelFile> wheels, TrackedFiles tracked) {
    return wheels.stream().anyMatch(WheelFile::hasRecordFile)
        || !ExceptionTranslator.tryGet(
                () -> tracked.among(wheels.stream().map(WheelFile::file).toList()))
            .orElse(List.of())
            .isEmpty();
  }
}
