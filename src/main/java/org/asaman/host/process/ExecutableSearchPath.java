package org.asaman.host.process;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Finds executables in the folders of an environment's `PATH`.
///
/// @param extensions the executable file extensions: `PATHEXT` on Windows, and only the empty
///   string elsewhere
public record ExecutableSearchPath(List<Path> folders, List<String> extensions) {
  private static final String DEFAULT_PATHEXT = ".COM;.EXE;.BAT;.CMD";

  public static ExecutableSearchPath of(Map<String, String> environment) {
    return of(environment, FileSystems.getDefault());
  }

  /// Parses `PATH` by the conventions of `fileSystem`, which lets tests simulate Windows.
  static ExecutableSearchPath of(Map<String, String> environment, FileSystem fileSystem) {
    boolean isWindows = fileSystem.getSeparator().equals("\\");
    List<Path> folders = new ArrayList<>();
    for (String folder : environment.getOrDefault("PATH", "").split(isWindows ? ";" : ":")) {
      try {
        if (!folder.isEmpty()) {
          folders.add(fileSystem.getPath(folder));
        }
      } catch (InvalidPathException _) {
        // Skip a PATH entry that is not a valid path.
      }
    }
    return new ExecutableSearchPath(
        folders,
        isWindows
            ? List.of(environment.getOrDefault("PATHEXT", DEFAULT_PATHEXT).split(";"))
            : List.of(""));
  }

  /// Returns the paths where the program could be, in search order. They need not exist.
  public Stream<Path> candidates(String program) {
    return folders.stream().flatMap(folder -> fileNames(program).map(folder::resolve));
  }

  /// Returns the first executable with this name. Relative `PATH` entries, such as the current
  /// directory, are skipped.
  public Optional<Path> find(String program) {
    return candidates(program)
        .filter(Path::isAbsolute)
        .filter(ExecutableSearchPath::isExecutableFile)
        .findFirst();
  }

  public static boolean isExecutableFile(Path file) {
    return FileAccessTracker.isRegularFile(file) && Files.isExecutable(file);
  }

  /// Returns the file names to try for a program. On Windows `python3` also matches `python`,
  /// because Python does not install a `python3` there.
  private Stream<String> fileNames(String program) {
    if (extensions.stream().anyMatch(extension -> hasExtension(program, extension))) {
      return Stream.of(program);
    }
    List<String> baseNames =
        program.equals("python3") ? List.of(program, "python") : List.of(program);
    return baseNames.stream().flatMap(name -> extensions.stream().map(name::concat));
  }

  private static boolean hasExtension(String name, String extension) {
    return name.regionMatches(
        true, name.length() - extension.length(), extension, 0, extension.length());
  }
}
