package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.pinning.OwnToolProvider;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.OwnProject;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.build.OwnToolStep;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.write.WriteStep;

/// Supplies the only wheels from which uv may set up the build of one of the user's own projects.
final class OwnToolSupply {
  private final WheelBuildService engine;
  private final BuildPlanner planner;
  private final SyncRequest request;
  private final InterpreterFilteredRequirements input;
  private final PythonInterpreter python;
  private final SyncLog log;
  private SyncPlan plan;

  /// Tries to build a project with the wheels at these `--find-links` locations.
  interface Build {
    boolean succeedsWith(List<String> locations);
  }

  OwnToolSupply(
      WheelBuildService engine,
      BuildPlanner planner,
      SyncPlan plan,
      InterpreterFilteredRequirements input,
      PythonInterpreter python,
      SyncLog log) {
    this.engine = engine;
    this.planner = planner;
    this.plan = plan;
    this.request = plan.request();
    this.input = input;
    this.python = python;
    this.log = log;
  }

  /// Throws if uv would fetch a build tool of this project from a URL whose content can change.
  void requirePinnedUrls(Path folder) {
    var _ = OwnProject.read(folder, input).readPinnedUrls();
  }

  /// Runs `build` with the project's tools. It may run twice, with other tools after a failure.
  void supply(Path folder, Build build) throws InterruptedException {
    OwnProject project = OwnProject.read(folder, input);
    Optional<OwnProjectPins> pins = plan.project().findPins(project, python.target());
    if (pins.isPresent()) {
      supplyPinned(project, pins.get(), build);
    } else if (request.build().bundle().isPresent()) {
      boolean _ = build.succeedsWith(request.build().index().findLinks());
    } else {
      supplyAsOfLock(project, build);
    }
  }

  private void supplyPinned(OwnProject project, OwnProjectPins pins, Build build)
      throws InterruptedException {
    try {
      if (build.succeedsWith(fetch(project, pins))) {
        return;
      }
    } catch (AsamanException e) {
      // A tool in the workspace may have a new version.
      if (!(e.problem() instanceof Problem.StaleLock) || !request.mayPin()) {
        throw e;
      }
    }
    plan = new OwnToolStep(engine, planner).askAgain(plan, project);
    OwnProjectPins current = plan.project().findPins(project, python.target()).orElse(pins);
    List<String> tools = fetch(project, current);
    if (!current.equals(pins)) {
      new WriteStep(engine, log).writeLock(plan);
      boolean _ = build.succeedsWith(tools);
    }
  }

  /// Without pins, the project gets tools that existed when the build lock was written. A date from
  /// the lock is the same on every machine, but its tools may be too old for the project.
  private void supplyAsOfLock(OwnProject project, Build build) throws InterruptedException {
    Optional<Instant> committed =
        FileAccessTracker.runUntracked(() ->
            new ProjectGit(request.root(), engine.environment())
                .findLastCommitTime(request.lockFile()));
    // Nobody reviews the lock's dates, so a later one counts only if no older tool resolves.
    Instant cooled = OwnProjects.findCooledDate(request);
    List<Instant> dates =
        Stream.concat(findNewestDate().stream(), committed.stream())
            .map(date -> Collections.min(List.of(date, cooled, committed.orElse(cooled))))
            .toList();
    List<Release> tried = List.of();
    for (int first = 0; first < Math.max(1, dates.size()); first++) {
      List<ExcludeNewerCutoff> rest =
          toCutoffs(
              Stream.concat(
                  dates.stream().skip(first),
                  committed.map(Stream::of).orElseGet(() -> Stream.of(cooled, Instant.now()))));
      OwnProjectPins pins = provider(Optional.of(rest.getFirst())).pin(project, rest);
      List<Release> tools = pins.entry().buildRequirements();
      if (!tools.equals(tried) && build.succeedsWith(fetch(project, pins))) {
        return;
      }
      tried = tools;
    }
  }

  private List<ExcludeNewerCutoff> toCutoffs(Stream<Instant> dates) {
    return request
        .build()
        .settings()
        .cutoff()
        .map(List::of)
        .orElseGet(() ->
            dates
                .map(date -> date.truncatedTo(ChronoUnit.SECONDS))
                .distinct()
                .map(date -> new ExcludeNewerCutoff(date, ExcludeNewerCutoff.Reason.INSTALLER))
                .toList());
  }

  private Optional<Instant> findNewestDate() {
    return plan.project().currentLock().stream()
        .flatMap(lock -> lock.allLocks().stream())
        .flatMap(OwnToolSupply::listDates)
        .max(Comparator.naturalOrder())
        .map(date -> ExcludeNewerCutoff.ofCommit(date, python).instant());
  }

  private static Stream<Instant> listDates(BuildLock lock) {
    return Stream.concat(
        lock.packages().values().stream()
            .flatMap(entry -> entry.cutoff().map(ExcludeNewerCutoff::instant).stream()),
        Stream.concat(
                lock.packages().values().stream().map(LockedPackage::sdist),
                lock.publishedWheels().stream())
            .flatMap(file -> file.uploadTime().stream()));
  }

  private List<String> fetch(OwnProject project, OwnProjectPins pins) {
    if (pins.entry().buildRequirements().isEmpty()) {
      return List.of();
    }
    var _ = engine.importBundle(request.build());
    DiskCacheStore store = engine.store();
    Path folder = store.createTempFolder("tools").toAbsolutePath();
    for (BuildToolWheel wheel :
        provider(pins.entry().cutoff()).fetch(project, pins, request.lockFile())) {
      Path file = folder.resolve(wheel.fileName());
      ExceptionTranslator.write(file, () -> Files.copy(store.verifiedPath(wheel.digest()), file));
    }
    return List.of(folder.toUri().toString());
  }

  /// A server may have no sandbox. It needs none, as the build of the project will have none.
  private OwnToolProvider provider(Optional<ExcludeNewerCutoff> date) {
    BuildRequest build = request.build();
    try {
      engine.requireSandbox(build);
    } catch (AsamanException _) {
      build = build.withSandbox(SandboxKind.NONE);
    }
    return engine.ownTools(
        planner.planOnHost(build, input, python),
        request.lockFile(),
        date.map(ExcludeNewerCutoff::instant),
        CachePolicy.USE,
        planner);
  }
}
