package org.asaman.engine.toolchain.python;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ExecutionContext;

/// Finds the library folders of a Python whose binary does not name them.
record PythonLibraryFinder(ExecutionContext site) {

  /// The folders of the caller's variable. Relative ones would load code from the current folder.
  static PythonLibraryPath ofCaller(Map<String, String> environment) {
    return new PythonLibraryPath(
        Stream.of(environment.getOrDefault(PythonLibraryPath.VARIABLE, "").split(":"))
            .filter(folder -> folder.startsWith("/") && !folder.contains("\0"))
            .map(Path::of)
            .toList());
  }

  /// The library folders of the installation that a program belongs to.
  PythonLibraryPath beside(Path program) {
    return new PythonLibraryPath(
        real(program).map(Path::getParent).stream()
            .flatMap(bin -> Stream.of("lib", "lib64").map(bin::resolveSibling))
            .filter(folder -> Files.isDirectory(site.toHostPath(folder)))
            .flatMap(folder -> real(folder).stream())
            .distinct()
            .toList());
  }

  /// Whether a binary loaded the libpython of another installation although it has its own.
  boolean isForeign(Path library, Path binary) {
    List<Path> own =
        beside(binary).folders().stream()
            .map(folder -> folder.resolve(String.valueOf(library.getFileName())))
            .flatMap(file -> real(file).stream())
            .toList();
    return !own.isEmpty() && !own.contains(library);
  }

  /// A path of the site without links; empty if nothing is there.
  private Optional<Path> real(Path path) {
    try {
      Path found = site.toHostPath(path).toRealPath();
      Path top = Path.of("/");
      return Optional.of(
          site.isHost() ? found : top.resolve(site.toHostPath(top).toRealPath().relativize(found)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
