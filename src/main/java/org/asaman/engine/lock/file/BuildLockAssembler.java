package org.asaman.engine.lock.file;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Puts a lock together out of packages and the files of their build requirements.
public final class BuildLockAssembler {
  private BuildLockAssembler() {}

  /// A lock that holds just what its packages need.
  ///
  /// @param binaries projects that are taken as wheels in a chain from source
  /// @throws AsamanException with every cycle that no seed breaks
  public static BuildLock make(
      Interpreter interpreter,
      boolean fromSource,
      SortedMap<Release, LockedPackage> packages,
      SortedMap<Release, LockedRequirement> requirements,
      Set<ProjectName> seeds,
      Set<ProjectName> binaries) {
    Set<Release> needed = new TreeSet<>();
    packages.values().forEach(locked -> needed.addAll(locked.buildRequirements()));
    SortedMap<Release, LockedRequirement> used = new TreeMap<>(requirements);
    used.keySet().retainAll(needed);
    used.replaceAll((release, requirement) ->
        requirement.with(
            fromSource && binaries.contains(release.name())
                ? Optional.of(BuildToolWheel.Origin.ALLOWED)
                : Optional.empty()));
    BuildLock lock = new BuildLock(LockedInterpreter.of(interpreter), fromSource, packages, used);
    if (!fromSource) {
      return lock;
    }
    AsamanException.throwIfAny(unbrokenCycles(lock, seeds));
    return markSeeds(lock, seeds);
  }

  /// The lock of a project's own build tools, which has no chain of tools built from source.
  public static BuildLock forProject(
      Interpreter interpreter,
      LockedPackage project,
      SortedMap<Release, LockedRequirement> requirements) {
    return make(
        interpreter,
        /* fromSource= */ false,
        new TreeMap<>(Map.of(project.release(), project)),
        requirements,
        /* seeds= */ Set.of(),
        /* binaries= */ Set.of());
  }

  /// Marks the seeds of a chain: of the projects that may be one, the releases that are in a cycle.
  static BuildLock markSeeds(BuildLock lock, Set<ProjectName> seeds) {
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    SortedMap<Release, LockedRequirement> requirements = new TreeMap<>(lock.requirements());
    requirements.replaceAll((release, requirement) -> {
      boolean seed =
          requirement.binary().isEmpty()
              && seeds.contains(release.name())
              && graph.isInCycle(release);
      return seed ? requirement.with(Optional.of(BuildToolWheel.Origin.SEED)) : requirement;
    });
    return new BuildLock(lock.interpreter(), lock.fromSource(), lock.packages(), requirements);
  }

  /// The cycles that no seed breaks, each as a problem that names what would: a package that needs
  /// itself, as nothing else helps there, or the one that needs the least.
  static List<Problem> unbrokenCycles(BuildLock lock, Set<ProjectName> seeds) {
    List<Problem> problems = new ArrayList<>();
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    Set<ProjectName> assumed = new TreeSet<>(seeds);
    while (true) {
      List<Release> cycle = new BuildDependencyGraph(markSeeds(lock, assumed)).cycle();
      if (cycle.isEmpty()) {
        return problems;
      }
      ProjectName seed =
          Collections.min(
                  cycle,
                  Comparator.comparingInt(
                      r -> graph.needs(r).contains(r) ? 0 : graph.needs(r).size()))
              .name();
      problems.add(new Problem.Cycle(cycle.stream().map(Release::subject).toList(), seed.value()));
      assumed.add(seed);
    }
  }
}
