package org.asaman.sync.verifiedfile;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// A package entry of a verified file, with the fields that both output formats have.
public record PackageEntry(Release release, Optional<Marker> marker, Set<Hash> hashes) {

  static List<PackageEntry> of(VerifiedFile file) {
    return file.lines().stream()
        .map(line -> new PackageEntry(line.release(), line.marker(), line.hashes()))
        .toList();
  }

  /// Converts a line of a requirements file. Throws if it has no package name or no `==` pin.
  static PackageEntry of(RequirementLine line) {
    Optional<Version> version = line.target().pinnedVersion();
    Release release =
        new Release(
            line.target()
                .name()
                .orElseThrow(() -> line.origin().error("the requirement has no package name")),
            version.orElseThrow(
                () -> line.origin().error("the requirement is not pinned with `==`")));
    return new PackageEntry(release, line.target().marker(), Set.copyOf(line.hashes()));
  }

  /// Converts a `[[packages]]` table of a `pylock.toml`. Throws if a field is missing or invalid.
  static PackageEntry of(TomlTableReader table) {
    Set<Hash> hashes = new TreeSet<>();
    table.tables("wheels").stream().map(TomlTableReader::hashes).forEach(hashes::addAll);
    return new PackageEntry(
        new Release(
            table.parseRequired("name", ProjectName::of),
            table.parseRequired("version", Version::parse)),
        table.parseOptional("marker", Marker::parse),
        hashes);
  }
}
