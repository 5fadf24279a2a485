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
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Assembles a [BuildLock] from package entries and their locked build requirements.
public final class BuildLockAssembler {
  private BuildLockAssembler() {}

  /// Creates a build lock for `packages`. Entries of `requirements` that no package needs are
  /// dropped.
  ///
  /// @param seeds the build tools named by `--seed`, whose published wheels may be used to break a
  ///   dependency cycle
  /// @param allowedBinaries the build tools named by `--allow-binary`, which are always downloaded
  ///   as wheels
  /// @throws AsamanException if a dependency cycle remains; the error lists all such cycles
  public static BuildLock assemble(
      PythonInterpreter interpreter,
      boolean fromSource,
      SortedMap<Release, LockedPackage> packages,
      SortedMap<Release, LockedBuildRequirement> requirements,
      Set<ProjectName> seeds,
      Set<ProjectName> allowedBinaries) {
    Set<Release> requiredReleases = new TreeSet<>();
    packages.values().forEach(entry -> requiredReleases.addAll(entry.buildRequirements()));
    SortedMap<Release, LockedBuildRequirement> usedRequirements = new TreeMap<>(requirements);
    usedRequirements.keySet().retainAll(requiredReleases);
    usedRequirements.replaceAll((release, requirement) ->
        requirement.withBinaryOrigin(
            fromSource && allowedBinaries.contains(release.name())
                ? Optional.of(BuildToolWheel.Origin.ALLOWED)
                : Optional.empty()));
    BuildLock lock =
        new BuildLock(LockedInterpreter.of(interpreter), fromSource, packages, usedRequirements);
    if (!fromSource) {
      return lock;
    }
    AsamanException.throwIfAny(findUnbrokenCycles(lock, seeds));
    return markSeeds(lock, seeds);
  }

  /// Creates the content of `pyproject.build.toml`, which pins a local project's build tools.
  /// `--build-deps=source` does not apply to this file.
  public static BuildLock forProject(
      PythonInterpreter interpreter,
      LockedPackage project,
      SortedMap<Release, LockedBuildRequirement> requirements) {
    return assemble(
        interpreter,
        /* fromSource= */ false,
        new TreeMap<>(Map.of(project.release(), project)),
        requirements,
        /* seeds= */ Set.of(),
        /* allowedBinaries= */ Set.of());
  }

  /// Returns a copy of the lock that marks the build tools whose published wheels break dependency
  /// cycles.
  ///
  /// @param seeds the tools named by `--seed`. A tool that is not part of a cycle is ignored
  static BuildLock markSeeds(BuildLock lock, Set<ProjectName> seeds) {
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    SortedMap<Release, LockedBuildRequirement> requirements = new TreeMap<>(lock.requirements());
    requirements.replaceAll((release, requirement) -> {
      boolean isSeed =
          requirement.binaryOrigin().isEmpty()
              && seeds.contains(release.name())
              && graph.isInCycle(release);
      return isSeed
          ? requirement.withBinaryOrigin(Optional.of(BuildToolWheel.Origin.SEED))
          : requirement;
    });
    return new BuildLock(lock.interpreter(), lock.fromSource(), lock.packages(), requirements);
  }

  /// Returns an error for each cycle of build tools that need each other. A cycle is fine if one of
  /// its tools is in `seeds`, because that tool's published wheel is used first.
  ///
  /// Each error suggests a tool to pass to `--seed`. If a tool needs itself, it is the only choice.
  /// Otherwise the tool with the fewest dependencies is suggested.
  static List<Problem> findUnbrokenCycles(BuildLock lock, Set<ProjectName> seeds) {
    List<Problem> problems = new ArrayList<>();
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    Set<ProjectName> assumedSeeds = new TreeSet<>(seeds);
    while (true) {
      List<Release> cycle = new BuildDependencyGraph(markSeeds(lock, assumedSeeds)).findCycle();
      if (cycle.isEmpty()) {
        return problems;
      }
      ProjectName seed =
          Collections.min(
                  cycle,
                  Comparator.comparingInt(release ->
                      graph.dependencies(release).contains(release)
                          ? 0
                          : graph.dependencies(release).size()))
              .name();
      problems.add(
          new Problem.DependencyCycle(
              cycle.stream().map(Release::displayName).toList(), seed.value()));
      assumedSeeds.add(seed);
    }
  }
}
