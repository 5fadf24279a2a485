package org.asaman.formats.otherlocks;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveName;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.toml.Table;

/// Reads `poetry.lock`: what the group `main` and those that are selected need; of a lock that
/// names no groups everything.
///
/// @param filesOfAll where format 1.1 has the files, by the names of the packages
record PoetryLock(
    Table filesOfAll,
    Set<String> extras,
    Supplier<Map<String, String>> markers,
    Selection selection) {
  private static final String MAIN = "main";
  private static final Set<String> NOT_FROM_AN_INDEX = Set.of("git", "url", "file", "directory");

  static RequirementsFile read(
      Path file,
      Table root,
      Supplier<Map<String, String>> markers,
      Selection selection,
      List<Problem> problems) {

    Table metadata = root.table("metadata");
    String version = metadata.text("lock-version");
    if (!version.matches("(1\\.1|2\\.[0-9]+)")) {
      throw metadata.refuse(
          "lock-version", "poetry.lock of format " + version + " is not known", "1.1 and 2.x are");
    }
    List<Table> packages = root.tables("package");
    selection.require(
        root,
        packages.stream().flatMap(table -> table.texts("groups").stream()).toList(),
        root.tableOrEmpty("extras").keys());
    PoetryLock lock =
        new PoetryLock(
            metadata.tableOrEmpty("files"),
            selection.extrasOf(root.tableOrEmpty("extras").keys()),
            markers,
            selection);
    return LockedLines.file(file, packages, lock::line, problems);
  }

  /// Whether a package is needed for one of the groups or extras that are selected.
  private boolean isSelected(Table table) {
    List<String> groups = table.has("groups") ? table.texts("groups") : List.of(MAIN);
    return groups.stream()
        .filter(group ->
            group.equals(MAIN) || selection.allGroups() || selection.groups().contains(group))
        .anyMatch(group -> {
          Optional<Marker> marker = marker(table, group);
          if (selection.isOpen() && marker.isPresent()) {
            return new PossibleChoices(table, markers.get(), Map.of("extra", extras), List.of())
                .satisfy(marker.get());
          }
          if (selection.allExtras()) {
            return true;
          }
          if (!table.isTrue("optional") || !group.equals(MAIN)) {
            return selection.isDefault() || marker.isEmpty() || holds(table, marker.get(), "");
          }
          if (marker.isPresent()) {
            return Stream.concat(Stream.of(""), selection.extras().stream())
                .anyMatch(extra -> holds(table, marker.get(), extra));
          }
          if (!table.has("groups") && !selection.extras().isEmpty()) {
            throw table.refuse(
                "name",
                "the lock does not say which extra needs " + table.text("name"),
                "run poetry lock with Poetry 2.1 or newer");
          }
          return table.has("groups"); // since 2.1 only markers keep Poetry from installing it
        });
  }

  private boolean holds(Table table, Marker marker, String extra) {
    Map<String, String> all = new HashMap<>(markers.get());
    all.put("extra", extra);
    return LockedLines.holds(table, marker, all, Map.of());
  }

  /// One marker for all groups, or one for each.
  private static Optional<Marker> marker(Table table, String group) {
    return table.isTable("markers")
        ? table.table("markers").parsedIfAny(group, Marker::parse)
        : table.parsedIfAny("markers", Marker::parse);
  }

  private Optional<RequirementLine> line(Table table) {
    if (!isSelected(table)) {
      return Optional.empty();
    }
    ProjectName name = table.parsed("name", ProjectName::of);
    String source = table.tableOrEmpty("source").textIfAny("type").orElse("");
    if (NOT_FROM_AN_INDEX.contains(source) && selection.installed()) {
      return Optional.of(LockedLines.elsewhere(table, name, Optional.empty()));
    }
    if (NOT_FROM_AN_INDEX.contains(source)) {
      throw table.refuse(
          "source",
          name + " is locked from a " + source + " instead of an index",
          LockedLines.LOCK_AN_SDIST);
    }
    List<Table> files =
        table.has("files") ? table.tables("files") : filesOfAll.tables(table.text("name"));
    List<Hash> hashes =
        files.stream()
            .filter(file -> selection.installed() || ArchiveName.isSdist(file.text("file")))
            .map(file -> file.parsed("hash", Hash::parse))
            .toList();
    if (hashes.isEmpty()) {
      throw table.refuse("name", name + " is locked without an sdist", LockedLines.LOCK_AN_SDIST);
    }
    Optional<Marker> marker = selection.isDefault() ? marker(table, MAIN) : Optional.empty();
    return Optional.of(
        selection.installed()
            ? LockedLines.installed(
                table, name, files, file -> List.of(file.parsed("hash", Hash::parse)), marker)
            : LockedLines.pinned(table, name, hashes, marker));
  }

  /// The groups that count only if they are selected.
  static List<String> groups(Table root) {
    return root.tables("package").stream()
        .flatMap(table -> table.texts("groups").stream())
        .filter(group -> !group.equals(MAIN))
        .toList();
  }
}
