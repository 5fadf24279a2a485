package org.asaman.formats.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileSnapshot;

/// Finds a project's root folder, which holds its settings, wheels and virtual environment.
public final class ProjectRoot {
  private ProjectRoot() {}

  /// Returns the project root for a lock or requirements file. A conventional path such as
  /// `uv.lock` or `requirements/dev.txt` determines the root directly. A path such as
  /// `deploy/prod.txt` belongs to the nearest enclosing folder with a settings file.
  public static Path find(Path input) {
    Path folder = ProjectFiles.projectFolderOf(input);
    boolean isConventionalPath =
        !folder.equals(input.resolveSibling(""))
            || String.valueOf(input.getFileName()).matches(".*\\.(lock|toml)|requirements.*");
    return isConventionalPath
        ? folder
        : ancestorsInRepository(folder).stream()
            .filter(ProjectRoot::hasSettings)
            .findFirst()
            .orElse(folder);
  }

  /// Returns the input file's folder if it contains a settings file, and otherwise the project
  /// root.
  public static Path settingsFolder(Path input) {
    return hasSettings(input.resolveSibling("")) ? input.resolveSibling("") : find(input);
  }

  public static boolean hasSettings(Path folder) {
    return Stream.of("pyproject.toml", "asaman.toml")
        .map(folder::resolve)
        .map(FileSnapshot::track)
        .anyMatch(Files::exists);
  }

  /// Returns the folder and its ancestors, nearest first, stopping at the root of a git repository.
  public static List<Path> ancestorsInRepository(Path start) {
    List<Path> folders = new ArrayList<>();
    for (Path folder = start.toAbsolutePath().normalize();
        folder != null;
        folder = folder.getParent()) {
      folders.add(start.isAbsolute() ? folder : Path.of("").toAbsolutePath().relativize(folder));
      if (FileSnapshot.exists(folder.resolve(".git"))) {
        break;
      }
    }
    return folders;
  }
}
