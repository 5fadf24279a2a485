package org.asaman.formats.applock;

import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Converts the entries of TOML lock files to requirements.
final class TomlLockEntryParser {
  private TomlLockEntryParser() {}

  /// Converts lock entries to requirements. A malformed entry becomes a
  /// [RequirementTarget.Invalid], and the other entries are still converted.
  static List<RequirementLine> convertEntries(
      List<TomlTableReader> entries,
      Function<TomlTableReader, Optional<RequirementLine>> converter) {
    List<RequirementLine> requirements = new ArrayList<>();
    for (TomlTableReader entry : entries) {
      try {
        converter.apply(entry).ifPresent(requirements::add);
      } catch (AsamanException e) {
        requirements.add(invalid(entry, e));
      }
    }
    return requirements;
  }

  /// Like [#convertEntries], but converts exactly the entries that pass `filter`.
  static List<RequirementLine> convertMatching(
      List<TomlTableReader> entries,
      Predicate<TomlTableReader> filter,
      Function<TomlTableReader, RequirementLine> converter) {
    return convertEntries(entries, entry -> Optional.of(entry).filter(filter).map(converter));
  }

  static RequirementLine invalid(TomlTableReader entry, AsamanException error) {
    return create(
        entry,
        new RequirementTarget.Invalid(nameIfValid(entry), versionIfValid(entry), error.problem()),
        List.of());
  }

  static Optional<ProjectName> nameIfValid(TomlTableReader entry) {
    return entry.isString("name") ? ProjectName.tryParse(entry.string("name")) : Optional.empty();
  }

  static Optional<Version> versionIfValid(TomlTableReader entry) {
    return entry.isString("version") ? Version.tryParse(entry.string("version")) : Optional.empty();
  }

  static Map<ProjectName, List<TomlTableReader>> groupByName(List<TomlTableReader> entries) {
    Map<ProjectName, List<TomlTableReader>> entriesByName = new LinkedHashMap<>();
    for (TomlTableReader entry : entries) {
      nameIfValid(entry)
          .ifPresent(
              name -> entriesByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(entry));
    }
    return entriesByName;
  }

