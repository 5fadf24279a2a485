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

/// Finds what a project needs of a lock that has markers only on dependencies, as those of Poetry 1
/// and early PDM.
///
/// Of several locked versions it takes the highest that all dependents allow. Where the tool would
/// have to backtrack, it takes them all.
final class DependencyWalker {
  /// Old tools leave these out of their locks.
  private static final Set<String> NEVER_LOCKED = Set.of("pip", "setuptools", "wheel");

  /// The packages of a lock.
  ///
  /// @param edges what an entry needs for an extra, or by itself for the empty name
  record Graph(
      PyprojectDependencies project,
      Map<ProjectName, List<TomlTableReader>> packages,
      BiFunction<TomlTableReader, String, List<DependencyEdge>> edges,
      Map<String, String> markers) {
    ReachableEntries from(List<DependencyEdge> roots) {
      DependencyWalker walk = new DependencyWalker(this, Versions.HIGHEST);
      ReachableEntries reached = walk.run(roots);
      return walk.conflict ? new DependencyWalker(this, Versions.ALL).run(roots) : reached;
    }
  }

  /// Which versions to follow if a package is locked in several.
  private enum Versions {
    HIGHEST,
    ALL
  }

  private record Visit(TomlTableReader entry, String extra) {}

  private final Graph graph;
  private final Versions versions;
  private final ReachableEntries reached = new ReachableEntries();
  private final Deque<DependencyEdge> open = new ArrayDeque<>();
  private final Deque<DependencyEdge> undecided = new ArrayDeque<>();
  private final Map<ProjectName, List<TomlTableReader>> candidates = new HashMap<>();
  private final Set<Visit> seen = new HashSet<>();
  private final Set<String> ownExtras = new HashSet<>();
  private boolean conflict;

  private DependencyWalker(Graph graph, Versions versions) {
    this.graph = graph;
    this.versions = versions;
  }

  private ReachableEntries run(List<DependencyEdge> roots) {
    open.addAll(roots);
    while (!open.isEmpty() || !undecided.isEmpty()) {
      boolean decide = open.isEmpty();
      DependencyEdge edge = (decide ? undecided : open).remove();
      try {
        if (edge.applies().test(graph.markers())) {
          follow(edge, decide);
        }
      } catch (AsamanException e) {
        reached
            .odd()
            .add(
                RequirementLineFactory.line(
                    edge.place(),
                    new RequirementTarget.Odd(Optional.of(edge.name()), Optional.empty(), e.problem()),
                    List.of()));
      }
    }
    return reached;
  }

  private void follow(DependencyEdge edge, boolean decide) {
    List<String> extras =
        Stream.concat(Stream.of(""), edge.extras().stream().map(ProjectName::normalise)).toList();
    List<TomlTableReader> locked = graph.packages().getOrDefault(edge.name(), List.of());
    if (graph.project().name().equals(Optional.of(edge.name()))) {
      extras.stream()
          .filter(ownExtras::add)
          .forEach(extra -> open.addAll(graph.project().extra(extra)));
    } else if (locked.isEmpty() && !NEVER_LOCKED.contains(edge.name().value())) {
      throw edge.place()
          .refuse(
              "",
              edge.name() + " is needed, and the lock has no such package",
              "lock the project again");
    }
    boolean every = versions == Versions.ALL || graph.markers().equals(Marker.ANY_PLATFORM);
    for (TomlTableReader entry : every || locked.size() < 2 ? locked : choose(edge, locked, decide)) {
      reached.entries().add(entry);
      for (String extra : extras) {
        if (seen.add(new Visit(entry, extra))) {
          reached.attempt(entry, () -> open.addAll(graph.edges().apply(entry, extra)));
        }
      }
    }
  }

  /// Narrows the versions of a package. Returns none while other dependents may narrow them
  /// further.
  private List<TomlTableReader> choose(DependencyEdge edge, List<TomlTableReader> locked, boolean decide) {
    List<TomlTableReader> left =
        candidates.getOrDefault(edge.name(), locked).stream()
            .filter(entry -> edge.allows().test(version(entry)) && supportsPython(entry))
            .toList();
    conflict |= left.isEmpty();
    if (decide) {
      Optional<Version> highest =
          left.stream().map(entry -> version(entry).withoutLocal()).max(Comparator.naturalOrder());
      left =
          left.stream()
              .filter(entry -> highest.equals(Optional.of(version(entry).withoutLocal())))
              .toList();
      // The source of a dependency can outweigh the order of versions.
      conflict |=
          locked.stream()
                  .map(entry -> entry.tableOrEmpty("source").textIfAny("url"))
                  .distinct()
                  .count()
              > 1;
    }
    candidates.put(edge.name(), left);
    if (!decide && left.size() > 1) {
      undecided.add(edge);
      return List.of();
    }
    return left;
  }

  private boolean supportsPython(TomlTableReader entry) {
    return PoetryConstraint.ofPython(
            entry
                .textIfAny("python-versions")
                .or(() -> entry.textIfAny("requires_python"))
                .orElse("*"))
        .allowsPython(graph.markers());
  }

  private static Version version(TomlTableReader entry) {
    return entry.parsed("version", Version::parse);
  }
}
