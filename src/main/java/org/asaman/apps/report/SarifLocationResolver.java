package org.asaman.apps.report;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LineLocation;

/// Resolves the file and line that a SARIF result points to. GitHub displays a result only if it
/// names a real path (not a symbolic link) inside the repository.
///
/// @param root the repository root, or the working directory if there is no repository
/// @param fallbackLocation the location for results that have no file in the repository
record SarifLocationResolver(Path root, FileLocation fallbackLocation) {
  private static final List<String> PROJECT_FILES =
      List.of("pyproject.toml", "asaman.toml", "requirements.txt", "setup.py", "README.md");

  /// A file URI relative to the repository root, and a 1-based line number.
  record FileLocation(String uri, int line) {}

  static SarifLocationResolver forWorkingDirectory(Path directory) {
    Path workingDirectory = PathCanonicalizer.of(directory);
    List<Path> ancestors =
        Stream.iterate(workingDirectory, Objects::nonNull, Path::getParent).toList();
    Path root =
        ancestors.stream()
            .filter(path -> Files.exists(path.resolve(".git")))
            .findFirst()
            .orElse(workingDirectory);
    Stream<Path> projectFileCandidates =
        ancestors.stream().flatMap(path -> PROJECT_FILES.stream().map(path::resolve));
    return new SarifLocationResolver(
        root,
        Stream.concat(projectFileCandidates, listFallbackFiles(root).stream())
            .flatMap(file -> locateInRepository(root, file, 1).stream())
            .findFirst()
            .orElse(new FileLocation(PROJECT_FILES.getFirst(), 1)));
  }

  /// Returns `location` relative to the repository root, or empty if the file is missing or outside
  /// the repository.
  Optional<FileLocation> resolve(LineLocation location) {
    return locateInRepository(root, Path.of(location.file()), Math.max(1, location.line()));
  }

  private static Optional<FileLocation> locateInRepository(Path root, Path file, int line) {
    return Optional.of(PathCanonicalizer.of(file))
        .filter(path -> path.startsWith(root) && Files.isRegularFile(path))
        .map(path -> root.toUri().relativize(path.toUri()).toASCIIString().replace(":", "%3A"))
        .map(uri -> new FileLocation(uri, line));
  }

  /// Lists the entries of `directory` that could serve as the default location of a SARIF result.
  /// Excludes `.git` and `.sarif` files, such as the report being written.
  private static List<Path> listFallbackFiles(Path directory) {
    return ExceptionTranslator.tryRead(() -> DirectoryLister.list(directory))
        .orElse(List.of())
        .stream()
        .filter(file -> !file.toString().matches(".*\\.(sarif|git)"))
        .toList();
  }
}
