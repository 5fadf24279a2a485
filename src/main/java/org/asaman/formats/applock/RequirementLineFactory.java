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
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.DirectReference;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// What a lock file pins, as lines of a requirements file.
final class RequirementLineFactory {
  private static final Marker ALWAYS = Marker.parse("'' in os_name");

  private RequirementLineFactory() {}

  /// The lines of these entries. A fault in one entry affects no other.
  static List<RequirementLine> each(
      List<TomlTableReader> entries, Function<TomlTableReader, Optional<RequirementLine>> reader) {
    List<RequirementLine> lines = new ArrayList<>();
    for (TomlTableReader entry : entries) {
      try {
        reader.apply(entry).ifPresent(lines::add);
      } catch (AsamanException e) {
        lines.add(odd(entry, e));
      }
    }
    return lines;
  }

  static RequirementLine odd(TomlTableReader entry, AsamanException fault) {
    return line(
        entry,
        new RequirementTarget.Odd(nameIfValid(entry), versionIfValid(entry), fault.problem()),
        List.of());
  }

  static Optional<ProjectName> nameIfValid(TomlTableReader entry) {
    return entry.isText("name") ? ProjectName.tryParse(entry.text("name")) : Optional.empty();
  }

  static Optional<Version> versionIfValid(TomlTableReader entry) {
    return entry.isText("version") ? Version.tryParse(entry.text("version")) : Optional.empty();
  }

  static Map<ProjectName, List<TomlTableReader>> byName(List<TomlTableReader> entries) {
    Map<ProjectName, List<TomlTableReader>> named = new LinkedHashMap<>();
    for (TomlTableReader entry : entries) {
      nameIfValid(entry)
          .ifPresent(name -> named.computeIfAbsent(name, _ -> new ArrayList<>()).add(entry));
    }
    return named;
  }

  /// The names that the entries have. A faulty entry is reported when it is selected.
  static List<String> names(List<TomlTableReader> entries, Function<TomlTableReader, List<String>> reader) {
    return entries.stream()
        .flatMap(entry -> {
          try {
            return reader.apply(entry).stream();
          } catch (AsamanException _) {
            return Stream.<String>empty();
          }
        })
        .distinct()
        .toList();
  }

