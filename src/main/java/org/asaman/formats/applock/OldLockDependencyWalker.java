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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Selects the packages to install from a lock file written by Poetry 1 or early PDM. These files
/// put markers on dependencies rather than on packages, so this class walks the dependency graph.
///
/// If the file lists several versions of a package, the walk picks the highest matching one. After
/// a version conflict, it starts over and keeps all listed versions.
final class OldLockDependencyWalker {
  /// Old versions of Poetry and PDM leave these packages out of their locks, even when required.
  private static final Set<String> UNLOCKED_PACKAGES = Set.of("pip", "setuptools", "wheel");

  /// The dependency graph of a `poetry.lock` or `pdm.lock`.
  ///
  /// @param edges a function that takes a package and the name of an extra (`""` for none), and
  ///   returns the package's dependencies
  record Graph(
      PyprojectDependencies project,
      Map<ProjectName, List<TomlTableReader>> packages,
      BiFunction<TomlTableReader, String, List<DependencyEdge>> edges,
      MarkerDialect dialect,
      Map<String, String> markers) {
    DependencyWalkResult findReachable(List<DependencyEdge> roots) {
      OldLockDependencyWalker resolver = new OldLockDependencyWalker(this, VersionStrategy.HIGHEST);
      DependencyWalkResult reachable = resolver.walk(roots);
      return resolver.needsBacktracking
          ? new OldLockDependencyWalker(this, VersionStrategy.ALL).walk(roots)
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
  private final DependencyWalkResult reachable = new DependencyWalkResult();
  private final Deque<DependencyEdge> pendingEdges = new ArrayDeque<>();
  private final Deque<DependencyEdge> deferredEdges = new ArrayDeque<>();
  private final Map<ProjectName, List<TomlTableReader>> candidates = new HashMap<>();
  private final Set<Visit> visited = new HashSet<>();
  private final Set<String> visitedProjectExtras = new HashSet<>();
  private boolean needsBacktracking;

  private OldLockDependencyWalker(Graph graph, VersionStrategy strategy) {
    this.graph = graph;
    this.strategy = strategy;
  }

  private DependencyWalkResult walk(List<DependencyEdge> roots) {
    pendingEdges.addAll(roots);
    while (!pendingEdges.isEmpty() || !deferredEdges.isEmpty()) {
      boolean pickHighest = pendingEdges.isEmpty();
      DependencyEdge edge = (pickHighest ? deferredEdges : pendingEdges).remove();
      try {
        if (edge.appliesTo(graph.markers(), graph.dialect())) {
          follow(edge, pickHighest);
        }
      } catch (AsamanException e) {
        reachable
            .invalidEntries()
            .add(
                TomlLockEntryParser.create(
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
              edge.name() + " is required, but missing from the lock file",
              Hint.of("regenerate the lock file with the tool that wrote it"));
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
          reachable.runOrMarkInvalid(
              entry, () -> pendingEdges.addAll(graph.edges().apply(entry, extra)));
        }
      }
    }
  }

  /// Filters a package's candidate versions by the constraint of one more dependency, and returns
  /// the remaining ones.
  ///
  /// If several versions remain and `pickHighest` is true, returns only the highest. If several
  /// remain and it is false, returns an empty list and defers the choice, because later
  /// dependencies may rule out more versions.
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
      // If the locked versions come from different indexes, Poetry or PDM may pick a lower version
      // from its preferred index. To be safe, request a second pass that includes every version.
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
