package org.asaman.sync.verify;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.problem.Wording;
import org.asaman.proof.input.Baseline;
import org.asaman.proof.input.SyncedResults;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Since;
import org.asaman.proof.verify.RebuildMode;
import org.asaman.proof.verify.VerifyOptions;
import org.asaman.sync.build.BuildResults;
import org.asaman.sync.build.MissingWheelBuilder;
import org.asaman.sync.build.Prefetch;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.verify.GeneratedFileComparer.RebuildResult;

/// `asaman verify wheels`: a sync into an empty folder, and a comparison with the project's files.
///
/// It reads, plans, builds and renders with the code of `asaman sync`. So whatever a sync generates
/// is verified, and needs no check of its own here.
public final class ProjectVerifier {

  private final BuildService engine;
  private final VerifyOptions options;
  private final Optional<Baseline> since;
  private final Listener listener;
  private final GeneratedFileErrors errors = new GeneratedFileErrors();
  private final List<SyncedWheels> wheels = new ArrayList<>();
  private final Set<Coverage.LeftOut> unchanged = new LinkedHashSet<>();
  private final List<SyncPlan> plans = new ArrayList<>();

  public ProjectVerifier(
      BuildService engine, VerifyOptions options, Optional<Baseline> since, Listener listener) {
    this.engine = engine;
    this.options = options;
    this.since = since;
    this.listener = BuildService.once(listener);
  }

  /// Rebuilds the wheels of one lock or requirements file, and renders its generated files.
  ///
  /// @param others the plans of all requirements files that share its wheel folder
  private RebuildResult verify(SyncPlan committed, List<SyncPlan> others)
      throws InterruptedException {
    SyncProject project = committed.project();
    Planner planner = engine.planner(project.files(), listener);
    TrustedRevision trusted = TrustedRevision.read(since, project, engine.store());
    WheelVerifier verifier = new WheelVerifier(committed, others, trusted, planner, errors);

    BuildResults results = BuildResults.start(verifier.planFromScratch(options));
    if (!options.quick() && options.rebuild() != RebuildMode.NEVER) {
      try (Prefetch prefetch = new Prefetch(results.plan(), planner)) {
        prefetch.start();
        results = new MissingWheelBuilder(engine, planner).run(results, verifier::destination);
      }
    }
    SyncPlan plan = results.plan();
    wheels.add(verifier.results(plan, unchanged::add));
    plans.add(plan);
    Optional<GeneratedFiles> files =
        Optional.of(plan)
            .filter(verifier::canRender)
            .map(GeneratedFiles::render)
            .map(texts -> trusted.allowsOlderForm() ? texts : texts.withoutOlderForm());
    return new RebuildResult(
        plan.project(), files, verifier.fileNames(plan), verifier.isOutsideGit());
  }

  /// Verifies these wheel folders, and the generated files of their projects.
  ///
  /// @param targets collects the wheels that `asaman sync` did not build, for a separate check
  public SyncedResults run(List<SyncOutputFolder> folders, VerifyTargets targets)
      throws InterruptedException {
    for (SyncOutputFolder folder : folders) {
      List<SyncPlan> committed = new ArrayList<>();
      for (ProjectLayout layout : folder.projects()) {
        read(folder, layout)
            .filter(this::hasCurrentLock)
            .map(SyncPlan::of)
            .ifPresent(committed::add);
      }
      List<RebuildResult> inputs = new ArrayList<>();
      for (SyncPlan plan : committed) {
        inputs.add(verify(plan, committed));
      }
      new GeneratedFileComparer(folder, errors, listener).compare(inputs, targets);
    }
    return new SyncedResults(wheels, errors.results(), coverage());
  }

  private Optional<SyncProject> read(SyncOutputFolder folder, ProjectLayout layout)
      throws InterruptedException {
    layout.requireOwnFiles();
    BuildRequest base = options.request();
    Path output = folder.hasTables() ? folder.folder() : folder.folderOf(layout.verifiedFile());
    Lazy<Interpreter> host =
        new Lazy<>(() -> engine.planner(base, listener).pythonsToVerify(base).getFirst());
    Optional<SyncProject> project =
        ProjectReader.readCommitted(
            layout,
            base.with(List.of(), base.settings().withOutput(output)).with(base.packages(), false),
            engine.environment(),
            () -> LockedInterpreter.of(host.get()),
            host);
    Path lock = LockFile.of(layout.input());
    if (project.isEmpty()) {
      errors.add(
          lock,
          Files.notExists(lock)
              ? "is missing; run asaman sync"
              : "was made from choices that "
                  + layout.rootSettings().file()
                  + " does not have"
                  + GeneratedFileErrors.RUN_SYNC);
    } else if (!layout.hasTable()) {
      SettingsUpdate.warnOfMissingTable(project.get(), listener);
    }
    return project;
  }

  private boolean hasCurrentLock(SyncProject project) {
    List<String> differences =
        project.outdated().stream()
            .filter(difference -> !difference.mayDependOnMachine(project.request().kind()))
            .map(LockStatus.Difference::text)
            .distinct()
            .toList();
    if (!differences.isEmpty()) {
      errors.add(
          project.request().lockFile(),
          "is not up to date ("
              + Wording.some(differences, 3)
              + ")"
              + GeneratedFileErrors.RUN_SYNC);
    }
    return differences.isEmpty();
  }

  private Coverage coverage() {
    List<LockKind> kinds = plans.stream().map(plan -> plan.request().kind()).toList();
    if (kinds.isEmpty()) {
      return Coverage.NONE;
    }
    List<String> pythons =
        kinds.stream().flatMap(kind -> kind.minors().stream()).distinct().toList();
    List<Platform> platforms =
        kinds.stream().flatMap(kind -> kind.platforms().stream()).distinct().sorted().toList();
    Optional<String> targets = Optional.of(String.join(", ", pythons) + Platform.on(platforms));
    boolean empty = plans.stream().allMatch(plan -> plan.wheels().isEmpty());
    return new Coverage(targets, List.copyOf(unchanged), List.of(), empty)
        .with(since.map(baseline -> new Since(baseline.reference(), List.of())), false);
  }
}
