package org.asaman.formats.applock;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.GitSource;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.ProjectSubdirectory;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// A locked package that comes from git, a URL or a path instead of an index. This class handles
/// all TOML lock formats, because they use nearly the same keys.
record DirectUrlLockEntry(TomlTableReader entry, ProjectName name, Optional<Marker> marker) {
  RequirementLine toRequirement(LockFileReadMode readMode) {
    if (readMode == LockFileReadMode.BUILD && isFolder()) {
      return TomlLockEntryParser.workspaceProject(entry, marker);
    }
    Optional<RequirementTarget> buildableTarget =
        readMode == LockFileReadMode.BUILD ? parseGitOrArchive() : Optional.empty();
    return buildableTarget.isPresent()
        ? TomlLockEntryParser.create(entry, buildableTarget.get(), hashes())
        : TomlLockEntryParser.create(
            entry,
            new RequirementTarget.NonIndexDependency(name, version(), marker, directSource()),
            List.of());
  }

  private Optional<Version> version() {
    return TomlLockEntryParser.versionIfValid(entry);
  }

  private Optional<RequirementTarget> parseGitOrArchive() {
    Optional<String> gitUrl =
        findFirstString("git")
            .or(() ->
                findFirstString("url").filter(_ -> findStrings("type").anyMatch("git"::equals)));
    if (gitUrl.isEmpty()) {
      return parseArchive();
    }
    return GitSource.parse(
            gitUrl.get(),
            findFirstString("resolved_reference", "commit-id", "revision"),
            findFirstString("subdirectory"))
        .map(source ->
            source.withRevision(findFirstString("reference", "requested-revision", "ref")))
        .map(source -> new RequirementTarget.Git(name, version(), marker, source));
  }

  private boolean isFolder() {
    return entry.has("directory")
        || findStrings("type").anyMatch("directory"::equals)
        || (entry.has("path") && !entry.has("git") && parseArchive().isEmpty());
  }

  private Optional<RequirementTarget> parseArchive() {
    Optional<String> subdirectory = findFirstString("subdirectory");
    Path lock = Path.of(entry.file());
    return findFirstString("url", "path")
        .flatMap(location -> parseArchive(location, subdirectory, lock, name, version(), marker));
  }

  /// Parses the URL or path of a source archive or wheel. Returns empty for any other location, or
  /// if the subdirectory leads outside the archive.
  static Optional<RequirementTarget> parseArchive(
      String location,
      Optional<String> subdirectoryField,
      Path lock,
      ProjectName name,
      Optional<Version> version,
      Optional<Marker> marker) {
    Optional<String> subdirectory =
        ProjectSubdirectory.parse(location.replaceFirst("^[^#]*", ""), subdirectoryField);
    String path = location.replaceFirst("[?#].*", "").replace("file:///${PROJECT_ROOT}", ".");
    if (subdirectory.isEmpty()
        || !(ArchiveFileExtensions.isSdist(path) || ArchiveFileExtensions.isWheel(path))) {
      return Optional.empty();
    }
    return ExceptionTranslator.tryParse(() -> {
      if (location.matches("https?://[^/]+/.*")) {
        URI url = URI.create(location.replaceFirst("#.*", ""));
        return new RequirementTarget.Url(
            Optional.of(name), version, new TreeSet<>(), url, subdirectory.get(), marker);
      }
      Path file =
          path.startsWith("file:")
              ? Path.of(URI.create(path))
              : lock.toAbsolutePath().resolveSibling(path).normalize();
      return new RequirementTarget.ArchivePath(
          Optional.of(name), version, new TreeSet<>(), file, subdirectory.get(), marker);
    });
  }

  private List<Hash> hashes() {
    return Stream.of(
            entry.optionalTable("sdist").stream().toList(),
            entry.tables("wheels"),
            entry.tables("files"))
        .flatMap(List::stream)
        .flatMap(file -> file.parseOptional("hash", Hash::parse).stream())
        .toList();
  }

  private DependencyUrlOrPath directSource() {
    return new DependencyUrlOrPath(
        findStrings(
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

  private Optional<String> findFirstString(String... keys) {
    return findStrings(keys).findFirst();
  }

  private Stream<String> findStrings(String... keys) {
    List<TomlTableReader> tables =
        Stream.concat(
                Stream.of("source", "vcs", "archive", "directory")
                    .filter(entry::isTable)
                    .map(entry::table),
                Stream.of(entry))
            .toList();
    return Stream.of(keys)
        .flatMap(key ->
            tables.stream().filter(table -> table.isString(key)).map(table -> table.string(key)));
  }
}
