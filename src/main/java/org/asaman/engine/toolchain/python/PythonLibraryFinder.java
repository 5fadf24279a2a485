package org.asaman.engine.toolchain.python;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ProcessExecutionContext;

/// Finds the shared library folders of a Python whose binary has no rpath to them.
record PythonLibraryFinder(ProcessExecutionContext context) {

  /// Returns the absolute folders in `LD_LIBRARY_PATH`. Relative ones are dropped, because they
  /// would load code from the working directory.
  static PythonLibraryPath fromEnvironment(Map<String, String> environment) {
    return new PythonLibraryPath(
        Stream.of(environment.getOrDefault(PythonLibraryPath.LD_LIBRARY_PATH, "").split(":"))
            .filter(folder -> folder.startsWith("/") && !folder.contains("\0"))
            .map(Path::of)
            .toList());
  }

  /// Returns the `lib` and `lib64` folders that exist next to the program's real `bin` folder.
  PythonLibraryPath findLibraryPath(Path program) {
    return new PythonLibraryPath(
        realPath(program).map(Path::getParent).stream()
            .flatMap(bin -> Stream.of("lib", "lib64").map(bin::resolveSibling))
            .filter(folder -> Files.isDirectory(context.toHostPath(folder)))
            .flatMap(folder -> realPath(folder).stream())
            .distinct()
            .toList());
  }

  /// Returns true if the binary loaded another installation's libpython although it has its own.
  boolean isFromOtherInstallation(Path library, Path binary) {
    List<Path> ownLibraries =
        findLibraryPath(binary).folders().stream()
            .map(folder -> folder.resolve(String.valueOf(library.getFileName())))
            .flatMap(file -> realPath(file).stream())
            .toList();
    return !ownLibraries.isEmpty() && !ownLibraries.contains(library);
  }

  /// Resolves symlinks as a program in the execution context sees them. Returns empty if the path
  /// does not exist.
  private Optional<Path> realPath(Path path) {
    try {
      Path hostPath = context.toHostPath(path).toRealPath();
      Path root = Path.of("/");
      return Optional.of(
          context.isHost()
              ? hostPath
              : root.resolve(context.toHostPath(root).toRealPath().relativize(hostPath)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
