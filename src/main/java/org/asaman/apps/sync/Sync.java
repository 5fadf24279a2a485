package org.asaman.apps.sync;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.installer.InstallerReader;
import org.asaman.engine.lockfile.LockChanges;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.output.RunMemory;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.ProjectPython;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.engine.request.Settings;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.FolderLock;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.Target;

/// Runs the steps of `asaman sync`. Each does only what is left to do, so the next run finishes one
/// that was stopped.
public record Sync(
    BuildService service, Listener shown, Consumer<SyncChange> changes, boolean quiet) {
  /// Gives the line that sums up the run.
  ///
  /// @param words the whole command line
  /// @param asked makes the request. Another run may change the settings while this one waits
  public String run(
      SyncProject project, List<String> words, Function<SyncProject, SyncRequest> asked)
      throws InterruptedException {
    shown.on(new Event.Stage("reading " + project.input()));
    RunMemory memory = memory(project, words);
    Optional<String> known = memory.find(Optional::of);
    if (known.isPresent()) {
      return known.get();
    }
    try (FolderLock _ =
        FolderLock.await(
            project.root(),
            () -> shown.on(new Event.Note("waiting for another run in this project")))) {
      watch(project, memory);
      SyncRequest request = asked.apply(SyncProject.of(project.input()));
      memory.watch(request.wheels());
      SyncLog log = new SyncLog(memory, shown, changes, quiet);

      return apply(fetched(request, log), asked, log);
    }
  }

  private SyncState fetched(SyncRequest request, SyncLog log) throws InterruptedException {
    return new FetchStep(SyncState.read(request, service, log), log).run();
  }

  private String apply(SyncState first, Function<SyncProject, SyncRequest> asked, SyncLog log)
      throws InterruptedException {
    watch(first.plan(), first.planner(), log.memory());
    refuseIf(
        first.plan().request().kind().hermetic()
            && !Platform.BUILDER.isThisMachine()
            && !first.plan().isComplete(),
        Platform.NOT_HERE,
        WantedWheels.elsewhere(first.plan().request().installer()));
    Optional<InstallTarget> target = first.installTarget();
    BuildStep.Result built = build(first, asked, log);
    SyncState state = built.state();
    Planner planner = state.planner();
    SyncPlan plan = built.plan();
    SyncRequest request = plan.request();
    watch(plan, planner, log.memory());
    new PublishedScreen(service, state, log).run(plan);
    log.on(new Event.Stage("writing " + request.wheels()));
    List<SyncedWheel> wheels = new WheelStep(service, state, log).run(plan);
    if (state.listed().text().isEmpty()) {
      changes.accept(NewFiles.of(request, wheels, service.environment()));
    }
    String installed =
        target.isEmpty()
            ? ""
            : new InstallStep(planner, plan, wheels, target.get(), log)
                .run(state.formerPackages())
                .summary();
    if (!request.choice().isUpgrade()) {
      log.finish(
          summary(request.kind(), wheels.stream().map(SyncedWheel::asKept).toList()) + installed);
    }
    return summary(request.kind(), wheels) + installed;
  }

  /// Writes the lock as soon as it is whole, and throws if a package failed.
  private BuildStep.Result build(
      SyncState state, Function<SyncProject, SyncRequest> asked, SyncLog log)
      throws InterruptedException {
    SyncRequest request = state.plan().request();
    Offers offers = new Offers(state);
    WorkAhead ahead = new WorkAhead(state.plan(), offers, service.store(), log.unremembered());
    log.alsoTell(ahead);
    offers.requireForNewNames();
    ahead.announce();
    BuildStep.Result built = new BuildStep(service, state, Set.of(), log).run();
    if (request.mode() == SyncRequest.Mode.FIX) {
      FixSearch.Attempts attempts =
          (settings, skipped) ->
              new BuildStep(
                      service,
                      fetched(asked.apply(SyncProject.of(request.input(), settings)), log),
                      skipped,
                      log)
                  .run();
      built =
          new FixSearch(Path.of(request.source().ofRoot().orNewFile().file()), attempts, log)
              .run(built);
    }
    if (built.lock().isPresent()) {
      LockTargets lock = built.lock().get();
      boolean written =
          LockFile.write(lock, built.plan().request().build().packages(), request.lockFile());
      log.memory().wrote(request.lockFile());
      if (written) {
        log.report(
            new SyncChange.Locked(request.lockFile(), LockChanges.between(state.before(), lock)));
      }
    }
    if (!built.failures().isEmpty()) {
      ahead.remember(built.outcomes());
      throw new WayOn(request, offers, built.failedOn()).of(built.failures());
    }
    return built;
  }

  /// Writes the options of `asaman lock` into the table of a synced project. Otherwise the next
  /// sync would undo them.
  public void record(BuildRequest build, LockTargets lock) {
    SyncProject project = SyncProject.of(build.requirements().getFirst());
    Settings settings =
        build
            .settings()
            .with(project.settings())
            .withOutput(project.output())
            .withEpoch(build.settings().epoch());
    LockKind made = LockKind.of(lock);
    SyncRequest request =
        new SyncRequest(
                project,
                build.with(build.requirements(), settings),
                LockChoice.USUAL,
                SyncRequest.Mode.USUAL,
                Optional.empty(),
                List.of())
            .with(
                made.withPythons(
                    build
                        .packages()
                        .stated()
                        .orElseThrow()
                        .kind()
                        .forMinors(made.minors())
                        .pythons()));
    SettingsUpdate update =
        SettingsUpdate.of(
            request.with(
                new SyncPythons(request, request.planner(service, _ -> {}))
                    .targets()
                    .exact(request, lock)));
    if (!update.edit().isEmpty()) {
      changes.accept(update.write());
    }
  }

  private RunMemory memory(SyncProject project, List<String> words) {

    // These settings may lie in many files, so they are read each time. Any Python will do for
    // that.
    String installer =
        InstallerReader.beside(
                project.input(),
                service.environment(),
                LockedInterpreter.hermetic(new PythonTarget("3.99", Platform.BUILDER))
                    .linuxMarkers())
            .state();
    return new RunMemory(
        service.store(),
        List.of(
            service.program(),
            words,
            project.input(),
            project.output(),
            ProjectTool.state(project.root(), service.environment()),
            installer),
        shown);
  }

  private static void watch(SyncProject project, RunMemory memory) {
    Stream.of(
            project.input(),
            project.lockFile(),
            project.verifiedFile(),
            Path.of(project.ofRoot().file()))
        .forEach(memory::watch);
    ProjectFiles.ofAllGroups(project.root()).forEach(memory::watch);
    for (Path folder : ProjectPython.projectFolders(project.input())) {
      Stream.of(
              "pyproject.toml",
              "asaman.toml",
              "uv.toml",
              "Pipfile",
              ".python-version",
              ".pdm-python",
              ".venv/pyvenv.cfg")
          .map(folder::resolve)
          .forEach(memory::watch);
    }
  }

  /// The input's own files, the members of its workspace, and the folders of its own build tools.
  private static void watch(SyncPlan plan, Planner planner, RunMemory memory) {
    planner.files().buildable(plan.request().input()).stream()
        .flatMap(line ->
            line.target() instanceof Target.OwnProject own ? own.folder().stream() : Stream.empty())
        .forEach(member -> memory.watch(member.path().resolve("pyproject.toml")));
    for (SyncTarget target : plan.targets()) {
      target.input().read().forEach(memory::watch);
      target.status().stream()
          .flatMap(status -> status.lock().requirements().keySet().stream())
          .flatMap(
              tool -> Stream.ofNullable(target.input().installer().elsewhere().get(tool.name())))
          .forEach(place -> place.folder().ifPresent(memory::watch));
    }
  }

  private static String summary(LockKind kind, List<SyncedWheel> wheels) {
    String counts =
        wheels.stream()
            .collect(Collectors.groupingBy(SyncedWheel::how, TreeMap::new, Collectors.counting()))
            .entrySet()
            .stream()
            .map(one -> one.getValue() + " " + one.getKey().name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(", "));
    String published =
        wheels.stream()
            .filter(wheel -> !wheel.isOwn())
            .map(wheel -> wheel.name().name().value())
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return Wording.count(wheels.size(), "wheel")
        + " for Python "
        + String.join(", ", kind.minors())
        + Platform.on(kind.platforms())
        + (counts.isEmpty() ? "" : ": " + counts)
        + (published.isEmpty() ? "" : " (as published: " + published + ")");
  }
}
