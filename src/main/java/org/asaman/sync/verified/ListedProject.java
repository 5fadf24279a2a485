package org.asaman.sync.verified;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;

/// One entry of a generated file, as far as every format has it.
public record ListedProject(Release release, Optional<Marker> marker, Set<Hash> hashes) {

  static List<ListedProject> of(VerifiedFile file) {
    return file.lines().stream()
        .map(line -> new ListedProject(line.release(), line.marker(), line.hashes()))
        .toList();
  }

  /// @throws org.asaman.formats.problem.AsamanException if it is a line that was not generated
  static ListedProject of(RequirementLine line) {
    Optional<Version> version =
        line.target() instanceof Target.Named named
            ? named.requirement().specifier().pin()
            : Optional.empty();
    Release release =
        new Release(
            line.target().name().orElseThrow(() -> line.origin().refuse("names no project", "")),
            version.orElseThrow(() -> line.origin().refuse("is not pinned with ==", "")));
    return new ListedProject(release, line.target().marker(), Set.copyOf(line.hashes()));
  }

  /// One of the packages of a `pylock.toml`.
  ///
  /// @throws org.asaman.formats.problem.AsamanException as above
  static ListedProject of(Table table) {
    Set<Hash> hashes = new TreeSet<>();
    table.tables("wheels").stream().map(Table::hashes).forEach(hashes::addAll);
    return new ListedProject(
        new Release(table.parsed("name", ProjectName::of), table.parsed("version", Version::parse)),
        table.parsedIfAny("marker", Marker::parse),
        hashes);
  }
}
