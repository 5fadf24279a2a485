package org.asaman.host.project;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.files.SettingsFiles;

/// Detects whether a folder holds wheels that asaman built, such as a project's `wheels`.
public final class BuildOutputFolders {
  private BuildOutputFolders() {}

  /// Returns true if `folder` is an output folder of `asaman build`: it contains `.build.json`
  /// files, or is the current project's output folder.
  public static boolean isOutputFolder(Path folder) {
    Path projectFolder = findProjectFolder();
    Optional<String> configuredOutput =
        SettingsFiles.beside(projectFolder.resolve("pyproject.toml")).option(SettingKey.OUTPUT);
    Path output =
        configuredOutput.map(Path::of).orElse(projectFolder.resolve(ProjectConfig.NONE.output()));
    return hasBuildRecords(folder)
        || PathCanonicalizer.of(folder).equals(PathCanonicalizer.of(output));
  }

  /// Guesses whether asaman built the wheels in a folder. Returns true in two cases:
  /// - The folder contains `.build.json` files.
  /// - It is the output folder of a project with a build lock file. In other projects, the output
  ///   folder may hold only downloaded wheels.
  public static boolean containsBuiltWheels(Path folder) {
    return hasBuildRecords(folder)
        || (!BuildLockPaths.findLockedInputs(findProjectFolder()).isEmpty()
            && isOutputFolder(folder));
  }

  public static boolean hasBuildRecords(Path folder) {
    return !ProjectDependencyFiles.glob(folder, "*.whl" + BuildRecord.SUFFIX).isEmpty();
  }

  /// Returns the nearest folder that has a dependency file, such as `uv.lock` or
  /// `requirements.txt`. Searches from the current folder up to the repository root, and defaults
  /// to the current folder.
  public static Path findProjectFolder() {
    return ProjectPythonFinder.projectFolders(Path.of("pyproject.toml")).stream()
        .map(Path.of("").toAbsolutePath()::relativize)
        .filter(folder -> !findInputFiles(folder).isEmpty())
        .findFirst()
        .orElse(Path.of(""));
  }

  public static List<Path> findInputFiles(Path folder) {
    return Stream.of(DependencyFileFinder.find(folder), BuildLockPaths.findLockedInputs(folder))
        .flatMap(List::stream)
        .distinct()
        .filter(file -> !DependencyFileReader.isWrittenByAsaman(file))
        .toList();
  }
}
