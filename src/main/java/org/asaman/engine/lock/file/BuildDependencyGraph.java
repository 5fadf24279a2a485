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

/// Who needs whom to be built, and in which order all of it can be.
///
/// A package needs all that its environment holds. What is allowed as a wheel needs nothing. A seed
/// is taken as a wheel by those that it needs itself, directly or not; all others take the one that
/// is built here.
public final class BuildDependencyGraph {
  private final BuildLock lock;
  private final Map<Release, Set<Release>> reachable = new ConcurrentHashMap<>();

  public BuildDependencyGraph(BuildLock lock) {
    this.lock = lock;
  }

  /// All that is in the environment of a package; nothing of what is only taken as a wheel.
  public List<Release> needs(Release release) {
    return Optional.ofNullable(lock.packages().get(release))
        .map(LockedPackage::buildRequirements)
        .orElse(List.of());
  }

  SortedSet<Release> neededBy(Release release) {
    return lock.packages().values().stream()
        .filter(locked -> locked.buildRequirements().contains(release))
        .map(LockedPackage::release)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Where the wheel of a build requirement comes from when `user` is built in a chain from source.
  public BuildToolWheel.Origin origin(Release user, Release needed) {
    return lock.requirement(needed)
        .binary()
        .filter(why -> why == BuildToolWheel.Origin.ALLOWED || reachable(needed).contains(user))
        .orElse(BuildToolWheel.Origin.SOURCE);
  }

  public Set<Release> builtBefore(Release user) {
    return needs(user).stream()
        .filter(needed -> origin(user, needed) == BuildToolWheel.Origin.SOURCE)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Some packages of which each needs the next and the last the first, or one that needs itself;
  /// empty if there is an order.
  List<Release> cycle() {
    Map<Release, Set<Release>> left = new TreeMap<>();
    Map<Release, List<Release>> users = new TreeMap<>();
    for (Release user : lock.packages().keySet()) {
      Set<Release> before = builtBefore(user);
      before.retainAll(lock.packages().keySet());
      before.forEach(needed -> users.computeIfAbsent(needed, _ -> new ArrayList<>()).add(user));
      left.put(user, before);
    }
    Deque<Release> open = new ArrayDeque<>(left.keySet());
    while (!open.isEmpty()) {
      Release release = open.remove();
      if (left.remove(release, Set.of())) { // it needs nothing of what is left
        for (Release user : users.getOrDefault(release, List.of())) {
          left.getOrDefault(user, new TreeSet<>()).remove(release);
          open.add(user);
        }
      }
    }
    return left.isEmpty() ? List.of() : walk(left);
  }

  /// Every package that is left needs one that is left: going on long enough comes round.
  private static List<Release> walk(Map<Release, Set<Release>> left) {
    LinkedHashSet<Release> way = new LinkedHashSet<>();
    Release at = left.keySet().iterator().next();
    while (way.add(at)) {
      at = left.getOrDefault(at, Set.of()).stream().findFirst().orElseThrow();
    }
    List<Release> cycle = new ArrayList<>(way);
    return List.copyOf(cycle.subList(cycle.indexOf(at), cycle.size()));
  }

  boolean isInCycle(Release release) {
    return reachable(release).contains(release);
  }

  private Set<Release> reachable(Release from) {
    return reachable.computeIfAbsent(from, this::reach);
  }

  private Set<Release> reach(Release from) {
    Set<Release> seen = new LinkedHashSet<>();
    Deque<Release> open = new ArrayDeque<>(List.of(from));
    while (!open.isEmpty()) {
      for (Release needed : needs(open.pop())) {
        if (!lock.requirement(needed).isAllowed() && seen.add(needed)) {
          open.push(needed);
        }
      }
    }
    return seen;
  }
}
