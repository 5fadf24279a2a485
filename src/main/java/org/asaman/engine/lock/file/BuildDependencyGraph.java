package org.asaman.engine.lock.file;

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
import java.util.stream.Collectors;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.formats.requirements.Release;

/// The build dependencies between the packages of a lock, which determine the build order.
///
/// A package depends on everything in its build environment. A tool that `--allow-binary` names has
/// no dependencies. A seed is a tool whose published wheel breaks a bootstrap cycle: its own
/// transitive dependencies are built with that wheel, and all other packages get the wheel built
/// from source.
public final class BuildDependencyGraph {
  private final BuildLock lock;
  private final Map<Release, Set<Release>> transitiveCache = new ConcurrentHashMap<>();

  public BuildDependencyGraph(BuildLock lock) {
    this.lock = lock;
  }

  /// Returns the releases in a package's build environment, or an empty list if the lock does not
  /// build the package.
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

  /// Returns where the wheel of `dependency` comes from when `dependent` is built with
  /// `--build-deps=source`.
  public BuildToolWheel.Origin origin(Release dependent, Release dependency) {
    return lock.requirement(dependency)
        .binaryOrigin()
        .filter(origin ->
            origin == BuildToolWheel.Origin.ALLOWED
                || transitiveDependencies(dependency).contains(dependent))
        .orElse(BuildToolWheel.Origin.SOURCE);
  }

  /// Returns the dependencies that must be built from source before `dependent`.
  public Set<Release> sourceDependencies(Release dependent) {
    return dependencies(dependent).stream()
        .filter(dependency -> origin(dependent, dependency) == BuildToolWheel.Origin.SOURCE)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns a dependency cycle, in which each package depends on the next and the last on the
  /// first, or an empty list if there is none. A package that depends on itself is a cycle of one.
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
      // Remove the package only if it has no remaining dependencies.
      if (remaining.remove(release, Set.of())) {
        for (Release dependent : dependents.getOrDefault(release, List.of())) {
          remaining.getOrDefault(dependent, new TreeSet<>()).remove(release);
          queue.add(dependent);
        }
      }
    }
    return remaining.isEmpty() ? List.of() : traceCycle(remaining);
  }

  /// Follows dependencies until a package repeats. That always happens, because every remaining
  /// package depends on a remaining package.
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
    Set<Release> visited = new LinkedHashSet<>();
    Deque<Release> stack = new ArrayDeque<>(List.of(start));
    while (!stack.isEmpty()) {
      for (Release dependency : dependencies(stack.pop())) {
        if (!lock.requirement(dependency).isBinaryAllowed() && visited.add(dependency)) {
          stack.push(dependency);
        }
      }
    }
    return visited;
  }
}
