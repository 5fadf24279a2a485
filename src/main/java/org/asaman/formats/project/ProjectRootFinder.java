package org.asaman.formats.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;

/// Finds a project's root folder, which holds its settings, wheels and virtual environment.
public final class ProjectRootFinder {
  private ProjectRootFinder() {}

  /// Returns the project root for a lock or requirements file.
  ///
  /// For a conventional path such as `app/uv.lock` or `app/requirements/dev.txt`, the root is
  /// `app`. For other paths, searches upwards for a `pyproject.toml` or `asaman.toml`.
  public static Path find(Path input) {
    Path folder = ProjectDependencyFiles.projectFolderOf(input);
    boolean isConventionalPath =
        !folder.equals(input.resolveSibling(""))
            || String.valueOf(input.getFileName()).matches(".*\\.(lock|toml)|requirements.*");
    return isConventionalPath
        ? folder
        : ancestorsInRepository(folder).stream()
            .filter(ProjectRootFinder::hasSettings)
            .findFirst()
            .orElse(folder);
  }

  /// Returns the input file's folder if it contains a `pyproject.toml` or `asaman.toml`. Otherwise
  /// returns the project root.
  public static Path settingsFolder(Path input) {
    return hasSettings(input.resolveSibling("")) ? input.resolveSibling("") : find(input);
  }

  public static boolean hasSettings(Path folder) {
    return Stream.of("pyproject.toml", "asaman.toml")
        .map(folder::resolve)
        .map(InputFile::of)
        .anyMatch(InputFile::exists);
  }

  /// Returns the folder and its ancestors, nearest first, stopping at the root of a git repository.
  public static List<Path> ancestorsInRepository(Path start) {
    List<Path> folders = new ArrayList<>();
    for (Path folder = start.toAbsolutePath().normalize();
        folder != null;
        folder = folder.getParent()) {
      folders.add(start.isAbsolute() ? folder : Path.of("").toAbsolutePath().relativize(folder));
      if (FileAccessTracker.exists(folder.resolve(".git"))) {
        break;
      }
    }
    return folders;
  }

  /// Returns true if the folder or one of its ancestors has a `.git` entry.
  public static boolean isInRepository(Path folder) {
    return Files.exists(ancestorsInRepository(folder).getLast().resolve(".git"));
  }
}
