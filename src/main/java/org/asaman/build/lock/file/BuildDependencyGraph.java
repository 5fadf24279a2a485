package org.asaman.build.lock.file;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.requirements.Release;
import org.asaman.host.pins.BuildToolWheel;

/// Describes which build tools each package in a build lock needs, so that the tools can be built
/// first. A tool that is downloaded as a wheel (`--allow-binary`) needs no build tools itself.
///
/// Two tools A and B may need each other. The user can break that cycle with the option `--seed A`.
/// asaman then builds B with a prebuilt A, and builds A from source with that B. Packages outside
/// the cycle use the A that was built from source.
public final class BuildDependencyGraph {
  private final BuildLock lock;
  private final Map<Release, Set<Release>> transitiveCache = new ConcurrentHashMap<>();

  public BuildDependencyGraph(BuildLock lock) {
    this.lock = lock;
  }

  /// Returns the build tools that a package needs, or an empty list if the package is not built
  /// from source.
  public List<Release> dependencies(Release release) {
    return Optional.ofNullable(lock.packages().get(release))
        .map(LockedPackage::buildRequirements)
        .orElse(List.of());
  }

  SortedSet<Release> dependents(Release release) {
    return lock.packages().values().stream()
        .filter(entry -> entry.buildRequirements().contains(release))
        .map(LockedPackage::release)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Decides whether to build a tool from source or to download its wheel. With
  /// `--build-deps=source`, a tool is downloaded in only two cases:
  /// - The user passed it to `--allow-binary`.
  /// - The user passed it to `--seed` to break a dependency cycle, and `requiredBy` is part of that
  ///   cycle.
  ///
  /// @param requiredBy the package whose build needs the tool
  public BuildToolWheel.Origin origin(Release requiredBy, Release tool) {
    return lock.requirement(tool)
        .prebuiltWheelReason()
        .filter(origin ->
            origin == BuildToolWheel.Origin.ALLOWED
                || transitiveDependencies(tool).contains(requiredBy))
        .orElse(BuildToolWheel.Origin.SOURCE);
  }

  /// Returns the dependencies that must be built from source before `dependent`.
  public Set<Release> sourceDependencies(Release dependent) {
    return dependencies(dependent).stream()
        .filter(dependency -> origin(dependent, dependency) == BuildToolWheel.Origin.SOURCE)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns a dependency cycle, or an empty list if there is none. For example, `[a, b]` means
  /// that a needs b and b needs a. `[a]` means that a needs itself.
  List<Release> findCycle() {
    Map<Release, Set<Release>> remaining = new TreeMap<>();
    Map<Release, List<Release>> dependents = new TreeMap<>();
    for (Release dependent : lock.packages().keySet()) {
      Set<Release> dependencies = sourceDependencies(dependent);
      dependencies.retainAll(lock.packages().keySet());
      dependencies.forEach(dependency ->
          dependents.computeIfAbsent(dependency, _ -> new ArrayList<>()).add(dependent));
      remaining.put(dependent, dependencies);
    }
    Deque<Release> queue = new ArrayDeque<>(remaining.keySet());
    while (!queue.isEmpty()) {
      Release release = queue.remove();
      // Topological sort: remove a package once all of its dependencies have been removed. Packages
      // in a cycle are never removed.
      if (remaining.remove(release, Set.of())) {
        for (Release dependent : dependents.getOrDefault(release, List.of())) {
          remaining.getOrDefault(dependent, new TreeSet<>()).remove(release);
          queue.add(dependent);
        }
      }
    }
    return remaining.isEmpty() ? List.of() : traceCycle(remaining);
  }

  /// Returns a cycle by following dependencies until a package repeats. Every package in
  /// `remaining` must have a dependency in `remaining`, so the walk cannot reach a dead end.
  private static List<Release> traceCycle(Map<Release, Set<Release>> remaining) {
    LinkedHashSet<Release> path = new LinkedHashSet<>();
    Release current = remaining.keySet().iterator().next();
    while (path.add(current)) {
      current = remaining.getOrDefault(current, Set.of()).stream().findFirst().orElseThrow();
    }
    List<Release> cycle = new ArrayList<>(path);
    return List.copyOf(cycle.subList(cycle.indexOf(current), cycle.size()));
  }

  boolean isInCycle(Release release) {
    return transitiveDependencies(release).contains(release);
  }

  private Set<Release> transitiveDependencies(Release start) {
    return transitiveCache.computeIfAbsent(start, this::collectDependencies);
  }

  private Set<Release> collectDependencies(Release start) {
    Function<Release, Stream<Release>> toolsToBuild =
        release ->
            dependencies(release).stream()
                .filter(tool -> !lock.requirement(tool).isBinaryAllowed());
    return Graphs.findReachable(toolsToBuild.apply(start), toolsToBuild);
  }
}
