package org.asaman.formats.applock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Follows the dependencies in a `uv.lock` from its projects, as `uv sync --all-packages` does.
final class UvDependencyWalker {
  /// What a package needs by itself, or for one of its extras.
  private record Visit(TomlTableReader entry, String extra) {}

  private final UvLock lock;
  private final Map<String, String> markers;
  private final DependencySelection selection;
  private final Map<ProjectName, List<TomlTableReader>> packages;
  private final List<Set<String>> conflicts;
  private final Deque<Visit> open = new ArrayDeque<>();

  /// The active projects, extras and groups, by the names that markers have for them.
  private final Set<String> chosen = new HashSet<>();

  /// Whether the walk stands for every installation of a part of what is chosen.
  private boolean anyPart;

  UvDependencyWalker(UvLock lock, Map<String, String> markers, DependencySelection selection) {
    this.lock = lock;
    this.markers = markers;
    this.selection = selection;
    packages = RequirementLineFactory.byName(lock.entries());
    conflicts =
        lock.root().tableLists("conflicts").stream()
            .map(items ->
                items.stream()
                    .filter(item -> item.has("package"))
                    .map(UvDependencyWalker::conflicting)
                    .collect(Collectors.toSet()))
            .toList();
  }

  ReachableEntries run() {
    // A dependency can turn on an extra that an earlier marker asked for.
    while (true) {
      int before = chosen.size();
      anyPart =
          selection.isOpen()
              || conflicts.stream()
                  .anyMatch(names -> names.stream().filter(chosen::contains).count() > 1);
      ReachableEntries reached = walk();
      if (chosen.size() == before) {
        return reached;
      }
    }
  }

  private ReachableEntries walk() {
    ReachableEntries reached = new ReachableEntries();
    start(reached);
    Set<Visit> seen = new HashSet<>();
    while (!open.isEmpty()) {
      Visit visit = open.remove();
      TomlTableReader entry = visit.entry();
      if (seen.add(visit)) {
        reached.entries().add(entry);
        reached.attempt(
            entry,
            () ->
                follow(
                    visit.extra().isEmpty()
                        ? entry.tables("dependencies")
                        : entry.tableOrEmpty("optional-dependencies").tables(visit.extra()),
                    reached));
      }
    }
    return reached;
  }

  private void start(ReachableEntries reached) {
    List<TomlTableReader> groupTables = new ArrayList<>();
    for (TomlTableReader project : lock.projects()) {
      chosen.add(choice("project", name(project)));
      visit(project, selection.extrasOf(UvLock.extras(project)));
      selection
          .groupsOf(UvLock.groups(project))
          .forEach(group -> chosen.add(choice("group", name(project), group)));
      groupTables.add(UvLock.groupDependencies(project));
    }
    // With --package, the root's group counts only if the member has none of that name.
    List<String> hidden =
        lock.isPart() ? RequirementLineFactory.names(lock.projects(), UvLock::groups) : List.of();
    lock.rootGroups().keys().stream()
        .filter(group -> selection.hasGroup(group) && !hidden.contains(group))
        .forEach(group -> follow(lock.rootGroups().tables(group), reached));
    for (TomlTableReader groups : groupTables) {
      groups.keys().stream()
          .filter(selection::hasGroup)
          .forEach(group -> follow(groups.tables(group), reached));
    }
    follow(lock.scriptRequirements(), reached);
  }

  private void visit(TomlTableReader entry, Collection<String> extras) {
    open.add(new Visit(entry, ""));
    for (String extra : extras) {
      open.add(new Visit(entry, extra));
      chosen.add(choice("extra", name(entry), extra));
    }
  }

  private void follow(List<TomlTableReader> dependencies, ReachableEntries reached) {
    for (TomlTableReader dependency : dependencies) {
      reached.attempt(dependency, () -> follow(dependency));
    }
  }

  private void follow(TomlTableReader dependency) {
    Optional<Marker> marker = dependency.parsedIfAny("marker", Marker::parse);
    if (marker.isEmpty() || holdsWithItsExtras(dependency, marker.get())) {
      for (TomlTableReader entry : entries(dependency)) {
        visit(entry, dependency.textOrTexts("extra"));
        visit(entry, dependency.texts("extras"));
      }
    }
  }

  /// The marker of a dependency may ask for the extras that this dependency turns on.
  private boolean holdsWithItsExtras(TomlTableReader dependency, Marker marker) {
    List<String> added =
        dependency.textOrTexts("extra").stream()
            .map(extra -> choice("extra", name(dependency), extra))
            .filter(chosen::add)
            .toList();
    try {
      return holds(dependency, marker);
    } finally {
      added.forEach(chosen::remove);
    }
  }

  private boolean holds(TomlTableReader entry, Marker marker) {
    return anyPart
        ? new MarkerSatisfiability(entry, markers, Map.of("extra", chosen), conflicts).satisfy(marker)
        : RequirementLineFactory.holds(entry, marker, markers, Map.of("extra", chosen));
  }

  /// The package that a dependency means here; several if the lock leaves a choice.
  private List<TomlTableReader> entries(TomlTableReader dependency) {
    ProjectName name = name(dependency);
    Optional<Version> version = dependency.parsedIfAny("version", Version::parse);
    List<TomlTableReader> candidates =
        packages.getOrDefault(name, List.of()).stream()
            .filter(entry -> version.isEmpty() || RequirementLineFactory.versionIfValid(entry).equals(version))
            .toList();
    if (candidates.size() > 1) {
      candidates =
          candidates.stream()
              .filter(entry ->
                  dependency.has("source")
                      ? source(entry).equals(source(dependency))
                      : isForThisEnvironment(entry))
              .toList();
    }
    if (candidates.isEmpty()) {
      throw dependency.refuse(
          "name", name + " is needed, and the lock has no such package", "run uv lock again");
    }
    return candidates;
  }

  private boolean isForThisEnvironment(TomlTableReader entry) {
    List<Marker> forks = entry.parsedAll("resolution-markers", Marker::parse);
    return forks.isEmpty() || forks.stream().anyMatch(marker -> holds(entry, marker));
  }

  private static Map<String, String> source(TomlTableReader entry) {
    TomlTableReader source = entry.table("source");
    return source.keys().stream().collect(Collectors.toMap(key -> key, source::text));
  }

  private static ProjectName name(TomlTableReader entry) {
    return entry.parsed("name", ProjectName::of);
  }

  private static String conflicting(TomlTableReader item) {
    ProjectName project = item.parsed("package", ProjectName::of);
    return Stream.of("extra", "group")
        .filter(item::has)
        .map(kind -> choice(kind, project, item.text(kind)))
        .findFirst()
        .orElse(choice("project", project));
  }

  /// Such as `extra-3-app-gpu`: uv writes `extra == 'extra-3-app-gpu'`.
  private static String choice(String kind, ProjectName project, String name) {
    return choice(kind, project) + "-" + ProjectName.normalise(name);
  }

  private static String choice(String kind, ProjectName project) {
    return kind + "-" + project.value().length() + "-" + project;
  }
}
