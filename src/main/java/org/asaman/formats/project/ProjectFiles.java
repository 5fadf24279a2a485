package org.asaman.formats.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the files that say what a project installs.
public final class ProjectFiles {
  private static final String FOLDER = "requirements";

  private static final Pattern CONDA = Pattern.compile("pixi\\.(lock|toml)|.*\\.ya?ml");

  private ProjectFiles() {}

  /// The file that lists the packages of a named one: the lock of a script, or else itself.
  ///
  /// @throws AsamanException if a script has no lock, or the file is one of conda's or pixi's
  public static Path toRead(Path named) {
    String name = String.valueOf(named.getFileName());
    if (CONDA.matcher(name).matches()
        || start(named, 4096)
            .lines()
            .anyMatch(line -> line.equals("@EXPLICIT") || line.startsWith("# $ conda create "))) {
      throw AsamanException.badFile(
          named,
          "is in a format of conda or pixi, which asaman does not read",
          "for its packages from an index, run in that environment: pip freeze | grep == | asaman verify -");
    }
    Path lock = named.resolveSibling(name + InlineScript.LOCK);
    if (!name.endsWith(".py") && InlineScript.of(named).isEmpty()) {
      return named;
    }
    if (!FileSnapshot.isRegularFile(lock)) {
      throw AsamanException.badFile(
          named,
          "is a script, and " + lock + " is missing",
          InlineScript.of(named).isPresent()
              ? "run uv lock --script " + named
              : "name a lock or requirements file");
    }
    return lock;
  }

  /// Without constraints, and without what `asaman-generate` wrote.
  public static List<Path> inRequirementsFolder(Path project) {
    return matching(project.endsWith(FOLDER) ? project : project.resolve(FOLDER), "*.txt").stream()
        .filter(file ->
            !String.valueOf(file.getFileName()).matches("(?i)(.*constraints|verified-|readme).*"))
        .toList();
  }

  /// The folder of the project that a file belongs to.
  public static Path folderOf(Path file) {
    Path folder = file.resolveSibling("");
    return folder.toAbsolutePath().normalize().endsWith(FOLDER)
        ? folder.resolve("..").normalize()
        : folder;
  }

  /// A path beside the settings that decide the file's verification. A `requirements` folder
  /// without settings uses those of its project.
  public static Path besideSettings(Path file) {
    Path folder = file.resolveSibling("");
    return folder.endsWith(FOLDER) && first(folder, "asaman.toml", "pyproject.toml").isEmpty()
        ? folder
        : file;
  }

  /// The first bytes of a file as text; empty if it is no regular file.
  public static String start(Path file, int most) {
    if (!Files.isRegularFile(FileSnapshot.track(file))) {
      return "";
    }
    return ExceptionTranslator.read(
        file, () -> new String(FileSnapshot.read(file, most), UTF_8).replaceFirst("^\uFEFF", ""));
  }

  /// The [#start] of a file, up to the size of the largest lock.
  public static String text(Path file) {
    return start(file, (int) TomlTableReader.LOCK_LIMIT);
  }

  private static Optional<Path> first(Path folder, String... names) {
    return Stream.of(names).map(folder::resolve).filter(FileSnapshot::isRegularFile).findFirst();
  }

  /// The files of a folder with such names, sorted.
  public static List<Path> matching(Path folder, String glob) {
    if (!FileSnapshot.isDirectory(folder)) {
      return List.of();
    }
    return ExceptionTranslator.read(folder.toAbsolutePath(), () -> FolderListing.matching(folder, glob))
        .stream()
        .filter(FileSnapshot::isRegularFile)
        .sorted()
        .toList();
  }
}
