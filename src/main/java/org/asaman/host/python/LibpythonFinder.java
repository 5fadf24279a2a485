package org.asaman.host.python;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.host.process.ProgramRunner;

/// Finds the folders that hold libpython, for interpreters that need `LD_LIBRARY_PATH` to start.
record LibpythonFinder(ProgramRunner programRunner) {

  /// Returns the absolute folders in `LD_LIBRARY_PATH`. Relative ones are dropped, because they
  /// would load code from the working directory.
  static PythonLdLibraryPath fromEnvironment(Map<String, String> environment) {
    return new PythonLdLibraryPath(
        Stream.of(environment.getOrDefault(PythonLdLibraryPath.LD_LIBRARY_PATH, "").split(":"))
            .filter(folder -> folder.startsWith("/") && !folder.contains("\0"))
            .map(Path::of)
            .toList());
  }

  /// Returns a Python's existing `lib` and `lib64` folders, such as `/opt/py/lib` for
  /// `/opt/py/bin/python`. Resolves symlinks in `program` first.
  PythonLdLibraryPath findLibraryPath(Path program) {
    return new PythonLdLibraryPath(
        realPath(program).map(Path::getParent).stream()
            .flatMap(bin -> Stream.of("lib", "lib64").map(bin::resolveSibling))
            .filter(folder -> Files.isDirectory(programRunner.toHostPath(folder)))
            .flatMap(folder -> realPath(folder).stream())
            .distinct()
            .toList());
  }

  /// Returns true if a Python executable loaded another installation's libpython instead of its
  /// own.
  boolean isFromOtherInstallation(Path loadedLibpython, Path pythonExecutable) {
    List<Path> ownLibraries =
        findLibraryPath(pythonExecutable).folders().stream()
            .map(folder -> folder.resolve(String.valueOf(loadedLibpython.getFileName())))
            .flatMap(file -> realPath(file).stream())
            .toList();
    return !ownLibraries.isEmpty() && !ownLibraries.contains(loadedLibpython);
  }

  /// Returns the path with symlinks resolved, or empty if it does not exist. If the user passed
  /// `--root DIR`, treats `DIR` as `/`, like a chroot.
  private Optional<Path> realPath(Path path) {
    try {
      Path hostPath = programRunner.toHostPath(path).toRealPath();
      Path root = Path.of("/");
      return Optional.of(
          programRunner.isHost()
              ? hostPath
              : root.resolve(programRunner.toHostPath(root).toRealPath().relativize(hostPath)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
