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

/// Locates and reads a project's locks and requirements files.
public final class ProjectFiles {
  private static final String REQUIREMENTS_FOLDER = "requirements";

  private static final Pattern CONDA_FILE_PATTERN =
      Pattern.compile("pixi\\.(lock|toml)|.*\\.ya?ml");

  private ProjectFiles() {}

  /// Returns the file to read dependencies from: the lock if `input` is a script, and otherwise
  /// `input` itself.
  ///
  /// @throws AsamanException if a script has no lock, or the file is in a conda or pixi format
  public static Path resolveDependencyFile(Path input) {
    String name = String.valueOf(input.getFileName());
    if (CONDA_FILE_PATTERN.matcher(name).matches()
        || readPrefix(input, 4096)
            .lines()
            .anyMatch(line -> line.equals("@EXPLICIT") || line.startsWith("# $ conda create "))) {
      throw AsamanException.badFile(
          input,
          "is in a format of conda or pixi, which asaman does not read",
          "for its packages from an index, run in that environment: pip freeze | grep == | asaman verify -");
    }
    Path lock = input.resolveSibling(name + InlineScript.LOCK_SUFFIX);
    if (!name.endsWith(".py") && InlineScript.read(input).isEmpty()) {
      return input;
    }
    if (!FileSnapshot.isRegularFile(lock)) {
      throw AsamanException.badFile(
          input,
          "is a script, and " + lock + " is missing",
          InlineScript.read(input).isPresent()
              ? "run uv lock --script " + input
              : "name a lock or requirements file");
    }
    return lock;
  }

  /// Returns the `.txt` files in the project's `requirements` folder, except constraints files,
  /// READMEs and the output of `asaman-generate`.
  public static List<Path> listRequirementsFolder(Path project) {
    return glob(
            project.endsWith(REQUIREMENTS_FOLDER) ? project : project.resolve(REQUIREMENTS_FOLDER),
            "*.txt")
        .stream()
        .filter(file ->
            !String.valueOf(file.getFileName()).matches("(?i)(.*constraints|verified-|readme).*"))
        .toList();
  }

  /// Returns the folder that contains the file, or its parent if that folder is named
  /// `requirements`.
  public static Path projectFolderOf(Path file) {
    Path folder = file.resolveSibling("");
    return folder.toAbsolutePath().normalize().endsWith(REQUIREMENTS_FOLDER)
        ? folder.resolve("..").normalize()
        : folder;
  }

  /// Returns the path next to which to look for a file's verification settings. This is normally
  /// the file itself. In a `requirements` folder without settings it is that folder, so that the
  /// project's settings apply.
  public static Path settingsLookupPath(Path file) {
    Path folder = file.resolveSibling("");
    return folder.endsWith(REQUIREMENTS_FOLDER)
            && findFirstFile(folder, "asaman.toml", "pyproject.toml").isEmpty()
        ? folder
        : file;
  }

  /// Reads up to `maxBytes` of a file as UTF-8, dropping any BOM. Returns `""` if it is not a
  /// regular file.
  public static String readPrefix(Path file, int maxBytes) {
    if (!Files.isRegularFile(FileSnapshot.track(file))) {
      return "";
    }
    return ExceptionTranslator.read(
        file,
        () -> new String(FileSnapshot.read(file, maxBytes), UTF_8).replaceFirst("^\uFEFF", ""));
  }

  /// Like [#readPrefix], with the maximum size of a lock file as the limit.
  public static String readText(Path file) {
    return readPrefix(file, (int) TomlTableReader.MAX_LOCK_BYTES);
  }

  private static Optional<Path> findFirstFile(Path folder, String... names) {
    return Stream.of(names).map(folder::resolve).filter(FileSnapshot::isRegularFile).findFirst();
  }

  /// Returns the regular files in a folder that match a glob, sorted by name.
  public static List<Path> glob(Path folder, String glob) {
    if (!FileSnapshot.isDirectory(folder)) {
      return List.of();
    }
    return ExceptionTranslator.read(folder.toAbsolutePath(), () -> FolderListing.glob(folder, glob))
        .stream()
        .filter(FileSnapshot::isRegularFile)
        .sorted()
        .toList();
  }
}
