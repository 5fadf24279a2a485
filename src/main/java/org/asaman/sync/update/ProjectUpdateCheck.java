package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.input.IndexChange;
import org.asaman.check.input.ReleaseIndexFinder;
import org.asaman.check.input.SdistUse;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.update.HiddenRequirementFinder;
import org.asaman.check.update.PackageHistory;
import org.asaman.check.update.PackageUpdate;
import org.asaman.check.update.PackageUpdate.WheelOrigin;
import org.asaman.check.update.UpdateCheck;
import org.asaman.formats.applock.DirectDependencies;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.packagemanager.ProjectCooldown;
import org.asaman.rebuild.commit.SandboxedSourceBuilder;
import org.asaman.rebuild.service.CheckFactory;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.CheckComment;

/// Checks the updates among the wheels of a plan, for `asaman sync` and `asaman verify wheels`.
public record ProjectUpdateCheck(
    WheelBuildService engine,
    BuildPlanner planner,
    SyncPlan plan,
    VerificationConfig settings,
    boolean mayBuild,
    IndexFileFinder files) {
  public ProjectUpdateCheck(
      WheelBuildService engine,
      BuildPlanner planner,
      SyncPlan plan,
      VerificationConfig settings,
      boolean mayBuild) {
    this(engine, planner, plan, settings, mayBuild, new IndexFileFinder(plan.project(), planner));
  }

  /// Retries the update check for the releases whose [CheckComment] in `verified-*.txt` says that
  /// an earlier sync could not check them, for example because the code host was down.
  ///
  /// @param filter selects the releases to retry. It must accept every wheel of such a release
  public Map<Release, UpdateCheckResult> runPending(
      UpdateBaseline baseline, Predicate<PlannedWheel> filter) throws InterruptedException {
    Map<Release, List<PlannedWheel>> releases = UpdateBaseline.groupByRelease(plan);
    VerifiedFileIndex listed = plan.project().listed();
    releases
        .keySet()
        .removeIf(
            release -> listed.findCheckComment(release).filter(CheckComment::isPending).isEmpty());
    plan.wheels().stream()
        .filter(planned -> planned.action() != PlannedWheel.Action.SHARE && !filter.test(planned))
        .forEach(planned -> releases.remove(planned.publicRelease()));
    return run(
        releases,
        baseline,
        release ->
            listed.isStopped(release)
                ? baseline.describeForResult(Objects.requireNonNull(releases.get(release)))
                : baseline.describe(release, /* writesComment= */ true));
  }

  /// Returns a `first-sync` comment for each release that needs no update check: it was already
  /// locked at the project's first sync, and is older than two weeks and than the cooldown.
  Map<Release, CheckComment> findTrusted(
      Map<Release, List<PlannedWheel>> releases, UpdateBaseline baseline)
      throws InterruptedException {
    ProjectCooldown cooldown = ProjectCooldown.read(plan.request().input(), settings);
    return ParallelTasks.mapIo(
            releases.values().stream()
                .filter(wheels -> wheels.stream().allMatch(baseline::isFirstSync))
                .toList(),
            wheels ->
                Optional.of(wheels)
                    .filter(
                        _ -> wheels.stream().allMatch(planned -> files.isOld(planned, cooldown)))
                    .map(new CheckCommentFactory(this, baseline)::ofFirstSync))
        .stream()
        .flatMap(Optional::stream)
        .collect(Collectors.toMap(CheckComment::release, comment -> comment));
  }

  /// Runs the update check, and returns one result for each release. The keys have no local version
  /// label, such as `+cpu`.
  ///
  /// @param histories says what each release is compared with
  Map<Release, UpdateCheckResult> run(
      Map<Release, List<PlannedWheel>> releases,
      UpdateBaseline baseline,
      Function<Release, PackageHistory> histories)
      throws InterruptedException {
    Map<Release, UpdateCheckResult> results = new ConcurrentSkipListMap<>();
    run(releases, baseline, histories, results::put);
    return results;
  }

  /// Runs the update check, and passes each release's result to `receiver` as soon as it is known,
  /// on any thread.
  void run(
      Map<Release, List<PlannedWheel>> releases,
      UpdateBaseline baseline,
      Function<Release, PackageHistory> histories,
      BiConsumer<Release, UpdateCheckResult> receiver)
      throws InterruptedException {
    BiConsumer<Release, UpdateCheckResult> onResult =
        (release, result) -> receiver.accept(release, keepStop(release, result));
    List<PlannedWheel> wheels = releases.values().stream().flatMap(List::stream).toList();
    if (wheels.isEmpty()) {
      return;
    }
    SyncProject project = plan.project();
    PackageIndexClient index = files.index();
    HiddenRequirementFinder hiddenRequirements =
        createHiddenRequirementFinder(baseline.findUsedPackages(plan), releases.keySet());
    Set<Digest> seenWheels = new HashSet<>();
    List<PackageUpdate> updates = new ArrayList<>();
    IndexChangeFinder indexChanges =
        new IndexChangeFinder(baseline.history(), index, engine.environment());
    Map<Release, IndexChange> moves = new HashMap<>();
    for (PlannedWheel planned : wheels) {
      WheelFile wheel = planned.chosenWheel();
      if (seenWheels.add(wheel.digest())) {
        Release release = planned.publicRelease();
        DistributionFile source = files.findSource(planned);
        PackageHistory history =
            histories
                .apply(release)
                .withNewPin(
                    Optional.of(planned)
                        .filter(Predicate.not(baseline::has))
                        .map(this::describeNewPin));
        history
            .replaced()
            .flatMap(old -> indexChanges.find(planned, old))
            .filter(_ -> !baseline.wasLockedAtFirstSync(planned))
            .ifPresent(change -> moves.put(release, change));
        updates.add(
            new PackageUpdate(
                wheel.name(),
                wheel.preferBlob(engine.store()),
                planned.entry().isPresent() ? WheelOrigin.BUILT : WheelOrigin.PUBLISHED,
                source,
                planned.line().allHashes(),
                history,
                new PlannedUpdateBuild(this, planned),
                hiddenRequirements,
                describeOtherFiles(planned, history)));
      }
    }
    // Most updates need no build, so look for a Python only when one does.
    List<WheelBuildService.RebuildSession> openSessions = new CopyOnWriteArrayList<>();
    try {
      Map<Release, UpdateCheckResult> _ =
          new CheckFactory(engine, plan.request().build(), planner.listener())
              .createUpdateCheck(
                  index,
                  Lazy.ofInterruptible(() ->
                      mayBuild
                          ? SandboxedSourceBuilder.listFor(
                              openSession(openSessions).rebuilders(),
                              project.targets().getFirst().input().config())
                          : List.of()),
                  settings)
              .run(
                  updates,
                  (release, result) ->
                      onResult.accept(
                          release,
                          Optional.ofNullable(moves.get(release))
                              .map(change -> UpdateCheck.addIndexChange(result, release, change))
                              .orElse(result)));
    } finally {
      openSessions.forEach(WheelBuildService.RebuildSession::close);
    }
  }

  /// Deleting the repository must not lift a stop that the verified file records.
  private UpdateCheckResult keepStop(Release release, UpdateCheckResult result) {
    return result
        .obstacle()
        .filter(
            problem -> problem.repositoryNotFound() && plan.project().listed().isStopped(release))
        .map(problem -> result.with(Observation.of(problem, Set.of(Fact.REPOSITORY_HAS_VANISHED))))
        .orElse(result);
  }

  private PackageHistory.NewPin describeNewPin(PlannedWheel planned) {
    return PackageHistory.NewPin.of(
        plan.request().input(),
        IndexChangeFinder.toDependency(planned),
        settings,
        new ReleaseIndexFinder(
            files.index(), ReleaseIndexFinder.IndexHistory.NONE, engine.environment()));
  }

  /// Creates the finder of newly locked packages that neither the project nor any installed wheel
  /// requires.
  ///
  /// @param previousNames the packages that the project has used before; empty for a new project
  /// @param checked the releases that this run checks. It must have no others, because their
  ///   findings would never be reported
  private HiddenRequirementFinder createHiddenRequirementFinder(
      Set<ProjectName> previousNames, Set<Release> checked) {
    List<HiddenRequirementFinder.Dependency> dependencies = new ArrayList<>();
    for (PlannedWheel planned : plan.wheels()) {
      if (planned.action() != PlannedWheel.Action.SHARE) {
        Optional<Path> wheel = planned.wheel().filter(WheelFile::exists).map(WheelFile::file);
        boolean isKnown = wheel.isEmpty() || !checked.contains(planned.publicRelease());
        dependencies.add(
            new HiddenRequirementFinder.Dependency(
                planned.lockedRelease(),
                planned.line(),
                Optional.of(planned.lockedFile()),
                wheel,
                isKnown));
      }
    }
    return new HiddenRequirementFinder(
        dependencies,
        previousNames,
        DirectDependencies.of(plan.project().input()),
        plan.project().targets().stream().map(SyncTarget::markers).toList());
  }

  private WheelBuildService.RebuildSession openSession(
      List<WheelBuildService.RebuildSession> openSessions) throws InterruptedException {
    openSessions.add(
        engine.openRebuildSession(
            plan.request().build().withPythons(List.of()),
            plan.project().targets().getFirst().input(),
            VerificationPythonFinder.Scope.TARGET,
            _ -> {}));
    return openSessions.getLast();
  }

  /// Returns which of the release's files the update check examines besides the planned wheel.
  /// Other wheels never matter, because the verified file lets an installer use only the project's
  /// wheels. For an `only-binary` package that replaces no other version, the sdist is ignored too:
  /// the sync compares it with the wheel in a check of its own.
  private static PackageUpdate.OtherFiles describeOtherFiles(
      PlannedWheel planned, PackageHistory history) {
    return planned.entry().isPresent()
            || history
                .replaced()
                .filter(old -> !old.release().withoutLocal().equals(planned.publicRelease()))
                .isPresent()
        ? PackageUpdate.OtherFiles.NONE
        : new PackageUpdate.OtherFiles(SdistUse.IGNORED, List.of(), List.of());
  }
}
