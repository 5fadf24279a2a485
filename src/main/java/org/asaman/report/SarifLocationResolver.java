package org.asaman.report;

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

/// Chooses the file and line at which GitHub code scanning shows a SARIF result.
///
/// @param root the repository root, or the working directory if there is no repository
/// @param fallbackLocation the location for results that have no file in the repository. GitHub
///   rejects the whole report if a result names no file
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
    // GitHub displays a result only for a real path (not a symbolic link) inside the repository.
    return Optional.of(PathCanonicalizer.of(file))
        .filter(path -> path.startsWith(root) && Files.isRegularFile(path))
        .map(path -> root.toUri().relativize(path.toUri()).toASCIIString().replace(":", "%3A"))
        .map(uri -> new FileLocation(uri, line));
  }

  /// Lists the files in `directory` that a SARIF result can point to when the result has no file of
  /// its own.
  private static List<Path> listFallbackFiles(Path directory) {
    // Exclude the `.git` entry, and SARIF reports such as the one being written.
    return ExceptionTranslator.tryRead(() -> DirectoryLister.list(directory))
        .orElse(List.of())
        .stream()
        .filter(file -> !file.toString().matches(".*\\.(sarif|git)"))
        .toList();
  }
}
