package org.asaman.formats.applock;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.DirectSource;
import org.asaman.formats.toml.TomlTableReader;

/// An entry of a lock that comes from no index. The locks of all tools name its place with the same
/// few keys, in the entry or in a table of it.
record DirectUrlEntry(TomlTableReader entry, ProjectName name, Optional<Marker> marker) {
  RequirementLine line(LinePurpose purpose) {
    if (purpose == LinePurpose.BUILD && isFolder()) {
      return RequirementLineFactory.own(entry, marker);
    }
    Optional<Version> version = RequirementLineFactory.versionIfValid(entry);
    Optional<String> repository =
        first("git").or(() -> first("url").filter(_ -> texts("type").anyMatch("git"::equals)));
    Optional<RequirementTarget> source =
        purpose == LinePurpose.INSTALL
            ? Optional.empty()
            : repository.isEmpty()
                ? archive()
                : GitSource.of(
                        repository.get(),
                        first("resolved_reference", "commit-id", "revision"),
                        first("subdirectory"))
                    .map(commit ->
                        new RequirementTarget.Git(
                            name,
                            version,
                            marker,
                            commit.asked(first("reference", "requested-revision", "ref"))));
    return source
        .map(target -> RequirementLineFactory.line(entry, target, hashes()))
        .orElseGet(() ->
            RequirementLineFactory.line(
                entry, new RequirementTarget.Elsewhere(name, version, marker, whence()), List.of()));
  }

  private boolean isFolder() {
    return entry.has("directory")
        || texts("type").anyMatch("directory"::equals)
        || (entry.has("path") && !entry.has("git") && archive().isEmpty());
  }

  private Optional<RequirementTarget> archive() {
    return first("url", "path")
        .filter(_ -> first("subdirectory").isEmpty())
        .flatMap(place -> archive(place, Path.of(entry.file()), name, marker));
  }

  /// Empty unless the place is an sdist or a wheel.
  static Optional<RequirementTarget> archive(
      String place, Path lock, ProjectName name, Optional<Marker> marker) {
    String path = place.replaceFirst("[?#].*", "").replace("file:///${PROJECT_ROOT}", ".");
    if (!ArchiveExtensions.isSdist(path) && !ArchiveExtensions.isWheel(path)) {
      return Optional.empty();
    }
    return ExceptionTranslator.parse(() ->
        place.matches("https?://[^/]+/.*")
            ? new RequirementTarget.Url(
                Optional.of(name),
                new TreeSet<>(),
                URI.create(place.replaceFirst("#.*", "")),
                marker)
            : new RequirementTarget.ArchivePath(
                Optional.of(name),
                new TreeSet<>(),
                path.startsWith("file:")
                    ? Path.of(URI.create(path))
                    : lock.toAbsolutePath().resolveSibling(path).normalize(),
                marker));
  }

  private List<Hash> hashes() {
    return Stream.of(
            entry.tableIfAny("sdist").stream().toList(),
            entry.tables("wheels"),
            entry.tables("files"))
        .flatMap(List::stream)
        .flatMap(file -> file.parsedIfAny("hash", Hash::parse).stream())
        .toList();
  }

  private DirectSource whence() {
    return new DirectSource(
        texts(
                "git",
                "url",
                "path",
                "directory",
                "editable",
                "resolved_reference",
                "commit-id",
                "revision",
                "subdirectory")
            .collect(Collectors.joining(" ")));
  }

  private Optional<String> first(String... keys) {
    return texts(keys).findFirst();
  }

  private Stream<String> texts(String... keys) {
    List<TomlTableReader> tables =
        Stream.concat(
                Stream.of("source", "vcs", "archive", "directory")
                    .filter(entry::isTable)
                    .map(entry::table),
                Stream.of(entry))
            .toList();
    return Stream.of(keys)
        .flatMap(key ->
            tables.stream().filter(table -> table.isText(key)).map(table -> table.text(key)));
  }
}
