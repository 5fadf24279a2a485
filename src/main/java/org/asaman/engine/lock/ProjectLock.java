package org.asaman.engine.lock;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.LockedTools;
import org.asaman.engine.build.wheel.SourceTools;
import org.asaman.engine.build.wheel.SourceTools.OnMissingWheel;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.AsOf;
import org.asaman.engine.buildenv.resolver.BuildPin;
import org.asaman.engine.buildenv.resolver.BuildRequirements;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.Frontend;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockMaker;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedRequirement;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.build.project.ProjectBuild;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.source.sdist.BuildSystem;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;

/// Pins one set of build tools for a project's source distribution and its wheel. The lock names
/// neither, so it holds for later commits.
public record ProjectLock(
    TargetSystem target,
    ProjectBuild build,
    Frontend frontend,
    LockEntries entries,
    Listener listener) {
  /// What the backend needs for both steps.
  private record Needs(SourcePackage folder, SourcePackage sdist, List<String> dynamic) {}

  /// Keeps the plan's lock if that still holds.
  public BuildLock make(ProjectPlan plan) throws InterruptedException {
    Optional<BuildLock> old = plan.lock();
    ProjectBuild.Folder folder = build.read(plan.folder());
    AsOf moment = build.settings().asOf().orElse(AsOf.today(Instant.now()));
    if (old.isPresent() && holds(plan, folder, moment)) {
      return old.get().with(target.toolchain());
    }
    Needs needs =
        ask(build.sdist(ProjectPlan.unlocked(plan.folder(), plan.installer()), folder, moment));

    List<String> requires = LockedTools.requires(needs.sdist());
    BuildRequirements tools =
        entries
            .sourceTools()
            .resolve(
                needs.sdist(),
                Stream.concat(requires.stream(), needs.dynamic().stream())
                    .map(Requirement::parse)
                    .toList(),
                new SourceTools.Choice(
                    () -> List.of(moment), plan.installer(), OnMissingWheel.BUILD));
    tools.dateWarnings(entries.sources().index()).forEach(listener::warn);
    SortedMap<Release, LockedRequirement> files = new TreeMap<>();
    for (BuildPin pin : tools.pins()) {
      LockedRequirement now = entries.requirement(needs.sdist(), pin);
      files.put(
          pin.release(),
          old.map(lock -> lock.requirements().get(pin.release()))
              .map(before -> before.with(now))
              .orElse(now));
    }
    BuildSystem system = needs.sdist().buildSystem();
    LockedPackage entry =
        new LockedPackage(
            SourcePackage.FOLDER,
            /* source= */ Optional.empty(),
            /* requested= */ true,
            tools.asOf(),
            tools.undated(),
            system.backend(),
            system.backendPath(),
            requires,
            needs.dynamic(),
            List.copyOf(files.keySet()),
            target.locksLibraries() ? needs.folder().config().libraryFacts() : List.of(),
            LockedCrates.NONE,
            needs.folder().pins(),
            needs.sdist().installer());
    return LockMaker.forProject(target.python(), entry, files).with(target.toolchain());
  }

  private boolean holds(ProjectPlan plan, ProjectBuild.Folder folder, AsOf moment)
      throws InterruptedException {
    BuildLock lock = plan.lock().orElseThrow();
    // Other compilers need no other build tools.
    if (!lock.holdsWith(target.toolchain())
        || LockStatus.of(plan, target.python(), build.settings()).differences().stream()
            .anyMatch(one -> one.reason() != LockStatus.Reason.TOOLCHAIN)) {
      return false;
    }
    try {
      Needs _ = ask(build.sdist(plan, folder, moment));
      return true;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.StaleLock || e.problem() instanceof Problem.BadPin) {
        return false;
      }
      throw e;
    }
  }

  private Needs ask(ProjectSdist made) throws InterruptedException {
    SourcePackage sdist = build.sources().fetch(made.wheel());
    Frontend.Attempt wheel = frontend.ask(sdist, build.tools().of(made.wheel(), sdist));
    listener.on(new Event.Waiting(sdist.subject()));
    return new Needs(
        made.built().source(),
        sdist,
        Stream.of(made.built().attempt(), wheel)
            .flatMap(attempt -> attempt.dynamic().stream())
            .distinct()
            .toList());
  }
}