  /// Applies `namesOf` to each lock file entry, and returns the distinct names. Skips malformed
  /// entries, which are reported later if their packages are selected.
  static List<String> collectNames(
      List<TomlTableReader> entries, Function<TomlTableReader, List<String>> namesOf) {
    return entries.stream()
        .flatMap(entry -> ExceptionTranslator.tryGet(() -> namesOf.apply(entry)).stream())
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /// Converts a lock entry to a requirement. If the entry is malformed but its marker excludes this
  /// platform, returns empty instead of throwing.
  static Optional<RequirementLine> convertWithMarker(
      TomlTableReader entry,
      Optional<Marker> marker,
      Supplier<Map<String, String>> markers,
      Supplier<RequirementLine> converter) {
    try {
      return Optional.of(converter.get());
    } catch (AsamanException e) {
      if (appliesTo(entry, marker, markers)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Returns true if a path dependency is part of the user's project. The path must be `.`, or a
  /// subfolder such as `libs/app` that is installed in editable mode.
  static boolean isWorkspaceProjectPath(String path, boolean editable) {
    List<String> segments =
        Stream.of(path.split("[/\\\\]"))
            .filter(part -> !part.isEmpty() && !part.equals("."))
            .toList();
    boolean isInside = !path.matches("(?s)[/\\\\~].*|.*[:$].*") && !segments.contains("..");
    return isInside
        && (segments.isEmpty()
            || (editable
                && !ArchiveFileExtensions.isWheel(path)
                && !ArchiveFileExtensions.isSdist(path)));
  }

  static RequirementLine workspaceProject(TomlTableReader entry, Optional<Marker> marker) {
    TomlTableReader source =
        Stream.of("source", "directory")
            .filter(entry::isTable)
            .findFirst()
            .map(entry::table)
            .orElse(entry);
    boolean editable =
        source.isString("editable") || source.isTrue("editable") || entry.isTrue("develop");
    Optional<LocalProjectFolder> folder =
        Stream.of("editable", "directory", "path", "url")
            .filter(source::isString)
            .findFirst()
            .flatMap(key ->
                LocalProjectFolder.resolve(source.string(key), editable, Path.of(entry.file())));
    return create(
        entry,
        new RequirementTarget.WorkspaceProject(nameIfValid(entry), marker, folder),
        List.of());
  }

  static List<Hash> readHash(TomlTableReader file) {
    return List.of(file.parseRequired("hash", Hash::parse));
  }

  /// Reads a file's upload time, which is a string in `uv.lock` and a TOML date-time in PEP 751.
  /// The time is only advisory, so an invalid value is ignored.
  private static Optional<Instant> readUploadTime(TomlTableReader file) {
    String key = file.has("upload_time") ? "upload_time" : "upload-time";
    try {
      return file.isString(key)
          ? Optional.of(Instant.parse(file.string(key)))
          : file.optionalInstant(key);
    } catch (DateTimeParseException | AsamanException _) {
      return Optional.empty();
    }
  }

  /// Converts a lock file entry to a `name==version` requirement with hashes. If the package will
  /// be built from an sdist, only the sdist's hashes are allowed.
  static RequirementLine indexRelease(
      TomlTableReader entry,
      Optional<LockedPackageIndex> index,
      List<TomlTableReader> files,
      Function<TomlTableReader, List<Hash>> hashesOf,
      Optional<Marker> marker,
      LockFileReadMode readMode) {
    List<LockedFile> lockedFiles = new ArrayList<>();
    for (TomlTableReader file : files) {
      for (String fileName : fileNames(file)) {
        hashesOf
            .apply(file)
            .forEach(hash -> lockedFiles.add(new LockedFile(fileName, hash, readUploadTime(file))));
      }
    }
    List<LockedFile> sdists =
        lockedFiles.stream().filter(file -> ArchiveFileExtensions.isSdist(file.name())).toList();
    Requirement requirement =
        new Requirement(
            entry.parseRequired("name", ProjectName::of),
            new TreeSet<>(),
            VersionSpecifierSet.pinnedTo(entry.parseRequired("version", Version::parse)),
            marker,
            Optional.empty());
    List<LockedFile> allowedFiles =
        readMode == LockFileReadMode.INSTALL || sdists.isEmpty() ? lockedFiles : sdists;
    return new RequirementLine(
        new LineLocation(entry.file(), entry.line()),
        new RequirementTarget.Named(requirement),
        allowedFiles.stream().map(LockedFile::hash).distinct().toList(),
        Map.of(),
        lockedFiles,
        index);
  }

  /// Returns the file names that a lock file entry gives for one wheel or sdist. There can be
  /// several, because the entry's `name` and `url` may disagree. Some installers use `name`, and
  /// others use `url`.
  private static List<String> fileNames(TomlTableReader file) {
    List<String> names =
        Stream.of("name", "file", "filename", "url", "path")
            .flatMap(key -> file.optionalString(key).stream())
            .map(TomlLockEntryParser::fileName)
            .distinct()
            .toList();
    return names.isEmpty()
        ? List.of("")
        : names.stream()
            .filter(name -> name.equals(names.getFirst()) || ArchiveFileExtensions.isWheel(name))
            .toList();
  }

  private static String fileName(String location) {
    String path = location.replaceFirst("[?#].*", "");
    return UrlOrPathRequirement.percentDecode(ArchiveMemberPaths.fileName(path));
  }

  static RequirementLine create(
      TomlTableReader table, RequirementTarget target, List<Hash> hashes) {
    return new RequirementLine(
        new LineLocation(table.file(), table.line()), target, hashes, Map.of());
  }

  /// Returns true if an entry has no marker, or its marker is true for the target platform.
  static boolean appliesTo(
      TomlTableReader entry, Optional<Marker> marker, Supplier<Map<String, String>> markers) {
    return marker.isEmpty() || evaluateMarker(entry, marker.get(), markers.get(), Map.of());
  }

  static boolean evaluateMarker(
      TomlTableReader table,
      Marker marker,
      Map<String, String> markers,
      Map<String, Set<String>> extrasAndGroups) {
    return ExceptionTranslator.parse(
        () -> marker.evaluate(markers, extrasAndGroups),
        reason -> table.error("marker", "'marker': " + reason));
  }

  /// Returns the marker with every comparison of `variable` replaced by true.
  static Marker ignoreVariable(String variable, Marker marker) {
    return marker
        .replace(comparison ->
            Optional.of(comparison.variable().equals(variable) ? Marker.of(true) : comparison))
        .orElseThrow();
  }
}
