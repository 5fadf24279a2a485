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

/// Finds the packages that a project needs in a lock file from Poetry 1 or early PDM. These files
/// have markers only on the edges of the dependency graph, so the graph must be walked.
///
/// If a package is locked at several versions, the highest allowed version is chosen. If that
/// causes a conflict, all versions are included.
final class LegacyLockDependencyWalker {
  /// Old versions of Poetry and PDM leave these packages out of their locks, even when required.
  private static final Set<String> UNLOCKED_PACKAGES = Set.of("pip", "setuptools", "wheel");

  /// The dependency graph of a `poetry.lock` or `pdm.lock`.
  ///
  /// @param edges returns the dependencies for a given package and extra. Pass `""` for no extra
  record Graph(
      PyprojectDependencies project,
      Map<ProjectName, List<TomlTableReader>> packages,
      BiFunction<TomlTableReader, String, List<DependencyEdge>> edges,
      Map<String, String> markers) {
    ReachableLockEntries findReachable(List<DependencyEdge> roots) {
      LegacyLockDependencyWalker walker =
          new LegacyLockDependencyWalker(this, VersionStrategy.HIGHEST);
      ReachableLockEntries reachable = walker.walk(roots);
      return walker.needsBacktracking
          ? new LegacyLockDependencyWalker(this, VersionStrategy.ALL).walk(roots)
          : reachable;
    }
  }

  /// Determines which versions to select when the lock file lists several versions of one package.
  private enum VersionStrategy {
    HIGHEST,
    ALL
  }

  private record Visit(TomlTableReader entry, String extra) {}

  private final Graph graph;
  private final VersionStrategy strategy;
  private final ReachableLockEntries reachable = new ReachableLockEntries();
  private final Deque<DependencyEdge> pendingEdges = new ArrayDeque<>();
  private final Deque<DependencyEdge> deferredEdges = new ArrayDeque<>();
  private final Map<ProjectName, List<TomlTableReader>> candidates = new HashMap<>();
  private final Set<Visit> visited = new HashSet<>();
  private final Set<String> visitedProjectExtras = new HashSet<>();
  private boolean needsBacktracking;

  private LegacyLockDependencyWalker(Graph graph, VersionStrategy strategy) {
    this.graph = graph;
    this.strategy = strategy;
  }

  private ReachableLockEntries walk(List<DependencyEdge> roots) {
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
                LockEntryRequirementFactory.create(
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

  /// Returns the locked versions of a package that satisfy all constraints seen so far, including
  /// the one in `edge`.
  ///
  /// @param pickHighest what to do if several versions fit. If true, returns the highest. If false,
  ///   returns an empty list and postpones the choice until more constraints are known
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
      // If the versions come from different indexes, the package manager may prefer one index over
      // the highest version. In that case, repeat the dependency walk and keep all versions.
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
    return PoetryVersionConstraint.parsePython(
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
