package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Keeps the output folder of a synced project from supplying inputs. Nobody reviews that folder,
/// so a file there counts only if a line pins it by its hash.
public record OutputFolderGuard(Path output, List<RequirementLine> lines) {

  /// Replaces each place inside the folder with its pinned files.
  IndexOptions limit(IndexOptions index) {
    List<URI> inside =
        Stream.concat(
                index.findLinks().stream(),
                Stream.of(
                        index.index().stream(),
                        index.extraIndexes().stream(),
                        index.configuredIndexes().stream().flatMap(source -> source.index().stream()))
                    .flatMap(all -> all)
                    .map(IndexUrl::url))
            .filter(this::holds)
            .toList();
    if (inside.isEmpty()) {
      return index;
    }
    refuseIf(
        index.index().filter(main -> holds(main.url())).isPresent(),
        "the index lies in " + output + ", which must supply no input",
        "move it to another folder");
    return new IndexOptions(
        index.index(),
        index.extraIndexes().stream().filter(extra -> !holds(extra.url())).toList(),
        index.trustedHosts(),
        index.noIndex(),
        Stream.concat(
                index.findLinks().stream().filter(link -> !holds(link)),
                inside.stream()
                    .flatMap(place -> IndexOptions.localFolder(place).stream())
                    .flatMap(folder -> ProjectFiles.glob(folder, "*").stream())
                    .filter(file -> pinning(file).isPresent())
                    .map(Path::toUri))
            .distinct()
            .toList(),
        index.configuredIndexes().stream()
            .filter(source -> source.index().filter(one -> holds(one.url())).isEmpty())
            .toList());
  }

  /// The line that has the hash of a file.
  public Optional<RequirementLine> pinning(Path file) {
    DistributionFile named = DistributionFile.of(file.toUri());
    return lines.stream()
        .filter(line ->
            line.project().flatMap(named::version).filter(line.target()::allows).isPresent()
                || line.target().fileName().equals(Optional.of(named.filename())))
        .filter(
            line -> FileHasher.matchesAny(file, line.hashes()) || FileHasher.matchesAny(file, line.wheelHashes()))
        .findFirst();
  }

  /// Whether a line names a place in the folder as its source.
  public boolean supplies(RequirementLine line) {
    return switch (line.target()) {
      case RequirementTarget.ArchivePath archive -> holds(archive.path());
      case RequirementTarget.Url url -> holds(url.uri());
      case RequirementTarget.Named _ ->
          line.index()
              .flatMap(LockedIndex::address)
              .filter(address -> holds(address, Path.of(line.origin().file()).resolveSibling("")))
              .isPresent();
      case RequirementTarget.Git _, RequirementTarget.NoArchive _ -> false;
    };
  }

  /// Whether an address, or a path that begins at `base`, lies in the folder.
  public boolean holds(String place, Path base) {
    // It leads nowhere.
    return ExceptionTranslator.parse(() ->
            (place.contains("://") || place.startsWith("file:"))
                ? holds(IndexOptions.parseLocation(place))
                : holds(base.resolve(place)))
        .orElse(false);
  }

  public boolean holds(URI place) {
    return IndexOptions.localPath(place).filter(this::holds).isPresent();
  }

  /// A link in the folder may lead out of it, and one outside may lead in.
  public boolean holds(Path path) {
    return Stream.iterate(path.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent)
        .anyMatch(one -> RealPath.of(one).startsWith(RealPath.of(output)));
  }
}
