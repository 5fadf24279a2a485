package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `pylock.toml` (PEP 751).
record Pylock(Path folder, TomlTableReader root) implements LockContents {
  private static final Pattern CHOICE = Pattern.compile("\\b(extras?|dependency_groups)\\b");
  private static final String HINT = "lock it again with the tool that wrote it";

  static Pylock of(Path file, TomlTableReader root) {
    String version = root.text("lock-version");
    if (!version.matches("1\\.[0-9]+")) {
      throw root.refuse(
          "lock-version", "pylock.toml of format " + version + " is not known", "1.0 is");
    }
    return new Pylock(file.toAbsolutePath().resolveSibling(""), root);
  }

  @Override
  public List<RequirementLine> select(DependencySelection selection, Supplier<Map<String, String>> markers) {
    selection.require(root.file(), root.texts("dependency-groups"), root.texts("extras"));
    Set<String> groups = new TreeSet<>(root.parsedAll("default-groups", ProjectName::normalise));
    groups.addAll(selection.groupsOf(root.texts("dependency-groups")));
    Map<String, Set<String>> sets =
        Map.of("extras", selection.extrasOf(root.texts("extras")), "dependency_groups", groups);
    return RequirementLineFactory.each(
        root.tables("packages"),
        entry -> {
          Optional<Marker> marker = entry.parsedIfAny("marker", Marker::parse);
          // asaman-generate copies a marker, unless it asks for extras or groups.
          if (marker.isEmpty()
              || (!selection.installed() && !CHOICE.matcher(marker.get().toString()).find())) {
            return RequirementLineFactory.under(
                entry, marker, markers, () -> line(entry, marker, selection.purpose()));
          }
          boolean needed =
              selection.isOpen()
                  ? new MarkerSatisfiability(entry, markers.get(), sets, List.of()).satisfy(marker.get())
                  : RequirementLineFactory.holds(entry, marker.get(), markers.get(), sets);
          return needed
              ? Optional.of(line(entry, Optional.empty(), selection.purpose()))
              : Optional.empty();
        });
  }

  @Override
  public List<RequirementLine> all() {
    return RequirementLineFactory.each(
        root.tables("packages"),
        entry ->
            Optional.of(
                line(entry, entry.parsedIfAny("marker", Marker::parse), LinePurpose.INSTALL)));
  }

  @Override
  public Optional<SpecifierSet> requiresPython() {
    return root.parsedIfAny("requires-python", SpecifierSet::parse);
  }

  private RequirementLine line(TomlTableReader entry, Optional<Marker> marker, LinePurpose purpose) {
    ProjectName name = entry.parsed("name", ProjectName::of);
    List<TomlTableReader> sdist = entry.tableIfAny("sdist").stream().toList();
    List<TomlTableReader> files = Stream.concat(sdist.stream(), entry.tables("wheels").stream()).toList();
    if (Stream.of("vcs", "directory", "archive").filter(entry::has).count()
        > (files.isEmpty() ? 1 : 0)) {
      throw entry.refuse("name", name + " is locked from several sources", HINT);
    }
    if (entry
        .tableIfAny("directory")
        .filter(own -> RequirementLineFactory.isOwnFolder(own.text("path"), own.isTrue("editable")))
        .isPresent()) {
      return RequirementLineFactory.own(entry, marker);
    }
    if (files.isEmpty()) {
      return purpose == LinePurpose.BUILD && entry.has("archive")
          ? archive(entry.table("archive"), name, marker)
          : new DirectUrlEntry(entry, name, marker).line(purpose);
    }
    return RequirementLineFactory.from(
        LockedIndex.of(entry.textIfAny("index"), Optional.empty()),
        RequirementLineFactory.withFiles(
            entry,
            name,
            files,
            file ->
                purpose == LinePurpose.INSTALL || sdist.contains(file)
                    ? strongHashes(file, name)
                    : hashes(file),
            marker,
            purpose));
  }

  private static List<Hash> strongHashes(TomlTableReader file, ProjectName name) {
    List<Hash> hashes = hashes(file);
    if (hashes.isEmpty()) {
      throw file.refuse("hashes", "a file of " + name + " has no strong hash", HINT);
    }
    return hashes;
  }

  /// The hashes of a file; weak ones are passed over.
  private static List<Hash> hashes(TomlTableReader file) {
    TomlTableReader hashes = file.tableOrEmpty("hashes");
    return hashes.keys().stream()
        .filter(Set.of("sha256", "sha384", "sha512")::contains)
        .map(key -> hashes.parsed(key, hex -> new Hash(key, hex)))
        .toList();
  }

  private RequirementLine archive(TomlTableReader archive, ProjectName name, Optional<Marker> marker) {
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
    RequirementTarget target =
        archive.has("path")
            ? new RequirementTarget.ArchivePath(
                Optional.of(name),
                new TreeSet<>(),
                archive.parsed("path", text -> folder.resolve(text).normalize()),
                marker)
            : new RequirementTarget.Url(Optional.of(name), new TreeSet<>(), archive.address("url"), marker);
    return RequirementLineFactory.line(archive, target, hashes);
  }

  @Override
  public List<String> optionalGroups() {
    return root.texts("dependency-groups").stream()
        .filter(group -> !root.texts("default-groups").contains(group))
        .toList();
  }

  @Override
  public void findDrift(Path lockFile, OutdatedLockCheck drift) {
    drift.limitTo(OutdatedLockCheck.Finds.ADDITIONS);
    root.textIfAny("created-by")
        .flatMap(PackageManager::ofPylockAuthor)
        .orElse(PackageManager.PIP)
        .format()
        .comparePylock(lockFile, drift);
  }

  /// Compares the lock with `pyproject.toml`, unless it may cover only a part of the project.
  static void compareWithProject(Path file, OutdatedLockCheck drift) {
    if (file.endsWith("pylock.toml") && !CompiledRequirements.read(file).isPartial()) {
      drift.project(file).ifPresent(project -> drift.require(project.dependencies(), project));
    } else {
      drift.limitTo(OutdatedLockCheck.Finds.NOTHING);
    }
  }
}
