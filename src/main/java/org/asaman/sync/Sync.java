package org.asaman.sync;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.cache.RunInputs;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.FolderLock;
import org.asaman.sync.build.BundleCheck;
import org.asaman.sync.build.CrateUpgradeStep;
import org.asaman.sync.build.FetchStep;
import org.asaman.sync.build.LongBuildPolicy;
import org.asaman.sync.build.MuslImageCheck;
import org.asaman.sync.build.SyncBuilder;
import org.asaman.sync.check.MalwareCheck;
import org.asaman.sync.install.EnvironmentReport;
import org.asaman.sync.install.InstallStep;
import org.asaman.sync.install.InstallTarget;
import org.asaman.sync.install.ProjectEnvironment;
import org.asaman.sync.install.StoppedReleases;
import org.asaman.sync.install.WheelHasher;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.BetterWheelFinder;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.CommandLineOptions;
import org.asaman.sync.read.CondaDateCheck;
import org.asaman.sync.read.OutdatedInputCheck;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.UnsavedOptionCheck;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.update.UpdateScope;
import org.asaman.sync.update.UpdateStep;
import org.asaman.sync.write.SettingsWriter;
import org.asaman.sync.write.WriteStep;

/// Runs `asaman sync`: builds wheels for the locked dependencies, and installs them.
///
/// Each step does only what is left to do, so the next run finishes one that was stopped.
///
/// @param changes receives each change of a file or of the environment
/// @param requests combines the command-line options with a project's settings
/// @param command the command line, for hints that add an option to it
/// @param unsavableOptions the options of `asaman run` that must agree with the settings
public record Sync(
    WheelBuildService engine,
    PublishedWheelChecker publishedWheels,
    ProgressListener listener,
    Consumer<SyncChange> changes,
    boolean quiet,
    Function<ProjectLayout, SyncRequest> requests,
    List<String> command,
    List<String> unsavableOptions,
    UpdateScope scope,
    LongBuildPolicy longBuilds) {
  /// The wheels of a project, which have passed the gate, and the environment that gets them.
  private record Prepared(SyncPlan plan, Optional<InstallTarget> target) {}

  /// Runs every step of a sync: read, plan, build, ask the gate, render, write, install.
  private SyncReport sync(ProjectLayout layout, WheelHasher hasher, SyncLog log)
      throws InterruptedException {
    Prepared saved =
        new Sync(
                engine,
                publishedWheels,
                listener,
                changes,
                quiet,
                requests.andThen(SyncRequest::withSavedSelection),
                command,
                unsavableOptions,
                scope,
                longBuilds)
            .prepare(layout, hasher, log);
    Prepared wanted =
        saved.plan().request().isRun()
                && requests.apply(layout).mode() == SyncRequest.Mode.RUN_UNSAVED
            ? prepare(ProjectLayout.of(layout.input()), hasher, log)
            : saved;
    Optional<EnvironmentReport> environment = Optional.empty();
    if (wanted.target().isPresent()) {
      environment =
          Optional.of(
              new InstallStep(
                      engine,
                      wanted.plan(),
                      saved.plan().project(),
                      wanted.target().get(),
                      hasher,
                      log)
                  .run());
    }
    if (saved.plan().request().upgrade().isUpgrade()) {
      log.memory().markUncacheable();
    }
    return SyncReport.of(
        wanted.plan(),
        environment,
        wheel ->
            wheel.origin() == WheelFile.Origin.CACHED && log.wasBuilt(wheel.release())
                ? WheelFile.Origin.BUILT
                : wheel.origin());
  }

  /// Runs the steps before the install.
  private Prepared prepare(ProjectLayout layout, WheelHasher hasher, SyncLog log)
      throws InterruptedException {
    SyncPlan plan = plan(layout, hasher, log);
    throwUsageIf(
        !unsavableOptions.isEmpty()
            && SettingsUpdate.pending(plan.project(), plan.request()).isPresent(),
        "`asaman run` saves no option, and your settings lack `"
            + String.join(" ", unsavableOptions)
            + "`",
        plan.request()
            .syncHint("to save it, run", plan.request().withSavedPythons(unsavableOptions)));
    List<CratePatch> patches = new CrateUpgradeStep(engine, log).run(plan);
    if (!patches.isEmpty()) {
      plan =
          plan(
              ProjectLayout.of(layout.input(), SettingsWriter.saveAndRead(patches, log)),
              hasher,
              log);
    }
    BacklogStep.requireNoStopUnlessChecked(plan);
    new MalwareCheck(plan, engine.newPlanner(plan.project().files(), log)).run();
    Optional<InstallTarget> target = InstallTarget.of(plan, engine, log);

    // A sync that succeeds lifts the guard's stops, so it must check those releases again.
    boolean hasStops =
        scope == UpdateScope.NEW
            && target
                .filter(install -> new StoppedReleases(install.environment()).isAnyRefused())
                .isPresent();
    UpdateStep updates = new UpdateStep(engine, log, hasStops ? UpdateScope.PENDING : scope);
    try {
      GateStep gate =
          new GateStep(
              engine,
              log,
              updates,
              publishedWheels,
              command,
              target.map(env -> LockedInterpreter.of(env.python())));
      plan =
          new SyncBuilder(engine, log, command, longBuilds, gate::run)
              .build(
                  plan, settings -> plan(ProjectLayout.of(layout.input(), settings), hasher, log));
      // The build may have pinned new tools, which the first plan did not know.
      watchLocalTools(plan, log);
      new MuslImageCheck(plan, engine.newPlanner(plan.project().files(), log)).run();
      if (plan.request().mode() != SyncRequest.Mode.RUN_UNSAVED) {
        new WriteStep(engine, log)
            .run(plan, GeneratedFiles.render(plan, updates.checkComments()).verified());
      }
      if (scope == UpdateScope.ALL) {
        new BacklogStep(engine, log, plan, updates.checkComments()).run();
      } else {
        updates.reportTrusted(plan.request());
      }
    } catch (SyncStoppedException e) {
      throw e.withWarning(
          target.flatMap(install -> new StoppedReleases(install.environment()).refuse(e.run())));
    }
    return new Prepared(plan, target);
  }

  /// Syncs a project. Waits first if another asaman run is working in the project.
  ///
  /// @param silentIfIdle whether to show notes and warnings only if the sync does work or fails
  public SyncResult run(ProjectLayout layout, boolean silentIfIdle) throws InterruptedException {
    listener.onEvent(new ProgressEvent.Stage("reading " + layout.input()));
    SyncLog log =
        new SyncLog(new RunInputs(engine.store(), engine.environment()), listener, changes, quiet);
    if (silentIfIdle) {
      log.holdMessages();
    }

    SyncReport report;
    try (FolderLock _ =
            FolderLock.acquire(
                layout.root(),
                () -> listener.note("waiting for another run in this project to finish"));
        WheelHasher hasher = new WheelHasher(engine.store())) {
      // Another sync may have changed the project since the command line read it.
      FileAccessTracker.forgetChanged();
      report = sync(ProjectLayout.of(layout.input()), hasher, log);
    } catch (RuntimeException e) {
      log.releaseMessages();
      throw e;
    }
    log.memory().requireMissing(FolderLock.lockFileIn(layout.root()));
    return new SyncResult(
        report,
        log.snapshotInputs()
            .map(inputs ->
                new SyncResult.NextRun(
                    inputs, log.isRepeatable(), log.messagesToRepeat(), report.withAllKept())));
  }

  /// Finds the environment without a sync, for `asaman run --no-sync`.
  public static SyncResult.Located locate(SyncRequest request, WheelBuildService engine) {
    Path folder = ProjectEnvironment.find(request, engine.resources()).requireExisting();
    RunInputs inputs = new RunInputs(engine.store(), engine.environment());
    inputs.watchReads();
    return new SyncResult.Located(folder, inputs.snapshot());
  }

  /// Reads and plans the project, and downloads the wheels that `--wheels-from` offers.
  private SyncPlan plan(ProjectLayout layout, WheelHasher hasher, SyncLog log)
      throws InterruptedException {
    SyncRequest request = requests.apply(layout);
    log.memory().watch(request.output());
    SyncPlan plan = plan(request, engine, log);
    watchLocalTools(plan, log);
    plan = new FetchStep(plan, engine.newPlanner(plan.project().files(), log)).run(hasher::begin);
    if (plan.project().needsNewLock() || !plan.hasAllWheels()) {
      BuildPreconditions.requireBuildHost(plan.request());
    }

    return plan;
  }

  /// Watches the files of local build tools, so that the next sync notices a change in one.
  private static void watchLocalTools(SyncPlan plan, SyncLog log) {
    for (SyncTarget target : plan.project().targets()) {
      target.status().stream()
          .flatMap(status ->
              Stream.concat(Stream.of(status.lock()), status.lock().builders().values().stream()))
          .flatMap(lock -> lock.requirements().keySet().stream())
          .distinct()
          .flatMap(tool ->
              Stream.ofNullable(target.input().installer().nonIndexSources().get(tool.name())))
          .forEach(source -> source.folder().ifPresent(log.memory()::watch));
    }
  }

  /// Reads and plans a project. Throws if the plan needs what `--locked` or `--no-build` forbids,
  /// or what `--bundle` lacks.
  public static SyncPlan plan(
      SyncRequest request, WheelBuildService engine, ProgressListener listener)
      throws InterruptedException {
    BuildPlanner planner = engine.newPlanner(request.build(), listener);
    SyncProject project =
        ProjectReader.read(
            new CommandLineOptions(
                request,
                planner,
                new Lazy<>(() -> ProjectEnvironment.find(request, planner.resources()).place())));
    project = new CondaDateCheck(project, planner).run();
    new OutdatedInputCheck(project, listener).run();
    SyncPlan plan = SyncPlan.of(project);
    PlanRestrictions.requireAllowed(plan);
    Set<ProjectName> outmatched = new BetterWheelFinder(plan, planner, engine.store()).find();
    if (!outmatched.isEmpty()) {
      plan = SyncPlan.of(project.withRequest(project.request().withUpgrades(outmatched)));
    }
    new UnsavedOptionCheck(project, listener).run();
    if (!plan.hasAllWheels()) {
      Optional<OfflineBundle> bundle = engine.importBundle(request.build());
      if (bundle.isPresent()) {
        BundleCheck.requireInputs(
            bundle.get(),
            plan.request(),
            plan.wheels().stream().filter(PlannedWheel::isMissing).toList());
        listener.onEvent(new ProgressEvent.SkippedOffline(OnlineCheck.YANKED, List.of()));
      }
    }
    return plan;
  }
}
