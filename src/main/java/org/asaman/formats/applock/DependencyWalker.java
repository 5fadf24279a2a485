package org.asaman.formats.applock;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the packages that a project needs by walking the dependency graph of a Poetry 1 or early
/// PDM lock. These formats have markers only on dependencies, and not on packages.
///
/// If a package is locked at several versions, the walk picks the highest that all dependents
/// allow. If the package manager would have to backtrack, the walk includes all versions.
final class DependencyWalker {
  /// Packages that old package manager versions omit from their locks, even when required.
  private static final Set<String> UNLOCKED_PACKAGES = Set.of("pip", "setuptools", "wheel");

  /// The dependency graph of a lock.
  ///
  /// @param edges returns an entry's dependencies for an extra, or its base dependencies for `""`
  record Graph(
      PyprojectDependencies project,
      Map<ProjectName, List<TomlTableReader>> packages,
      BiFunction<TomlTableReader, String, List<DependencyEdge>> edges,
      Map<String, String> markers) {
    ReachableEntries findReachable(List<DependencyEdge> roots) {
      DependencyWalker walker = new DependencyWalker(this, VersionStrategy.HIGHEST);
      ReachableEntries reachable = walker.walk(roots);
      return walker.needsBacktracking
          ? new DependencyWalker(this, VersionStrategy.ALL).walk(roots)
          : reachable;
    }
  }

  /// Determines which versions to follow when a package is locked at several.
  private enum VersionStrategy {
    HIGHEST,
    ALL
  }

  private record Visit(TomlTableReader entry, String extra) {}

  private final Graph graph;
  private final VersionStrategy strategy;
  private final ReachableEntries reachable = new ReachableEntries();
  private final Deque<DependencyEdge> pendingEdges = new ArrayDeque<>();
  private final Deque<DependencyEdge> deferredEdges = new ArrayDeque<>();
  private final Map<ProjectName, List<TomlTableReader>> candidates = new HashMap<>();
  private final Set<Visit> visited = new HashSet<>();
  private final Set<String> visitedProjectExtras = new HashSet<>();
  private boolean needsBacktracking;

  private DependencyWalker(Graph graph, VersionStrategy strategy) {
    this.graph = graph;
    this.strategy = strategy;
  }

  private ReachableEntries walk(List<DependencyEdge> roots) {
    pendingEdges.addAll(roots);
    while (!pendingEdges.isEmpty() || !deferredEdges.isEmpty()) {
      boolean pickHighest = pendingEdges.isEmpty();
      DependencyEdge edge = (pickHighest ? deferredEdges : pendingEdges).remove();
      try {
        if (edge.condition().test(graph.markers())) {
          follow(edge, pickHighest);
        }
      } catch (AsamanException e) {
        reachable
            .invalidEntries()
            .add(
                RequirementLineFactory.create(
                    edge.table(),
                    new RequirementTarget.Invalid(
                        Optional.of(edge.name()), Optional.empty(), e.problem()),
                    List.of()));
      }
    }
    return reachable;
  }

  private void follow(DependencyEdge edge, boolean pickHighest) {
    List<String> extras =
        Stream.concat(Stream.of(""), edge.extras().stream().map(ProjectName::normalize)).toList();
    List<TomlTableReader> lockedEntries = graph.packages().getOrDefault(edge.name(), List.of());
    if (graph.project().name().equals(Optional.of(edge.name()))) {
      extras.stream()
          .filter(visitedProjectExtras::add)
          .forEach(extra -> pendingEdges.addAll(graph.project().extraDependencies(extra)));
    } else if (lockedEntries.isEmpty() && !UNLOCKED_PACKAGES.contains(edge.name().value())) {
      throw edge.table()
          .error(
              "",
              edge.name() + " is needed, and the lock has no such package",
              "lock the project again");
    }
    boolean followAllVersions =
        strategy == VersionStrategy.ALL || graph.markers().equals(Marker.ANY_PLATFORM);
    for (TomlTableReader entry :
        followAllVersions || lockedEntries.size() < 2
            ? lockedEntries
            : narrowCandidates(edge, lockedEntries, pickHighest)) {
      reachable.entries().add(entry);
      for (String extra : extras) {
        if (visited.add(new Visit(entry, extra))) {
          reachable.runRecordingError(
              entry, () -> pendingEdges.addAll(graph.edges().apply(entry, extra)));
        }
      }
    }
  }

  /// Narrows a package's candidate versions to those that the edge allows. If several remain and
  /// `pickHighest` is false, defers the edge and returns none, as other dependents may narrow them
  /// further.
  private List<TomlTableReader> narrowCandidates(
      DependencyEdge edge, List<TomlTableReader> lockedEntries, boolean pickHighest) {
    List<TomlTableReader> remainingEntries =
        candidates.getOrDefault(edge.name(), lockedEntries).stream()
            .filter(entry -> edge.versionConstraint().test(version(entry)) && supportsPython(entry))
            .toList();
    needsBacktracking |= remainingEntries.isEmpty();
    if (pickHighest) {
      Optional<Version> highestVersion =
          remainingEntries.stream()
              .map(entry -> version(entry).withoutLocal())
              .max(Comparator.naturalOrder());
      remainingEntries =
          remainingEntries.stream()
              .filter(entry -> highestVersion.equals(Optional.of(version(entry).withoutLocal())))
              .toList();
      // If the versions come from different sources, the source may take priority over the highest
      // version.
      needsBacktracking |=
          lockedEntries.stream()
                  .map(entry -> entry.tableOrEmpty("source").optionalString("url"))
                  .distinct()
                  .count()
              > 1;
    }
    candidates.put(edge.name(), remainingEntries);
    if (!pickHighest && remainingEntries.size() > 1) {
      deferredEdges.add(edge);
      return List.of();
    }
    return remainingEntries;
  }

  private boolean supportsPython(TomlTableReader entry) {
    return PoetryConstraint.parsePython(
            entry
                .optionalString("python-versions")
                .or(() -> entry.optionalString("requires_python"))
                .orElse("*"))
        .allowsPython(graph.markers());
  }

  private static Version version(TomlTableReader entry) {
    return entry.parseRequired("version", Version::parse);
  }
}
