package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `poetry.lock`: what the group `main` and the selected groups and extras need.
///
/// @param old whether Poetry 1 wrote it
/// @param project read only for an old lock
/// @param fileKeys the keys of `metadata.files`, where formats 1.x list the files, by normalized
///   name
record PoetryLock(
    TomlTableReader root,
    List<TomlTableReader> entries,
    Map<ProjectName, List<TomlTableReader>> packages,
    boolean old,
    Supplier<Optional<PyprojectDependencies>> project,
    Map<String, String> fileKeys)
    implements LockContents {
  private static final String MAIN = "main";
  private static final Set<String> NOT_FROM_AN_INDEX = Set.of("git", "url", "file", "directory");

  static PoetryLock of(Path file, TomlTableReader root) {
    TomlTableReader metadata = root.table("metadata");
    String version = metadata.text("lock-version");
    if (!version.matches("1\\.[01]|2\\.[0-9]+")) {
      throw metadata.refuse(
          "lock-version", "poetry.lock of format " + version + " is not known", "1.x and 2.x are");
    }
    List<TomlTableReader> entries = root.tables("package");
    return new PoetryLock(
        root,
        entries,
        RequirementLineFactory.byName(entries),
        version.matches("1\\..|2\\.0"),
        () -> PyprojectDependencies.beside(file),
        metadata.tableOrEmpty("files").keys().stream()
            .collect(Collectors.toMap(ProjectName::normalise, key -> key, (first, _) -> first)));
  }

  @Override
  public List<RequirementLine> select(DependencySelection selection, Supplier<Map<String, String>> markers) {
    List<String> knownExtras = root.tableOrEmpty("extras").keys();
    selection.require(
        root.file(),
        Stream.concat(Stream.of(MAIN), optionalGroups().stream()).toList(),
        knownExtras);
    if (old) {
      return selectOld(selection, markers);
    }
    Map<String, Set<String>> extras = Map.of("extra", selection.extrasOf(knownExtras));
    return RequirementLineFactory.each(
        entries,
        entry -> {
          List<Optional<Marker>> conditions =
              groups(entry).stream()
                  .filter(group -> group.equals(MAIN) || selection.hasGroup(group))
                  .map(group -> marker(entry, group))
                  .toList();
          if (!conditions.isEmpty()
              && selection.equals(DependencySelection.TO_BUILD)
              && !entry.isTrue("optional")) {
            Optional<Marker> kept = conditions.getFirst(); // asaman-generate copies it
            return RequirementLineFactory.under(
                entry, kept, markers, () -> line(entry, kept, LinePurpose.BUILD));
          }
          boolean needed =
              conditions.stream()
                  .anyMatch(marker ->
                      marker.isEmpty()
                          || (selection.isOpen()
                              ? new MarkerSatisfiability(entry, markers.get(), extras, List.of())
                                  .satisfy(marker.get())
                              : RequirementLineFactory.holds(entry, marker.get(), markers.get(), extras)));
          return needed
              ? Optional.of(line(entry, Optional.empty(), selection.purpose()))
              : Optional.empty();
        });
  }

  /// Without the project's file, any entry may be a direct dependency.
  private List<RequirementLine> selectOld(
      DependencySelection selection, Supplier<Map<String, String>> markers) {
    Poetry1Selector selector = new Poetry1Selector(packages, selection);
    ReachableEntries reached =
        project
            .get()
            .map(found -> selector.walk(found, markers.get()))
            .orElseGet(() -> new ReachableEntries(new HashSet<>(entries), new ArrayList<>()));
    Set<ProjectName> wanted = selector.ofExtras(root.tableOrEmpty("extras"));
    List<RequirementLine> lines =
        RequirementLineFactory.each(
            entries,
            entry ->
                reached.entries().contains(entry)
                        && (!entry.isTrue("optional")
                            || wanted.contains(entry.parsed("name", ProjectName::of)))
                    ? Optional.of(line(entry, Optional.empty(), selection.purpose()))
                    : Optional.empty());
    return Stream.concat(lines.stream(), reached.odd().stream()).toList();
  }

  @Override
  public List<RequirementLine> all() {
    return RequirementLineFactory.each(
        entries, entry -> Optional.of(line(entry, marker(entry, MAIN), LinePurpose.INSTALL)));
  }

  @Override
  public List<String> optionalGroups() {
    List<String> groups =
        old
            ? project.get().map(PyprojectDependencies::groups).orElse(List.of())
            : RequirementLineFactory.names(entries, PoetryLock::groups);
    return groups.stream().filter(group -> !group.equals(MAIN)).toList();
  }

  @Override
  public Optional<SpecifierSet> requiresPython() {
    return root.table("metadata")
        .textIfAny("python-versions")
        .map(text -> PoetryConstraint.ofPython(text).alternatives())
        .filter(ranges -> ranges.size() == 1)
        .map(List::getFirst);
  }

  private static List<String> groups(TomlTableReader entry) {
    return entry.has("groups") ? entry.texts("groups") : List.of(MAIN);
  }

  /// One marker for all groups, or one for each.
  private static Optional<Marker> marker(TomlTableReader table, String group) {
    return table.isTable("markers")
        ? table.table("markers").parsedIfAny(group, Marker::parse)
        : table.parsedIfAny("markers", Marker::parse);
  }

  private RequirementLine line(TomlTableReader entry, Optional<Marker> marker, LinePurpose purpose) {
    ProjectName name = entry.parsed("name", ProjectName::of);
    TomlTableReader source = entry.tableOrEmpty("source");
    String type = source.textIfAny("type").orElse("");
    if (type.equals("directory")
        && RequirementLineFactory.isOwnFolder(source.text("url"), entry.isTrue("develop"))) {
      return RequirementLineFactory.own(entry, marker);
    }
    if (NOT_FROM_AN_INDEX.contains(type)) {
      return new DirectUrlEntry(entry, name, marker).line(purpose);
    }
    return RequirementLineFactory.from(
        LockedIndex.of(source.textIfAny("url"), source.textIfAny("reference")),
        RequirementLineFactory.release(entry, files(entry, name), marker, purpose));
  }

  /// Formats 1.x have one list for all locked versions of a package.
  private List<TomlTableReader> files(TomlTableReader entry, ProjectName name) {
    if (entry.has("files")) {
      return entry.tables("files");
    }
    List<String> others =
        packages.getOrDefault(name, List.of()).stream()
            .map(other -> other.text("version"))
            .filter(version -> !version.equals(entry.text("version")))
            .flatMap(version -> Stream.of("-", ".tar", ".zip").map(end -> "-" + version + end))
            .toList();
    return root
        .at("metadata.files")
        .tables(fileKeys.getOrDefault(name.value(), name.value()))
        .stream()
        .filter(file ->
            file.text("file").contains("-" + entry.text("version") + "-")
                || others.stream().noneMatch(file.text("file")::contains))
        .toList();
  }

  @Override
  public void findDrift(Path lockFile, OutdatedLockCheck drift) {
    drift
        .project(lockFile)
        .ifPresent(declared -> {
          drift.require(declared.dependencies(), declared);
          declared.extras().forEach(extra -> drift.require(declared.extra(extra), declared));
          drift.require(new PoetryDeclarations(declared.root()).ofAllGroups(), declared);
          drift.findUnneeded(
              declared,
              entries,
              entry -> PoetryDeclarations.parse(entry.tableOrEmpty("dependencies")));
        });
  }
}
