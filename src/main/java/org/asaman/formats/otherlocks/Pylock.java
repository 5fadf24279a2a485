package org.asaman.formats.otherlocks;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.toml.Table;

/// Reads `pylock.toml` (PEP 751).
record Pylock(
    Path folder,
    Supplier<Map<String, String>> markers,
    Set<String> groups,
    Set<String> extras,
    Selection selection) {
  private static final Pattern CHOICE = Pattern.compile("\\b(extras?|dependency_groups)\\b");
  private static final String HINT = "lock it again with the tool that wrote it";

  static RequirementsFile read(
      Path file,
      Table root,
      Supplier<Map<String, String>> markers,
      Selection selection,
      List<Problem> problems) {

    String version = root.text("lock-version");
    if (!version.matches("1\\.[0-9]+")) {
      throw root.refuse(
          "lock-version", "pylock.toml of format " + version + " is not known", "1.0 is");
    }
    Path folder = file.toAbsolutePath().resolveSibling("");
    selection.require(root, root.texts("dependency-groups"), root.texts("extras"));
    Set<String> groups = new TreeSet<>(root.texts("default-groups"));
    groups.addAll(selection.groupsOf(root.texts("dependency-groups")));
    Pylock pylock =
        new Pylock(folder, markers, groups, selection.extrasOf(root.texts("extras")), selection);
    return LockedLines.file(file, root.tables("packages"), pylock::line, problems);
  }

  private Optional<RequirementLine> line(Table table) {
    ProjectName name = table.parsed("name", ProjectName::of);
    Optional<Marker> marker = table.parsedIfAny("marker", Marker::parse);
    // What asks for extras or groups only the reader of the lock file can decide.
    if (marker.filter(m -> CHOICE.matcher(m.toString()).find()).isPresent()) {
      Map<String, Set<String>> sets = Map.of("extras", extras, "dependency_groups", groups);
      boolean needed =
          selection.isOpen()
              ? new PossibleChoices(table, markers.get(), sets, List.of())
                  .satisfy(marker.orElseThrow())
              : LockedLines.holds(table, marker.orElseThrow(), markers.get(), sets);
      if (!needed) {
        return Optional.empty();
      }
      marker = Optional.empty();
    }
    if (selection.installed()) {
      List<Table> files =
          Stream.concat(table.tableIfAny("sdist").stream(), table.tables("wheels").stream())
              .toList();
      return Optional.of(
          files.isEmpty()
              ? LockedLines.elsewhere(table, name, marker)
              : LockedLines.installed(
                  table,
                  name,
                  files,
                  file -> {
                    List<Hash> own = hashes(file);
                    if (own.isEmpty()) {
                      throw file.refuse(
                          "hashes", "a file of " + name + " has no strong hash", HINT);
                    }
                    return own;
                  },
                  marker));
    }
    if (table.has("archive")) {
      return Optional.of(archive(table.table("archive"), name, marker));
    }
    if (!table.has("sdist")) {
      String how = table.has("wheels") ? " without an sdist" : " as a folder or repository";
      throw table.refuse("name", name + " is locked" + how, LockedLines.LOCK_AN_SDIST);
    }
    List<Hash> hashes = hashes(table.table("sdist"));
    if (hashes.isEmpty()) {
      throw table.refuse("sdist", "the sdist of " + name + " has no hash that is taken", HINT);
    }
    return Optional.of(LockedLines.pinned(table, name, hashes, marker));
  }

  /// The hashes of a file; weak ones are passed over.
  private static List<Hash> hashes(Table file) {
    Table hashes = file.tableOrEmpty("hashes");
    return hashes.keys().stream()
        .filter(Set.of("sha256", "sha384", "sha512")::contains)
        .map(key -> hashes.parsed(key, hex -> new Hash(key, hex)))
        .toList();
  }

  private RequirementLine archive(Table archive, ProjectName name, Optional<Marker> marker) {
    List<Hash> hashes = hashes(archive);
    if (hashes.isEmpty()) {
      throw archive.refuse("hashes", "the archive of " + name + " has no hash that is taken", HINT);
    }
    if (archive.has("subdirectory")) {
      throw archive.refuse(
          "subdirectory",
          "the source of " + name + " is a folder of its archive",
          "name it as directory in asaman.toml, and leave it out here");
    }
    Target target =
        archive.has("path")
            ? new Target.ArchivePath(
                Optional.of(name),
                new TreeSet<>(),
                archive.parsed("path", text -> folder.resolve(text).normalize()),
                marker)
            : new Target.Url(Optional.of(name), new TreeSet<>(), archive.address("url"), marker);
    return LockedLines.line(archive, target, hashes);
  }

  /// The groups that count only if they are selected.
  static List<String> optionalGroups(Table root) {
    return root.texts("dependency-groups").stream()
        .filter(group -> !root.texts("default-groups").contains(group))
        .toList();
  }
}
