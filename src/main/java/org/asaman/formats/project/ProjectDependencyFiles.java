package org.asaman.formats.project;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.toml.TomlTableReader;

/// Locates and reads a project's locks and requirements files.
public final class ProjectDependencyFiles {
  private static final String REQUIREMENTS_FOLDER = "requirements";

  private static final Pattern CONDA_FILE_PATTERN =
      Pattern.compile("pixi\\.(lock|toml)|.*\\.ya?ml");

  private static final Pattern NON_INPUT_PATTERN =
      Pattern.compile(
          "(?i)(.*constraints|verified-|pylock\\.verified|readme).*|.*\\.toml\\.build\\.toml");

  private ProjectDependencyFiles() {}

  /// Maps a script such as `tool.py` to its lock, `tool.py.lock`. Returns any other path unchanged.
  ///
  /// @throws AsamanException if a script has no lock, or `input` is a conda or pixi file
  public static Path resolveDependencyFile(Path input) {
    String name = String.valueOf(input.getFileName());
    if (CONDA_FILE_PATTERN.matcher(name).matches()
        || readPrefix(input, 4096)
            .lines()
            .anyMatch(line -> line.equals("@EXPLICIT") || line.startsWith("# $ conda create "))) {
      throw AsamanException.badFile(
          input,
          "conda and pixi files are not supported",
          Hint.snippet(
              "to verify the packages that came from a Python index, run in that environment",
              List.of("pip freeze | grep == | asaman verify -")));
    }
    Path lock = input.resolveSibling(name + InlineScriptMetadata.LOCK_SUFFIX);
    if (!name.endsWith(".py") && InlineScriptMetadata.read(input).isEmpty()) {
      return input;
    }
    if (!FileAccessTracker.isRegularFile(lock)) {
      throw AsamanException.badFile(
          input,
          "the script's lock file " + lock + " is missing",
          InlineScriptMetadata.read(input).isPresent()
              ? Hint.command("to create it, run", "uv", "lock", "--script", input)
              : Hint.of("pass a lock file or requirements file instead of the script"));
    }
    return lock;
  }

  /// Returns the requirements files in the project's `requirements` folder.
  public static List<Path> listRequirementsFolder(Path project) {
    return listInputs(
        project.endsWith(REQUIREMENTS_FOLDER) ? project : project.resolve(REQUIREMENTS_FOLDER),
        "*.txt");
  }

  /// Like [#glob], but skips constraints files, READMEs and the files that asaman generates.
  public static List<Path> listInputs(Path folder, String glob) {
    return glob(folder, glob).stream()
        .filter(file -> !NON_INPUT_PATTERN.matcher(String.valueOf(file.getFileName())).matches())
        .toList();
  }

  /// Returns the project folder of a dependency file: `app` for both `app/uv.lock` and
  /// `app/requirements/dev.txt`.
  public static Path projectFolderOf(Path file) {
    Path folder = file.resolveSibling("");
    return folder.toAbsolutePath().normalize().endsWith(REQUIREMENTS_FOLDER)
        ? folder.resolve("..").normalize()
        : folder;
  }

  /// Returns a path whose parent folder should be searched for `asaman.toml` or `pyproject.toml`.
  ///
  /// This is usually `file` itself. For `app/requirements/dev.txt` it is `app/requirements`, so
  /// that `app` is searched, unless the `requirements` folder has its own settings file.
  public static Path settingsLookupPath(Path file) {
    Path folder = file.resolveSibling("");
    return folder.endsWith(REQUIREMENTS_FOLDER)
            && Stream.of("asaman.toml", "pyproject.toml")
                .map(folder::resolve)
                .noneMatch(FileAccessTracker::isRegularFile)
        ? folder
        : file;
  }

  /// Reads up to `maxBytes` of a file with [TextDecoder#decodeLossily]. Returns `""` if it is not a
  /// regular file.
  public static String readPrefix(Path file, int maxBytes) {
    return TextDecoder.decodeLossily(readBytes(file, maxBytes));
  }

  static byte[] readBytes(Path file, int maxBytes) {
    InputFile input = InputFile.of(file);
    return input.isRegularFile()
        ? ExceptionTranslator.read(file, () -> input.read(maxBytes))
        : new byte[0];
  }

  /// Like [#readPrefix], for up to 16 MiB.
  public static String readText(Path file) {
    return readPrefix(file, (int) TomlTableReader.MAX_LOCK_BYTES);
  }

  /// Returns the regular files in a folder that match a glob, sorted by name.
  public static List<Path> glob(Path folder, String glob) {
    if (!FileAccessTracker.isDirectory(folder)) {
      return List.of();
    }
    return ExceptionTranslator.read(
            folder.toAbsolutePath(), () -> DirectoryLister.glob(folder, glob))
        .stream()
        .filter(FileAccessTracker::isRegularFile)
        .sorted()
        .toList();
  }
}
