package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.toml.TomlTableReader;

/// Reads `pdm.lock`. It calls extras groups too, and only `pyproject.toml` tells them apart.
record PdmLock(Path file, TomlTableReader metadata, List<TomlTableReader> entries) implements LockContents {
  private static final String DEFAULT = "default";
  private static final List<String> SOURCES = List.of("git", "hg", "svn", "bzr", "url", "path");

  static PdmLock of(Path file, TomlTableReader root) {
    TomlTableReader metadata = root.table("metadata");
    String version = metadata.text("lock_version");
    if (!version.matches("[34](\\.[0-9.]+)?")) {
      throw metadata.refuse(
          "lock_version", "pdm.lock of format " + version + " is not known", "3.x and 4.x are");
    }
    List<TomlTableReader> entries = root.tables("package");
    return new PdmLock(file, metadata, entries);
  }

  @Override
  public List<RequirementLine> select(DependencySelection selection, Supplier<Map<String, String>> markers) {
    Optional<PyprojectDependencies> project = PyprojectDependencies.beside(file);
    List<String> groups = groups(project);
    List<String> extras =
        project.map(PyprojectDependencies::extras).orElse(groups).stream()
            .filter(groups::contains)
            .toList();
    selection.require(file.toString(), groups, extras);
    Set<String> chosen = new TreeSet<>(Set.of(DEFAULT));
    chosen.addAll(selection.groupsOf(optionalGroups()));
    chosen.addAll(selection.extrasOf(extras));
    selection.groups().forEach(group -> chosen.add(ProjectName.normalise(group)));
    if (project.isPresent() && !metadata.texts("strategy").contains("inherit_metadata")) {
      return walk(project.get(), chosen, markers.get())
          .lines(entries, entry -> line(entry, Optional.empty(), selection.purpose()));
    }
    return RequirementLineFactory.each(
        entries,
        entry -> {
          List<String> own = entry.parsedAll("groups", ProjectName::normalise);
          boolean needed =
              (own.isEmpty() || own.stream().anyMatch(chosen::contains))
                  && entry
                      .parsedIfAny("marker", Marker::parse)
                      .map(marker -> RequirementLineFactory.holds(entry, marker, markers.get(), Map.of()))
                      .orElse(true);
          return needed
              ? Optional.of(line(entry, Optional.empty(), selection.purpose()))
              : Optional.empty();
        });
  }

  private ReachableEntries walk(PyprojectDependencies project, Set<String> chosen, Map<String, String> markers) {
    List<DependencyEdge> roots = new ArrayList<>(project.dependencies());
    roots.addAll(project.ofGroups(chosen));
    chosen.forEach(name -> roots.addAll(project.extra(name)));
    return new DependencyWalker.Graph(project, RequirementLineFactory.byName(entries), PdmLock::edges, markers)
        .from(roots);
  }

  /// A release has one more entry for each set of its extras that is needed.
  private static List<DependencyEdge> edges(TomlTableReader entry, String extra) {
    List<String> extras = entry.parsedAll("extras", ProjectName::normalise);
    return extras.isEmpty() || extras.contains(extra)
        ? DependencyEdge.parseAll(entry, "dependencies")
        : List.of();
  }

  @Override
  public List<RequirementLine> all() {
    return RequirementLineFactory.each(
        entries,
        entry ->
            Optional.of(
                line(entry, entry.parsedIfAny("marker", Marker::parse), LinePurpose.INSTALL)));
  }

  @Override
  public List<String> optionalGroups() {
    Optional<PyprojectDependencies> project = PyprojectDependencies.beside(file);
    List<String> extras = project.map(PyprojectDependencies::extras).orElse(List.of());
    return groups(project).stream()
        .filter(group -> !group.equals(DEFAULT) && !extras.contains(group))
        .toList();
  }

  /// Early locks do not list their groups, and hold all of them.
  private List<String> groups(Optional<PyprojectDependencies> project) {
    Stream<String> listed =
        metadata.has("groups")
            ? metadata.texts("groups").stream()
            : project.stream()
                .flatMap(found -> Stream.concat(found.groups().stream(), found.extras().stream()));
    return Stream.concat(
            listed, RequirementLineFactory.names(entries, entry -> entry.texts("groups")).stream())
        .map(ProjectName::normalise)
        .distinct()
        .toList();
  }

  @Override
  public Optional<SpecifierSet> requiresPython() {
    List<SpecifierSet> ranges =
        metadata.tables("targets").stream()
            .flatMap(target ->
                PoetryConstraint.parse(target.textIfAny("requires_python").orElse("*"))
                    .alternatives()
                    .stream())
            .distinct()
            .toList();
    return ranges.size() == 1 ? Optional.of(ranges.getFirst()) : Optional.empty();
  }

  private RequirementLine line(TomlTableReader entry, Optional<Marker> marker, LinePurpose purpose) {
    ProjectName name = entry.parsed("name", ProjectName::of);
    Optional<String> source = SOURCES.stream().filter(entry::has).findFirst();
    if (source.isEmpty()) {
      List<TomlTableReader> files =
          entry.has("files")
              ? entry.tables("files")
              : metadata.tableOrEmpty("files").tables(name + " " + entry.text("version"));
      return files.isEmpty()
          ? RequirementLineFactory.pinned(entry, name, List.of(), marker)
          : RequirementLineFactory.release(entry, files, marker, purpose);
    }
    String kind = source.get();
    if (Set.of("url", "path").contains(kind)
        && RequirementLineFactory.isOwnFolder(
            entry.text(kind).replace("file:///${PROJECT_ROOT}", "."), entry.isTrue("editable"))) {
      return RequirementLineFactory.own(entry, marker);
    }
    return new DirectUrlEntry(entry, name, marker).line(purpose);
  }

  @Override
  public void findDrift(Path lockFile, OutdatedLockCheck drift) {
    drift
        .project(lockFile)
        .ifPresent(project -> {
          drift.require(project.dependencies(), project);
          // PDM locks only the groups and extras that it is asked for.
          for (String group : groups(Optional.of(project))) {
            drift.require(project.extra(ProjectName.normalise(group)), project);
            drift.require(project.ofGroups(Set.of(group)), project);
          }
          drift.findUnneeded(
              project, entries, entry -> DependencyEdge.parseAll(entry, "dependencies"));
        });
  }
}
