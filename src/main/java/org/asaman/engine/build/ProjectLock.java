package org.asaman.engine.build;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.crates.LockedCrates;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.event.Event;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockMaker;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.lockfile.LockedRequirement;
import org.asaman.engine.source.BuildSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;

/// Pins one set of build tools for a project's source distribution and its wheel. The lock names
/// neither, so it holds for later commits.
record ProjectLock(RunParts parts, Path project, InstallerConfig installer) {
  /// What the backend needs for both steps.
  private record Needs(SourcePackage folder, SourcePackage sdist, List<String> dynamic) {}

  BuildLock make(Optional<BuildLock> old) throws InterruptedException {
    ProjectBuild build = new ProjectBuild(parts, project, installer, false);
    AsOf moment = parts.settings.asOf().orElse(AsOf.today(Instant.now()));
    if (old.isPresent() && holds(old.get(), build, moment)) {
      return old.get().with(parts.toolchain.pinned());
    }
    Needs needs = ask(build, build.tools(moment, Optional.empty()));

    List<String> requires = ProjectTools.requires(needs.sdist());
    BuildRequirements tools =
        parts.sourceTools.resolve(
            needs.sdist(),
            Stream.concat(requires.stream(), needs.dynamic().stream())
                .map(Requirement::parse)
                .toList(),
            new RequirementSource.Resolved(() -> List.of(moment), installer, true));
    parts.dateWarnings(tools).forEach(text -> parts.listener.on(new Event.Warning(text)));
    SortedMap<Release, LockedRequirement> files = new TreeMap<>();
    for (BuildPin pin : tools.pins()) {
      LockedRequirement now = LockRun.requirement(parts, needs.sdist(), pin, project);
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
            Optional.empty(),
            true,
            tools.asOf(),
            tools.undated(),
            system.backend(),
            system.backendPath(),
            requires,
            needs.dynamic(),
            List.copyOf(files.keySet()),
            parts.toolchain.isHermetic() ? needs.folder().config().libraryFacts() : List.of(),
            LockedCrates.NONE,
            needs.folder().pins(),
            needs.sdist().installer());
    return LockMaker.make(
            parts.interpreter,
            false,
            new TreeMap<>(Map.of(entry.release(), entry)),
            files,
            Set.of(),
            Set.of())
        .with(parts.toolchain.pinned());
  }

  private boolean holds(BuildLock lock, ProjectBuild build, AsOf moment)
      throws InterruptedException {
    if (!lock.isFor(parts.interpreter)
        || !lock.project().installer().equals(build.tools(moment, Optional.empty()).settings())
        || !lock.hermetic()
            .equals(parts.toolchain.pinned().filter(_ -> parts.toolchain.isHermetic()))
        || (parts.settings.asOf().isPresent()
            && !parts.settings.asOf().equals(lock.project().asOf()))) {
      return false;
    }
    try {
      Needs _ = ask(build, build.tools(moment, Optional.of(lock)));
      return true;
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.StaleLock || e.problem() instanceof Problem.BadPin) {
        return false;
      }
      throw e;
    }
  }

  private Needs ask(ProjectBuild build, ProjectTools tools) throws InterruptedException {
    Job job = build.job(tools);
    SourcePackage sdist = parts.withPins(parts.fitting(parts.source(job)), job.pins());
    Attempts.Attempt wheel = LockRun.ask(parts, sdist, tools.of(sdist, parts));
    parts.listener.on(new Event.Waiting(sdist.subject()));
    return new Needs(
        job.project().orElseThrow().built().source(),
        sdist,
        Stream.of(job.project().orElseThrow().built().attempt(), wheel)
            .flatMap(attempt -> attempt.dynamic().stream())
            .distinct()
            .toList());
  }
}
