package org.asaman.build.lock.file;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.python.PythonInterpreter;

/// Assembles a [BuildLock] from packages and their pinned build requirements.
public final class BuildLockAssembler {
  private BuildLockAssembler() {}

  /// Creates a [BuildLock] for the given packages, leaving out unused build requirements.
  ///
  /// @param seeds the build tools that may be downloaded as wheels to break a dependency cycle
  ///   (`--seed`)
  /// @param allowedBinaries the build tools that are always downloaded as wheels (`--allow-binary`)
  /// @throws AsamanException if a dependency cycle cannot be broken
  public static BuildLock assemble(
      PythonInterpreter interpreter,
      boolean fromSource,
      SortedMap<Release, LockedPackage> packages,
      SortedMap<Release, LockedBuildRequirement> requirements,
      Set<ProjectName> seeds,
      Set<ProjectName> allowedBinaries,
      PackageSettingsFile settingsFile) {
    Set<Release> requiredReleases = new TreeSet<>();
    packages.values().forEach(entry -> requiredReleases.addAll(entry.buildRequirements()));
    SortedMap<Release, LockedBuildRequirement> usedRequirements = new TreeMap<>(requirements);
    usedRequirements.keySet().retainAll(requiredReleases);
    usedRequirements.replaceAll((release, requirement) ->
        requirement.withPrebuiltWheelReason(
            fromSource && allowedBinaries.contains(release.name())
                ? Optional.of(BuildToolWheel.Origin.ALLOWED)
                : Optional.empty()));
    BuildLock lock =
        new BuildLock(LockedInterpreter.of(interpreter), fromSource, packages, usedRequirements);
    if (!fromSource) {
      return lock;
    }
    AsamanException.throwIfAny(findUnbrokenCycles(lock, seeds, settingsFile));
    return markSeeds(lock, seeds);
  }

  /// Returns a copy of `lock` in which the seeds are marked. A seed is a build tool that is
  /// downloaded as a prebuilt wheel to break a dependency cycle.
  ///
  /// @param seeds the tools that the user passed to `--seed`. Only those that are part of a cycle
  ///   are marked
  static BuildLock markSeeds(BuildLock lock, Set<ProjectName> seeds) {
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    SortedMap<Release, LockedBuildRequirement> requirements = new TreeMap<>(lock.requirements());
    requirements.replaceAll((release, requirement) -> {
      boolean isSeed =
          requirement.prebuiltWheelReason().isEmpty()
              && seeds.contains(release.name())
              && graph.isInCycle(release);
      return isSeed
          ? requirement.withPrebuiltWheelReason(Optional.of(BuildToolWheel.Origin.SEED))
          : requirement;
    });
    return new BuildLock(lock.interpreter(), lock.fromSource(), lock.packages(), requirements);
  }

  /// Returns an error for each dependency cycle among the build tools. Each error suggests a tool
  /// to pass to `--seed`, which breaks the cycle by using the tool's published wheel.
  ///
  /// @param seeds the tools already passed to `--seed`; cycles that contain one are not reported
  static List<Problem> findUnbrokenCycles(
      BuildLock lock, Set<ProjectName> seeds, PackageSettingsFile settingsFile) {
    List<Problem> problems = new ArrayList<>();
    BuildDependencyGraph graph = new BuildDependencyGraph(lock);
    Set<ProjectName> assumedSeeds = new TreeSet<>(seeds);
    while (true) {
      List<Release> cycle = new BuildDependencyGraph(markSeeds(lock, assumedSeeds)).findCycle();
      if (cycle.isEmpty()) {
        return problems;
      }
      // Suggest a "seed": a tool to download as a wheel, which breaks the cycle. Prefer a tool that
      // needs itself to build, because it must be downloaded anyway. Otherwise choose the tool with
      // the fewest build requirements.
      ToIntFunction<Release> cost =
          tool -> graph.dependencies(tool).contains(tool) ? 0 : graph.dependencies(tool).size();
      ProjectName seed = Collections.min(cycle, Comparator.comparingInt(cost)).name();
      assumedSeeds.add(seed);
      problems.add(
          new Problem.DependencyCycle(
              cycle.stream().map(Release::displayName).toList(),
              settingsFile.globalHint(
                  "to break the cycle with a published wheel",
                  "seed",
                  assumedSeeds.stream().map(ProjectName::value).toList())));
    }
  }
}
