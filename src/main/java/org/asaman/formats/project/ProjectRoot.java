package org.asaman.formats.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileSnapshot;

/// Finds the folder that holds a project's settings, wheels and environment.
public final class ProjectRoot {
  private ProjectRoot() {}

  /// The root of a lock or requirements file. A file with a usual name marks a project by itself,
  /// and `deploy/prod.txt` belongs to the nearest one around it.
  public static Path of(Path input) {
    Path folder = ProjectFiles.folderOf(input);
    boolean usual =
        !folder.equals(input.resolveSibling(""))
            || String.valueOf(input.getFileName()).matches(".*\\.(lock|toml)|requirements.*");
    return usual
        ? folder
        : upwards(folder).stream().filter(ProjectRoot::hasSettings).findFirst().orElse(folder);
  }

  /// The root, unless the file has settings beside it.
  public static Path settingsFolder(Path input) {
    return hasSettings(input.resolveSibling("")) ? input.resolveSibling("") : of(input);
  }

  public static boolean hasSettings(Path folder) {
    return Stream.of("pyproject.toml", "asaman.toml")
        .map(folder::resolve)
        .map(FileSnapshot::track)
        .anyMatch(Files::exists);
  }

  /// A folder and those above it, up to the top of its repository.
  public static List<Path> upwards(Path start) {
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
