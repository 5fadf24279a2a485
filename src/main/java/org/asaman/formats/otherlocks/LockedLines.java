package org.asaman.formats.otherlocks;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveName;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Origin;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;

/// What a lock file pins, as lines of a requirements file.
final class LockedLines {
  static final long LIMIT = 64L << 20;

  static final String LOCK_AN_SDIST =
      "asaman builds only from source: lock a release that has a source distribution";

  private LockedLines() {}

  /// The lines of all packages; what is wrong with one is added to `problems`.
  static RequirementsFile file(
      Path path,
      List<Table> packages,
      Function<Table, Optional<RequirementLine>> reader,
      List<Problem> problems) {
    List<RequirementLine> lines = new ArrayList<>();
    for (Table table : packages) {
      try {
        reader.apply(table).ifPresent(lines::add);
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    return new RequirementsFile(path, List.of(path), lines, List.of(), List.of());
  }

  /// The version that a package is locked at, of which the sdist has one of the hashes.
  static RequirementLine pinned(
      Table table, ProjectName name, List<Hash> hashes, Optional<Marker> marker) {
    SpecifierSet pin = SpecifierSet.pinnedTo(table.parsed("version", Version::parse));
    Requirement requirement = new Requirement(name, new TreeSet<>(), pin, marker, Optional.empty());
    return line(table, new Target.Named(requirement), hashes);
  }

  /// The same for what is installed, by the files that an installer chooses from.
  static RequirementLine installed(
      Table table,
      ProjectName name,
      List<Table> files,
      Function<Table, List<Hash>> hashes,
      Optional<Marker> marker) {
    List<LockedFile> names = new ArrayList<>();
    for (Table file : files) {
      for (String fileName : fileNames(file)) {
        hashes.apply(file).forEach(hash -> names.add(new LockedFile(fileName, hash)));
      }
    }
    RequirementLine line =
        pinned(table, name, names.stream().map(LockedFile::hash).distinct().toList(), marker);
    return new RequirementLine(
        line.origin(), line.target(), line.hashes(), Map.of(), names, Optional.empty());
  }

  /// Some installers go by the stated name and others by the address, so both count.
  private static List<String> fileNames(Table file) {
    List<String> all =
        Stream.of("name", "file", "filename", "url", "path")
            .flatMap(key -> file.textIfAny(key).stream())
            .map(LockedLines::fileName)
            .distinct()
            .toList();
    return all.isEmpty()
        ? List.of("")
        : all.stream()
            .filter(name -> name.equals(all.getFirst()) || ArchiveName.isWheel(name))
            .toList();
  }

  private static String fileName(String place) {
    String last = place.replaceFirst("[?#].*", "").replaceFirst(".*/", "");
    return URLDecoder.decode(
        last.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /// A package that comes from no index, by its name alone.
  static RequirementLine elsewhere(Table table, ProjectName name, Optional<Marker> marker) {
    URI nowhere = URI.create("file:///" + name.value());
    return line(
        table, new Target.Url(Optional.of(name), new TreeSet<>(), nowhere, marker), List.of());
  }

  static RequirementLine line(Table table, Target target, List<Hash> hashes) {
    return new RequirementLine(new Origin(table.file(), table.line()), target, hashes, Map.of());
  }

  static boolean holds(
      Table table, Marker marker, Map<String, String> markers, Map<String, Set<String>> sets) {
    try {
      return marker.evaluate(markers, sets);
    } catch (IllegalArgumentException e) {
      throw table.refuse("marker", "'marker': " + e.getMessage(), "");
    }
  }
}
