package org.asaman.build.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.PackageIndexOptions;

/// Stops `asaman sync` from taking build inputs from its own output folder. Nobody reviews that
/// folder, so a malicious file there could go unnoticed. Files that a requirement pins by hash are
/// still allowed.
public record OutputAsInputGuard(Path outputFolder, List<RequirementLine> lines) {

  /// Returns a copy of `options` that does not search the output folder for packages. Removes the
  /// extra indexes and `--find-links` locations that point into that folder. If a requirement pins
  /// one of their files by hash, that file stays available as its own `--find-links` entry.
  ///
  /// Throws if `--index-url` points into the output folder.
  PackageIndexOptions restrict(PackageIndexOptions options) {
    List<URI> outputLocations = new ArrayList<>(options.findLinks());
    options.index().ifPresent(index -> outputLocations.add(index.url()));
    options.extraIndexes().forEach(index -> outputLocations.add(index.url()));
    for (ConfiguredPackageIndex source : options.configuredIndexes()) {
      source.index().ifPresent(index -> outputLocations.add(index.url()));
    }
    outputLocations.removeIf(location -> !contains(location));
    if (outputLocations.isEmpty()) {
      return options;
    }
    throwUsageIf(
        options.index().filter(mainIndex -> contains(mainIndex.url())).isPresent(),
        "the package index must not be inside the output directory " + outputFolder,
        Hint.of("move the index to another directory"),
        Hint.of("or choose an output directory that does not contain the `--index-url` path"));
    return new PackageIndexOptions(
        options.index(),
        options.extraIndexes().stream().filter(extraIndex -> !contains(extraIndex.url())).toList(),
        options.trustedHosts(),
        options.noIndex(),
        Stream.concat(
                options.findLinks().stream().filter(link -> !contains(link)),
                outputLocations.stream()
                    .flatMap(location -> PackageIndexOptions.localFolder(location).stream())
                    .flatMap(folder -> ProjectDependencyFiles.glob(folder, "*").stream())
                    .filter(file -> findPinningRequirement(file).isPresent())
                    .map(Path::toUri))
            .distinct()
            .toList(),
        options.configuredIndexes().stream()
            .filter(source -> source.index().filter(index -> contains(index.url())).isEmpty())
            .toList());
  }

  /// Returns the requirement that pins the hash of `file`, if any.
  public Optional<RequirementLine> findPinningRequirement(Path file) {
    DistributionFile distribution = DistributionFile.of(file.toUri());
    return lines.stream()
        .filter(line ->
            line.project().flatMap(distribution::version).filter(line.target()::allows).isPresent()
                || line.target().fileName().equals(Optional.of(distribution.filename())))
        .filter(line ->
            FileHasher.matchesAny(file, line.hashes())
                || FileHasher.matchesAny(file, line.wheelHashes()))
        .findFirst();
  }

  /// Returns true if the requirement's path, URL or index is inside the output folder.
  public boolean isSourceOf(RequirementLine line) {
    return switch (line.target()) {
      case RequirementTarget.ArchivePath archive -> contains(archive.path());
      case RequirementTarget.Url url -> contains(url.uri());
      case RequirementTarget.Named _ ->
          line.index()
              .flatMap(LockedPackageIndex::address)
              .filter(
                  indexUrl -> contains(indexUrl, Path.of(line.origin().file()).resolveSibling("")))
              .isPresent();
      case RequirementTarget.Git _, RequirementTarget.Unbuildable _ -> false;
    };
  }

  /// Returns true if the location is inside the output folder.
  ///
  /// @param location a URL, or a path relative to `base`
  private boolean contains(String location, Path base) {
    // A malformed location cannot refer to the output folder.
    return ExceptionTranslator.tryParse(() ->
            (location.contains("://") || location.startsWith("file:"))
                ? contains(PackageIndexOptions.parseLocation(location))
                : contains(base.resolve(location)))
        .orElse(false);
  }

  public boolean contains(URI location) {
    return PackageIndexOptions.localPath(location).filter(this::contains).isPresent();
  }

  /// Returns true if `path` is inside the output folder. A symlink that points into the folder
  /// counts as inside. So does a symlink in the folder that points elsewhere.
  public boolean contains(Path path) {
    return Stream.iterate(path.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent)
        .anyMatch(ancestor ->
            PathCanonicalizer.of(ancestor).startsWith(PathCanonicalizer.of(outputFolder)));
  }
}
