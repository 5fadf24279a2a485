package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;

/// Finds the files that say what a project installs.
public final class ProjectFiles {
  private static final String FOLDER = "requirements";

  private ProjectFiles() {}

  /// The most exact file of a project, or else all those in its `requirements` folder.
  public static List<Path> of(Path project) {
    return preferred(project)
        .or(() -> otherLock(project))
        .map(List::of)
        .orElseGet(() -> inRequirementsFolder(project));
  }

  /// The file that `asaman build` takes even if the folder is itself a project.
  public static Optional<Path> preferred(Path project) {
    return first(project, "uv.lock", "pylock.toml", "poetry.lock", "requirements.txt")
        .or(() -> matching(project, "{pylock.*.toml,requirements*.txt}").stream().findFirst());
  }

  public static Optional<Path> otherLock(Path project) {
    return first(project, "pdm.lock", "Pipfile.lock");
  }

  /// Without constraints, and without what `asaman-generate` wrote.
  public static List<Path> inRequirementsFolder(Path project) {
    return matching(project.endsWith(FOLDER) ? project : project.resolve(FOLDER), "*.txt").stream()
        .filter(file ->
            !String.valueOf(file.getFileName()).matches("(?i)(.*constraints|verified-|readme).*"))
        .toList();
  }

  /// The folder of the project that a file belongs to.
  static Path folderOf(Path file) {
    Path folder = file.resolveSibling("");
    return folder.endsWith(FOLDER) ? folder.resolveSibling("") : folder;
  }

  /// A path beside the settings that decide the file's verification. A `requirements` folder
  /// without settings uses those of its project.
  public static Path besideSettings(Path file) {
    Path folder = file.resolveSibling("");
    return folder.endsWith(FOLDER) && first(folder, "asaman.toml", "pyproject.toml").isEmpty()
        ? folder
        : file;
  }

  private static Optional<Path> first(Path folder, String... names) {
    return Stream.of(names).map(folder::resolve).filter(Files::isRegularFile).findFirst();
  }

  /// The files of a folder with such names, sorted.
  public static List<Path> matching(Path folder, String glob) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (DirectoryStream<Path> all = Files.newDirectoryStream(folder, glob)) {
      List<Path> found = new ArrayList<>();
      all.forEach(found::add);
      return found.stream().filter(Files::isRegularFile).sorted().toList();
    } catch (IOException e) {
      throw AsamanException.unreadable(folder.toAbsolutePath(), e);
    }
  }
}
