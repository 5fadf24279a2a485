package org.asaman.sync.verify;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.input.SinceReference;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.LoosenedVerificationSettingsReport;
import org.asaman.check.result.PackageChange;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.applock.OutdatedLockCheck;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.rebuild.service.SyncOutputValidationResult;
import org.asaman.rebuild.service.VerifyOptions;
import org.asaman.rebuild.service.WheelsFromAsamanSync;
import org.asaman.sync.build.BuildResults;
import org.asaman.sync.build.BuildStep;
import org.asaman.sync.build.BundleCheck;
import org.asaman.sync.check.BuiltWheelCheck;
import org.asaman.sync.check.OwnToolCheck;
import org.asaman.sync.check.SharedModuleCheck;
import org.asaman.sync.check.WithdrawnReleaseCheck;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.OutdatedInputCheck;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SavedOptions;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.render.GeneratedFiles;
import org.asaman.sync.update.DirectReferenceCheck;
import org.asaman.sync.verify.GeneratedFileComparer.RebuildResult;

/// `asaman verify wheels`: a sync into an empty folder, and a comparison with the project's files.
///
/// It reads, plans, builds and renders with the code of `asaman sync`. So it verifies whatever a
/// sync generates.
public final class ProjectVerifier {

  private final WheelBuildService engine;
  private final VerifyOptions options;
  private final Optional<SinceReference> since;
  private final List<PackageChange> changes = new ArrayList<>();
  private final ProgressListener listener;
  private final GeneratedFileErrors errors = new GeneratedFileErrors();
  private final List<WheelsFromAsamanSync> wheels = new ArrayList<>();
  private final Set<VerificationScope.SkippedItem> unchanged = new LinkedHashSet<>();
  private final Set<LoosenedVerificationSetting> loosenedSettings = new LinkedHashSet<>();
  private final List<SyncPlan> plans = new ArrayList<>();
  private final Map<Release, UpdateCheckResult> updates = new TreeMap<>();

  public ProjectVerifier(
      WheelBuildService engine,
      VerifyOptions options,
      Optional<SinceReference> since,
      ProgressListener listener) {
    this.engine = engine;
    this.options = options;
    this.since = since;
    this.listener = ProgressListener.withoutRepeats(listener);
  }

  /// Rebuilds the wheels of one lock or requirements file, and renders its generated files.
  private RebuildResult verify(SyncProject project, WheelStorage storage)
      throws InterruptedException {
    SyncPlan committed =
        SyncPlan.of(project.withWheels(wheel -> !storage.outdated().contains(wheel.file())));
    committed.warnOfSharedHashes(listener);
    List<PlannedWheel> unshared =
        committed.wheels().stream()
            .filter(planned -> planned.action() != PlannedWheel.Action.SHARE)
            .toList();
    engine
        .importBundle(project.request().build())
        .ifPresent(bundle -> BundleCheck.requireInputs(bundle, project.request(), unshared));
    BuildPlanner planner = engine.newPlanner(project.files(), listener);
    TrustedRevision base =
        TrustedRevision.read(since, project, options.policy(), engine.store(), listener);
    loosenedSettings.addAll(base.loosenedSettings());
    since.ifPresent(_ ->
        changes.addAll(
            ProjectDifference.between(base.lines(), project.input().entriesForBuild())
                .listChanges()));
    UpdateVerifier updateVerifier = new UpdateVerifier(engine, planner, options, errors);
    TrustedRevision trusted = base.without(updateVerifier.retryUnchanged(committed, base));
    PackageIndexClients indexes = project.indexesOfBuilds(planner);
    WithdrawnReleaseCheck.Result pins =
        new WithdrawnReleaseCheck(committed, trusted::isNewPin, options.policy(), listener)
            .run(unshared, indexes);
    errors.addAll(pins.errors());
    WheelVerifier verifier =
        new WheelVerifier(
            committed, storage, trusted, planner, errors, pins.unlistedFiles(), engine.store());

    BuildResults results = BuildResults.start(verifier.planFromScratch(options));
    if (options.mayBuild()) {
      results = new BuildStep(engine, planner, verifier.rebuilds()).run(results);
    }
    SyncPlan plan = results.plan();
    wheels.add(verifier.results(plan, unchanged::add));
    plans.add(plan);
    addStopsOfSync(new BuiltWheelCheck(engine, planner, plan, indexes.sdistIndex()), pins, trusted);
    List<OwnProjectPins> ownTools = project.currentLock().orElseThrow().projects();
    List<OwnProjectPins> newTools =
        since.isEmpty() ? List.of() : OwnToolCheck.findNew(ownTools, base::lock);
    errors.addAll(
        new OwnToolCheck(project, planner)
            .run(since.isEmpty() ? ownTools : newTools, newTools::contains).stream()
                .filter(stop -> options.policy().evaluate(stop).fails())
                .toList());
    if (options.policy().checksUpdates()) {
      errors.addAll(
          DirectReferenceCheck.findMoves(unshared, base.lines()).stream()
              .filter(move -> options.policy().evaluate(move).fails())
              .toList());
    }
    updateVerifier
        .run(plan, trusted)
        .forEach((release, result) -> updates.merge(release, result, UpdateCheckResult::merge));

    Optional<GeneratedFiles> files =
        Optional.of(plan)
            .filter(verifier::canRender)
            .map(GeneratedFiles::render)
            .map(texts -> trusted.allowsOlderForm() ? texts : texts.withoutOlderForm());
    return new RebuildResult(plan.project(), files, verifier.fileNames(plan), storage);
  }

