package org.asaman.check.input;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.project.ProjectRootFinder;

/// The dependency files that are affected by the changes since a commit. A file is affected by a
/// change to itself, a file that it includes, its manifest, or its project's settings.
///
/// @param files the files to review, relative to the working directory
/// @param leftOut the changed files that cannot be reviewed
/// @param locksOfChangedManifests the absolute paths of the locks whose manifest, such as
///   `pyproject.toml`, has new or changed dependencies
/// @param changedSettings the settings changes that [SettingsFileComparer] found
public record ChangedDependencyFiles(
    List<Path> files,
    List<UnreviewedFile> leftOut,
    Set<Path> locksOfChangedManifests,
    List<LoosenedVerificationSetting> changedSettings) {
  public static final ChangedDependencyFiles NONE =
      new ChangedDependencyFiles(List.of(), List.of(), Set.of(), List.of());

  /// Finds the root of the project that contains the working directory.
  ///
  /// Prefers the nearest ancestor that has a lock, or both settings and a requirements file. Falls
  /// back to the outermost ancestor in the repository that has settings or a dependency file.
  public static Path findRoot() {
    List<Path> folders = ProjectRootFinder.ancestorsInRepository(Path.of(""));
    if (!Files.exists(folders.getLast().resolve(".git"))) {
      return Path.of("");
    }
    return folders.stream()
        .filter(folder ->
            DependencyFileFinder.find(folder).stream()
                .anyMatch(file ->
                    DependencyFileReader.isLock(file) || ProjectRootFinder.hasSettings(folder)))
        .findFirst()
        .or(() ->
            folders.reversed().stream()
                .filter(folder ->
                    ProjectRootFinder.hasSettings(folder)
                        || !DependencyFileFinder.find(folder).isEmpty())
                .findFirst())
        .orElse(folders.getLast());
  }
}
