package org.asaman.engine.lock;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.LockedBuildTools;
import org.asaman.engine.build.wheel.SourceToolBuilder;
import org.asaman.engine.build.wheel.SourceToolBuilder.OnMissingWheel;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockAssembler;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.build.project.ProjectSdistBuilder;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;

/// Pins one set of build tools for a project's source distribution and its wheel. The lock names
/// neither, so it holds for later commits.
public record ProjectLocker(
    TargetSystem target,
    ProjectSdistBuilder build,
    BuildFrontend frontend,
    LockEntryFactory entries,
    ProgressListener listener) {
  /// What the backend needs for both steps.
  private record Needs(SourcePackage folder, SourcePackage sdist, List<String> dynamic) {}

  /// Keeps the plan's lock if that still holds.
  public BuildLock make(ProjectPlan plan) throws InterruptedException {
    Optional<BuildLock> old = plan.lock();
    ProjectSdistBuilder.ProjectSnapshot folder = build.readProject(plan.folder());
    ResolutionCutoff moment = build.settings().asOf().orElse(ResolutionCutoff.today(Instant.now()));
    if (old.isPresent() && holds(plan, folder, moment)) {
      return old.get().with(target.toolchain());
    }
    Needs needs =
        ask(build.build(ProjectPlan.unlocked(plan.folder(), plan.installer()), folder, moment));

    List<String> requires = LockedBuildTools.sdistAndWheelRequirements(needs.sdist());
    ResolvedBuildRequirements tools =
        entries
            .sourceTools()
            .resolve(
                needs.sdist(),
                Stream.concat(requires.stream(), needs.dynamic().stream())
                    .map(Requirement::parse)
                    .toList(),
                new SourceToolBuilder.ResolveOptions(
                    () -> List.of(moment), plan.installer(), OnMissingWheel.BUILD));
    tools.cutoffWarnings(entries.sources().index()).forEach(listener::warn);
    SortedMap<Release, LockedRequirement> files = new TreeMap<>();
    for (PinnedBuildRequirement pin : tools.pins()) {
      LockedRequirement now = entries.requirement(needs.sdist(), pin);
      files.put(
          pin.release(),
          old.map(lock -> lock.requirements().get(pin.release()))
              .map(before -> before.with(now))
              .orElse(now));
    }
    BuildSystemTable system = needs.sdist().buildSystem();
    LockedPackage entry =
        new LockedPackage(
            SourcePackage.FOLDER,
            /* source= */ Optional.empty(),
            /* requested= */ true,
            tools.cutoff(),
            tools.undatedProjects(),
            system.backend(),
            system.backendPath(),
            requires,
            needs.dynamic(),
            List.copyOf(files.keySet()),
            target.locksLibraries() ? needs.folder().config().libraryLockLines() : List.of(),
            LockedCrates.NONE,
            needs.folder().pins(),
            needs.sdist().installer());
    return BuildLockAssembler.forProject(target.python(), entry, files).with(target.toolchain());
  }

  private boolean holds(ProjectPlan plan, ProjectSdistBuilder.ProjectSnapshot folder, ResolutionCutoff moment)
      throws InterruptedException {
    BuildLock lock = plan.lock().orElseThrow();
    // Other compilers need no other build tools.
    if (!lock.holdsWith(target.toolchain())
        || LockStatus.of(plan, target.python(), build.settings()).differences().stream()
            .anyMatch(one -> one.reason() != LockStatus.Reason.TOOLCHAIN)) {
      return false;
    }
    try {
      Needs _ = ask(build.build(plan, folder, moment));
      return true;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.StaleLock || e.problem() instanceof Problem.BadPin) {
        return false;
      }
      throw e;
    }
  }

  private Needs ask(ProjectSdist made) throws InterruptedException {
    SourcePackage sdist = build.sourcePreparer().prepare(made.wheelPlan());
    BuildFrontend.Attempt wheel = frontend.queryRequirements(sdist, build.toolSelector().select(made.wheelPlan(), sdist));
    listener.onEvent(new ProgressEvent.Waiting(sdist.subject()));
    return new Needs(
        made.buildResult().source(),
        sdist,
        Stream.of(made.buildResult().attempt(), wheel)
            .flatMap(attempt -> attempt.dynamicRequirements().stream())
            .distinct()
            .toList());
  }
}
