package org.asaman.engine.host.process;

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
import org.asaman.formats.snapshot.FileSnapshot;

/// Where an environment's programs are looked for: the folders of its PATH, in their order.
///
/// @param endings what the names of programs end in; on Windows PATHEXT tells, elsewhere nothing
public record ExecutableSearchPath(List<Path> folders, List<String> endings) {
  private static final String WINDOWS_ENDINGS = ".COM;.EXE;.BAT;.CMD";

  public static ExecutableSearchPath of(Map<String, String> environment) {
    return of(environment, FileSystems.getDefault());
  }

  /// The same with the paths of another kind of system.
  static ExecutableSearchPath of(Map<String, String> environment, FileSystem files) {
    boolean windows = files.getSeparator().equals("\\");
    List<Path> folders = new ArrayList<>();
    for (String folder : environment.getOrDefault("PATH", "").split(windows ? ";" : ":")) {
      try {
        if (!folder.isEmpty()) {
          folders.add(files.getPath(folder));
        }
      } catch (InvalidPathException _) {
        // No folder has such a name.
      }
    }
    return new ExecutableSearchPath(
        folders,
        windows
            ? List.of(environment.getOrDefault("PATHEXT", WINDOWS_ENDINGS).split(";"))
            : List.of(""));
  }

  /// The files that a program's name may mean, the first that is there being it.
  public Stream<Path> places(String program) {
    return folders.stream().flatMap(folder -> names(program).map(folder::resolve));
  }

  /// The program of this name; what lies in the current folder is passed over.
  public Optional<Path> find(String program) {
    return places(program).filter(Path::isAbsolute).filter(ExecutableSearchPath::isProgram).findFirst();
  }

  public static boolean isProgram(Path file) {
    return FileSnapshot.isRegularFile(file) && Files.isExecutable(file);
  }

  /// The files that a name stands for; Windows' own Python has no `python3`.
  private Stream<String> names(String program) {
    if (endings.stream().anyMatch(ending -> hasEnding(program, ending))) {
      return Stream.of(program);
    }
    List<String> called = program.equals("python3") ? List.of(program, "python") : List.of(program);
    return called.stream().flatMap(name -> endings.stream().map(name::concat));
  }

  private static boolean hasEnding(String name, String ending) {
    return name.regionMatches(true, name.length() - ending.length(), ending, 0, ending.length());
  }
}
