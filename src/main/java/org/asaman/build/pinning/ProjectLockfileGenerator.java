package org.asaman.build.pinning;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.LocalProjectBuildPlan;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.project.LocalProjectSdist;
import org.asaman.build.steps.project.ProjectSdistBuilder;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.OnMissingWheel;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.ResolveOptions;
import org.asaman.build.steps.wheel.LockedBuildTools;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// Creates `pyproject.build.toml`, the lock file that pins a local project's build tools. The file
/// does not pin the project's source code, so it stays valid for later commits.
public record ProjectLockfileGenerator(
    TargetSystem target,
    ProjectSdistBuilder sdistBuilder,
    BuildFrontend frontend,
    LockEntryFactory entryFactory,
    ProgressListener listener) {
  /// The result of asking a local project's build backend for its requirements.
  ///
  /// @param folder the project's source folder
  /// @param sdist the sdist built from that folder
  /// @param dynamicRequires the combined results of `get_requires_for_build_sdist` and
  ///   `get_requires_for_build_wheel`
  private record BackendRequirements(
      SourcePackage folder, SourcePackage sdist, List<String> dynamicRequires) {}

  /// Computes the content of the project's build lock file. Keeps the previously pinned versions if
  /// they are still valid.
  public BuildLock lock(LocalProjectBuildPlan plan) throws InterruptedException {
    Optional<BuildLock> oldLock = plan.lock();
    ProjectSdistBuilder.ProjectSnapshot snapshot = sdistBuilder.readProject(plan.folder());
    ExcludeNewerCutoff cutoff =
        sdistBuilder.settings().cutoff().orElse(ExcludeNewerCutoff.today(Instant.now()));
    if (oldLock.isPresent() && isLockValid(plan, snapshot, cutoff)) {
      return oldLock.get().withToolchain(target.toolchain());
    }
    BackendRequirements requirements =
        queryBackend(
            sdistBuilder.build(
                LocalProjectBuildPlan.unlocked(plan.folder(), plan.installer()), snapshot, cutoff));

    List<String> requires = LockedBuildTools.sdistAndWheelRequirements(requirements.sdist());
    List<Requirement> allRequires =
        Stream.concat(requires.stream(), requirements.dynamicRequires().stream())
            .map(Requirement::parse)
            .toList();
    ResolveOptions options =
        new ResolveOptions(() -> List.of(cutoff), plan.installer(), OnMissingWheel.BUILD);
    ResolvedBuildRequirements tools =
        entryFactory.sourceToolBuilder().resolve(requirements.sdist(), allRequires, options);
    tools.cutoffWarnings(entryFactory.sourceFetcher().index()).forEach(listener::warn);
    SortedMap<Release, LockedBuildRequirement> lockedTools = new TreeMap<>();
    for (PinnedBuildRequirement pin : tools.pins()) {
      LockedBuildRequirement newTool = entryFactory.toolEntry(requirements.sdist(), pin);
      lockedTools.put(
          pin.release(),
          oldLock
              .map(lock -> lock.requirements().get(pin.release()))
              .map(oldTool -> oldTool.merge(newTool))
              .orElse(newTool)
              .withPrebuiltWheelReason(Optional.empty()));
    }
    PyprojectBuildSystem buildSystem = requirements.sdist().buildSystem();
    LockedPackage entry =
        new LockedPackage(
            SourcePackage.PLACEHOLDER_RELEASE,
            /* source= */ Optional.empty(),
            /* requested= */ true,
            tools.cutoff(),
            tools.undatedProjects(),
            buildSystem.backend(),
            buildSystem.backendPath(),
            requires,
            requirements.dynamicRequires(),
            List.copyOf(lockedTools.keySet()),
            target.locksLibraries() ? requirements.folder().config().libraryLockLines() : List.of(),
            LockedCrates.NONE,
            requirements.folder().pins(),
            requirements.sdist().installer());
    return BuildLock.ofProject(LockedInterpreter.of(target.python()), entry, lockedTools)
        .withToolchain(target.toolchain());
  }

  private boolean isLockValid(
      LocalProjectBuildPlan plan,
      ProjectSdistBuilder.ProjectSnapshot snapshot,
      ExcludeNewerCutoff cutoff)
      throws InterruptedException {
    BuildLock lock = plan.lock().orElseThrow();
    // With --hermetic, a change of compilers invalidates the pinned build tools. Without --hermetic
    // it does not, so the second condition ignores TOOLCHAIN differences.
    if (!lock.isValidWithToolchain(target.toolchain())
        || BuildLockStalenessReport.of(plan, target.python(), sdistBuilder.settings())
            .differences()
            .stream()
            .anyMatch(
                difference -> difference.reason() != BuildLockStalenessReport.Reason.TOOLCHAIN)) {
      return false;
    }
    try {
      BackendRequirements _ = queryBackend(sdistBuilder.build(plan, snapshot, cutoff));
      return true;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.StaleLock || e.problem() instanceof Problem.InvalidPin) {
        return false;
      }
      throw e;
    }
  }

  private BackendRequirements queryBackend(LocalProjectSdist projectSdist)
      throws InterruptedException {
    SourcePackage sdist = sdistBuilder.sourcePreparer().prepare(projectSdist.wheelPlan());
    BuildFrontend.Attempt wheelAttempt =
        frontend.queryRequirements(
            sdist, sdistBuilder.toolSelector().select(projectSdist.wheelPlan(), sdist));
    listener.onEvent(new ProgressEvent.Waiting(sdist.subject()));
    return new BackendRequirements(
        projectSdist.buildResult().source(),
        sdist,
        Stream.of(projectSdist.buildResult().attempt(), wheelAttempt)
            .flatMap(attempt -> attempt.dynamicRequirements().stream())
            .distinct()
            .toList());
  }
}