  /// Adds what would have stopped the sync of a new wheel, so that skipping the sync gains nothing.
  private void addStopsOfSync(
      BuiltWheelCheck check, WithdrawnReleaseCheck.Result pins, TrustedRevision trusted)
      throws InterruptedException {
    List<PlannedWheel> finished = check.plan().wheels(PlannedWheel.Action.KEEP);
    List<PlannedWheel> newWheels = finished.stream().filter(trusted::isNew).toList();
    List<WheelVerificationResult> faults = new ArrayList<>(check.run(newWheels));
    faults.addAll(new SharedModuleCheck(check.plan(), engine.resources()).run(newWheels));
    finished.stream()
        .filter(planned -> options.policy().stopsWithdrawnPin(trusted.mayBeNew(planned)))
        .forEach(planned -> faults.addAll(pins.findUnlistedTools(planned)));
    faults.addAll(pins.yankedTools());
    // An accepted fault needs no line, as its wheel has a result of its own.
    errors.addAll(
        faults.stream().filter(fault -> options.policy().evaluate(fault).fails()).toList());
  }

  /// What was found in the wheel folders.
  ///
  /// @param targets also has the wheels that `asaman sync` did not build, for a separate check
  public record Result(SyncOutputValidationResult synced, VerifyTargets targets) {}

  /// Verifies these wheel folders, and the generated files of their projects.
  public Result run(List<SyncOutputFolder> folders, VerifyTargets targets)
      throws InterruptedException {
    for (SyncOutputFolder folder : folders) {
      List<SyncProject> projects = new ArrayList<>();
      for (ProjectLayout layout : folder.projects()) {
        read(folder, layout).ifPresent(projects::add);
      }
      List<RebuildResult> inputs = new ArrayList<>();
      for (SyncProject project : projects) {
        inputs.add(verify(project, WheelStorage.of(project, projects, engine.resources())));
      }
      targets = new GeneratedFileComparer(folder, errors, listener).compare(inputs, targets);
    }
    return new Result(
        new SyncOutputValidationResult(wheels, errors.results(), coverage(), updates), targets);
  }

  /// Returns the project, or adds an error if `sync --locked` would refuse its generated files.
  private Optional<SyncProject> read(SyncOutputFolder folder, ProjectLayout layout)
      throws InterruptedException {
    BuildRequest base = options.buildRequest();
    SavedOptions saved =
        SavedOptions.of(
            layout,
            base.withRequirementsAndSettings(List.of(), base.settings().withOutput(folder.folder()))
                .withNoHash(false),
            SyncRequest.Mode.VERIFY,
            engine.environment(),
            new Lazy<>(
                () -> engine.newPlanner(base, listener).findVerificationPythons(base).getFirst()));
    try {
      SyncProject project = ProjectReader.read(saved);
      SettingsUpdate.warnOfMissingTable(project, listener);
      OutdatedLockCheck _ = OutdatedInputCheck.requireCurrentLock(project);
      PlanRestrictions.requireCurrentFiles(SyncPlan.of(project));
      return Optional.of(project);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.Outdated outdated)) {
        throw e;
      }
      errors.add(Path.of(outdated.file()), outdated);
      return Optional.empty();
    }
  }

  private VerificationScope coverage() {
    List<BuildLockOptions> kinds = plans.stream().map(plan -> plan.request().kind()).toList();
    if (kinds.isEmpty()) {
      return VerificationScope.NONE;
    }
    List<String> pythons =
        kinds.stream().flatMap(kind -> kind.minorVersions().stream()).distinct().toList();
    List<LinuxTargetPlatform> platforms =
        kinds.stream().flatMap(kind -> kind.platforms().stream()).distinct().sorted().toList();
    Optional<String> targets =
        Optional.of(String.join(", ", pythons) + LinuxTargetPlatform.messageSuffix(platforms));
    boolean empty = plans.stream().allMatch(plan -> plan.wheels().isEmpty());
    return new VerificationScope(targets, List.copyOf(unchanged), List.of(), empty)
        .withChanges(List.copyOf(changes))
        .withLoosenedSettingsAndQuickMode(
            since.map(baseline ->
                new LoosenedVerificationSettingsReport(
                    baseline.reference(), List.copyOf(loosenedSettings))),
            false);
  }
}
