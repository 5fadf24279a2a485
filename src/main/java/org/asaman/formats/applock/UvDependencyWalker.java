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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Walks the dependency graph of a `uv.lock` from its workspace members, as `uv sync
/// --all-packages` does.
final class UvDependencyWalker {
  /// A node of the dependency graph: a package and one of its extras. `extra` is `""` for the
  /// package without extras.
  private record Visit(TomlTableReader entry, String extra) {}

  private final UvLock lock;
  private final Map<String, String> markers;
  private final GroupAndExtraSelection selection;
  private final Map<ProjectName, List<TomlTableReader>> packages;
  private final List<Set<String>> conflicts;
  private final Deque<Visit> queue = new ArrayDeque<>();

  /// The projects, extras and groups that are enabled so far, in the notation of `uv.lock`. For
  /// example, `app[gpu]` is written as `extra-3-app-gpu`, where 3 is the length of "app".
  private final Set<String> activeItems = new HashSet<>();

  /// True if the enabled extras and groups may conflict with each other, as with `--all-extras`. A
  /// dependency is then included if any conflict-free combination of them satisfies its marker.
  private boolean selectionMayConflict;

  UvDependencyWalker(UvLock lock, Map<String, String> markers, GroupAndExtraSelection selection) {
    this.lock = lock;
    this.markers = markers;
    this.selection = selection;
    packages = TomlLockEntryParser.groupByName(lock.entries());
    conflicts =
        lock.root().tableLists("conflicts").stream()
            .map(items ->
                items.stream()
                    .filter(item -> item.has("package"))
                    .map(UvDependencyWalker::encodeConflictItem)
                    .collect(Collectors.toSet()))
            .toList();
  }

  DependencyWalkResult findReachable() {
    // A dependency can enable an extra, which may change markers that were already evaluated. So
    // repeat the walk until no new extra is enabled.
    while (true) {
      int previousCount = activeItems.size();
      selectionMayConflict =
          selection.hasAllGroupsOrExtras()
              || conflicts.stream()
                  .anyMatch(
                      conflict -> conflict.stream().filter(activeItems::contains).count() > 1);
      DependencyWalkResult reachable = walkOnce();
      if (activeItems.size() == previousCount) {
        return reachable;
      }
    }
  }

  private DependencyWalkResult walkOnce() {
    DependencyWalkResult reachable = new DependencyWalkResult();
    enqueueRoots(reachable);
    Set<Visit> visited = new HashSet<>();
    while (!queue.isEmpty()) {
      Visit visit = queue.remove();
      TomlTableReader entry = visit.entry();
      if (visited.add(visit)) {
        reachable.entries().add(entry);
        reachable.runOrMarkInvalid(
            entry,
            () ->
                follow(
                    visit.extra().isEmpty()
                        ? entry.tables("dependencies")
                        : listExtraDependencies(entry, visit.extra()),
                    reachable));
      }
    }
    return reachable;
  }

  private static List<TomlTableReader> listExtraDependencies(TomlTableReader entry, String extra) {
    TomlTableReader extras = entry.tableOrEmpty("optional-dependencies");
    return PyprojectDependencies.matchingKeys(extras, ProjectName.normalize(extra)).stream()
        .flatMap(key -> extras.tables(key).stream())
        .toList();
  }

  private void enqueueRoots(DependencyWalkResult reachable) {
    List<TomlTableReader> groupTables = new ArrayList<>();
    for (TomlTableReader project : lock.memberEntries()) {
      activeItems.add(encodeItem("project", name(project)));
      enqueue(project, selection.filterExtras(UvLock.extraNames(project)));
      selection
          .filterGroups(UvLock.groupNames(project))
          .forEach(group -> activeItems.add(encodeItem("group", name(project), group)));
      groupTables.add(UvLock.groupDependencies(project));
    }
    // With --package, a member's group shadows the workspace root's group of the same name.
    List<String> shadowedGroups =
        lock.isMemberSubset()
            ? TomlLockEntryParser.collectNames(lock.memberEntries(), UvLock::groupNames)
            : List.of();
    lock.rootGroups().keys().stream()
        .filter(group -> selection.hasGroup(group) && !shadowedGroups.contains(group))
        .forEach(group -> follow(lock.rootGroups().tables(group), reachable));
    for (TomlTableReader groups : groupTables) {
      groups.keys().stream()
          .filter(selection::hasGroup)
          .forEach(group -> follow(groups.tables(group), reachable));
    }
    follow(lock.scriptRequirements(), reachable);
  }

