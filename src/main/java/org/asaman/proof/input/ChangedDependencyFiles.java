package org.asaman.proof.input;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.proof.result.LoosenedVerificationSetting;
import org.asaman.proof.result.UnreviewedFile;

/// The dependency files that a change of the repository affects. A file counts if it has changed,
/// or if a file that it includes, its manifest or its project's settings have.
///
/// @param files the files to review, relative to the working directory
/// @param leftOut the changed files that no review can cover
/// @param locksOfChangedManifests the absolute paths of the files whose manifest has new
///   declarations
/// @param changedSettings see [SettingsFileComparer]
public record ChangedDependencyFiles(
    List<Path> files,
    List<UnreviewedFile> leftOut,
    Set<Path> locksOfChangedManifests,
    List<LoosenedVerificationSetting> changedSettings) {
  public static final ChangedDependencyFiles NONE =
      new ChangedDependencyFiles(List.of(), List.of(), Set.of(), List.of());

  /// Returns the root of the project that the working directory is in. That is the nearest folder
  /// with a lock, or with settings and a requirements file. Otherwise it is the outermost folder
  /// with either.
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