  /// Reads a line that keeps its marker. A fault counts only where the marker holds.
  static Optional<RequirementLine> under(
      TomlTableReader entry,
      Optional<Marker> marker,
      Supplier<Map<String, String>> markers,
      Supplier<RequirementLine> reader) {
    try {
      return Optional.of(reader.get());
    } catch (AsamanException e) {
      if (marker.isEmpty() || holds(entry, marker.get(), markers.get(), Map.of())) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /// Whether a path means the lock's own folder, or an editable project below it.
  static boolean isOwnFolder(String path, boolean editable) {
    List<String> parts =
        Stream.of(path.split("[/\\\\]"))
            .filter(part -> !part.isEmpty() && !part.equals("."))
            .toList();
    boolean inside = !path.matches("(?s)[/\\\\~].*|.*[:$].*") && !parts.contains("..");
    return inside
        && (parts.isEmpty()
            || (editable && !ArchiveExtensions.isWheel(path) && !ArchiveExtensions.isSdist(path)));
  }

  static RequirementLine own(TomlTableReader entry, Optional<Marker> marker) {
    TomlTableReader source =
        Stream.of("source", "directory")
            .filter(entry::isTable)
            .findFirst()
            .map(entry::table)
            .orElse(entry);
    boolean editable =
        source.isText("editable") || source.isTrue("editable") || entry.isTrue("develop");
    Optional<LocalFolder> folder =
        Stream.of("editable", "directory", "path", "url")
            .filter(source::isText)
            .findFirst()
            .flatMap(key -> LocalFolder.of(source.text(key), editable, Path.of(entry.file())));
    return line(entry, new RequirementTarget.OwnProject(nameIfValid(entry), marker, folder), List.of());
  }

  /// A release from an index whose `files` each have a `hash`, as Poetry and PDM list them.
  static RequirementLine release(
      TomlTableReader entry, List<TomlTableReader> files, Optional<Marker> marker, LinePurpose purpose) {
    ProjectName name = entry.parsed("name", ProjectName::of);
    return withFiles(entry, name, files, RequirementLineFactory::hash, marker, purpose);
  }

  private static List<Hash> hash(TomlTableReader file) {
    return List.of(file.parsed("hash", Hash::parse));
  }

  static RequirementLine from(Optional<LockedIndex> index, RequirementLine line) {
    return new RequirementLine(
        line.origin(), line.target(), line.hashes(), Map.of(), line.files(), index);
  }

  /// uv writes a string and PEP 751 a TOML date. The time is only a hint, so a bad one is ignored.
  private static Optional<Instant> uploaded(TomlTableReader file) {
    String key = file.has("upload_time") ? "upload_time" : "upload-time";
    try {
      return file.isText(key) ? Optional.of(Instant.parse(file.text(key))) : file.instantIfAny(key);
    } catch (DateTimeParseException | AsamanException _) {
      return Optional.empty();
    }
  }

  /// The version that a package is locked at, of which the sdist has one of the hashes.
  static RequirementLine pinned(
      TomlTableReader table, ProjectName name, List<Hash> hashes, Optional<Marker> marker) {
    SpecifierSet pin = SpecifierSet.pinnedTo(table.parsed("version", Version::parse));
    Requirement requirement = new Requirement(name, new TreeSet<>(), pin, marker, Optional.empty());
    return line(table, new RequirementTarget.Named(requirement), hashes);
  }

  /// The same with the names and upload times of these files. A line to build has the hashes of its
  /// sdists, if it has any.
  static RequirementLine withFiles(
      TomlTableReader table,
      ProjectName name,
      List<TomlTableReader> files,
      Function<TomlTableReader, List<Hash>> hashes,
      Optional<Marker> marker,
      LinePurpose purpose) {
    List<LockedFile> names = new ArrayList<>();
    for (TomlTableReader file : files) {
      for (String fileName : fileNames(file)) {
        hashes
            .apply(file)
            .forEach(hash -> names.add(new LockedFile(fileName, hash, uploaded(file))));
      }
    }
    List<LockedFile> sdists =
        names.stream().filter(file -> ArchiveExtensions.isSdist(file.name())).toList();
    RequirementLine line =
        pinned(
            table,
            name,
            (purpose == LinePurpose.INSTALL || sdists.isEmpty() ? names : sdists)
                .stream().map(LockedFile::hash).distinct().toList(),
            marker);
    return new RequirementLine(
        line.origin(), line.target(), line.hashes(), Map.of(), names, Optional.empty());
  }

  /// Some installers go by the stated name and others by the address, so both count.
  private static List<String> fileNames(TomlTableReader file) {
    List<String> all =
        Stream.of("name", "file", "filename", "url", "path")
            .flatMap(key -> file.textIfAny(key).stream())
            .map(RequirementLineFactory::fileName)
            .distinct()
            .toList();
    return all.isEmpty()
        ? List.of("")
        : all.stream()
            .filter(name -> name.equals(all.getFirst()) || ArchiveExtensions.isWheel(name))
            .toList();
  }

  private static String fileName(String place) {
    String path = place.replaceFirst("[?#].*", "");
    return DirectReference.decoded(path.substring(path.lastIndexOf('/') + 1));
  }

  static RequirementLine line(TomlTableReader table, RequirementTarget target, List<Hash> hashes) {
    return new RequirementLine(new LineLocation(table.file(), table.line()), target, hashes, Map.of());
  }

  static boolean holds(
      TomlTableReader table, Marker marker, Map<String, String> markers, Map<String, Set<String>> sets) {
    return ExceptionTranslator.parse(
        () -> marker.evaluate(markers, sets),
        reason -> table.refuse("marker", "'marker': " + reason, ""));
  }

  /// The marker with every condition on this variable taken as true.
  static Marker assuming(String variable, Marker marker) {
    return switch (marker) {
      case Marker.Comparison one ->
          List.of(one.left(), one.right()).contains(Marker.Operand.variable(variable))
              ? ALWAYS
              : one;
      case Marker.Sequence several ->
          new Marker.Sequence(
              several.parts().stream().map(part -> assuming(variable, part)).toList(),
              several.words());
    };
  }
}