  private void enqueue(TomlTableReader entry, Collection<String> extras) {
    queue.add(new Visit(entry, ""));
    for (String extra : extras) {
      queue.add(new Visit(entry, extra));
      activeItems.add(encodeItem("extra", name(entry), extra));
    }
  }

  private void follow(List<TomlTableReader> dependencies, DependencyWalkResult reachable) {
    for (TomlTableReader dependency : dependencies) {
      reachable.runOrMarkInvalid(dependency, () -> follow(dependency));
    }
  }

  private void follow(TomlTableReader dependency) {
    Optional<Marker> marker = dependency.parseOptional("marker", Marker::parse);
    if (marker.isEmpty() || evaluateWithOwnExtras(dependency, marker.get())) {
      for (TomlTableReader entry : resolveEntries(dependency)) {
        enqueue(entry, dependency.stringOrStrings("extra"));
        enqueue(entry, dependency.strings("extras"));
      }
    }
  }

  /// Evaluates a dependency's marker while the extras that the dependency requests are enabled. For
  /// example, the marker of `torch[gpu]` may check whether torch's `gpu` extra is enabled.
  private boolean evaluateWithOwnExtras(TomlTableReader dependency, Marker marker) {
    List<String> addedExtras =
        dependency.stringOrStrings("extra").stream()
            .map(extra -> encodeItem("extra", name(dependency), extra))
            .filter(activeItems::add)
            .toList();
    try {
      return evaluate(dependency, marker);
    } finally {
      addedExtras.forEach(activeItems::remove);
    }
  }

  private boolean evaluate(TomlTableReader entry, Marker marker) {
    return new LockMarkerEvaluator(entry, markers, Map.of("extra", activeItems), conflicts)
        .evaluate(MarkerDialect.TEXT.interpret(marker, markers), selectionMayConflict);
  }

  /// Finds the `[[package]]` entry of a dependency in `uv.lock`. Returns several entries if
  /// version, source and markers do not narrow the choice to one.
  private List<TomlTableReader> resolveEntries(TomlTableReader dependency) {
    ProjectName name = name(dependency);
    Optional<Version> version = dependency.parseOptional("version", Version::parse);
    List<TomlTableReader> candidates =
        packages.getOrDefault(name, List.of()).stream()
            .filter(entry ->
                version.isEmpty() || TomlLockEntryParser.versionIfValid(entry).equals(version))
            .toList();
    if (candidates.size() > 1) {
      candidates =
          candidates.stream()
              .filter(entry ->
                  dependency.has("source")
                      ? source(entry).equals(source(dependency))
                      : matchesResolutionMarkers(entry))
              .toList();
    }
    if (candidates.isEmpty()) {
      throw dependency.error(
          "name",
          name + " is required, but missing from the lock file",
          Hint.command("to regenerate it, run", "uv", "lock"));
    }
    return candidates;
  }

  private boolean matchesResolutionMarkers(TomlTableReader entry) {
    List<Marker> forkMarkers = entry.parseEach("resolution-markers", Marker::parse);
    return forkMarkers.isEmpty()
        || forkMarkers.stream().anyMatch(marker -> evaluate(entry, marker));
  }

  private static Map<String, String> source(TomlTableReader entry) {
    TomlTableReader source = entry.table("source");
    return source.keys().stream().collect(Collectors.toMap(key -> key, source::string));
  }

  private static ProjectName name(TomlTableReader entry) {
    return entry.parseRequired("name", ProjectName::of);
  }

  private static String encodeConflictItem(TomlTableReader item) {
    ProjectName project = item.parseRequired("package", ProjectName::of);
    return Stream.of("extra", "group")
        .filter(item::has)
        .map(kind -> encodeItem(kind, project, item.string(kind)))
        .findFirst()
        .orElse(encodeItem("project", project));
  }

  /// Encodes an extra or group as in uv's conflict markers. For example, extra `gpu` of project
  /// `app` becomes `extra-3-app-gpu`.
  private static String encodeItem(String kind, ProjectName project, String name) {
    return encodeItem(kind, project) + "-" + ProjectName.normalize(name);
  }

  private static String encodeItem(String kind, ProjectName project) {
    return kind + "-" + project.value().length() + "-" + project;
  }
}
