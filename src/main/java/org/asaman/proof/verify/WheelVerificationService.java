package org.asaman.proof.verify;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.output.AvailableWheelInventory;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputsFinder;
import org.asaman.engine.plan.buildrecord.WheelRebuildRequest;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.proof.check.installed.VenvBaseInterpreter;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.evidence.TrustedBuilderVoteCollector;
import org.asaman.proof.input.BaselineLockFileDiff;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.SyncOutputCheckResults;
import org.asaman.proof.input.SyncedWheelsToVerify;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.input.VerifyTargetsResolver;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.policy.WheelWithPolicyDecisions;
import org.asaman.proof.verify.WheelVerificationPipeline.Depth;

/// The one way to verify wheels, for `asaman verify`, `evidence` and `serve`.
public record WheelVerificationService(
    WheelBuildService service, VerifyOptions options, ProgressListener listener) {

  /// The results of a run, and its targets after resolution.
  public record Result(VerificationRunResult verification, VerifyTargets targets) {}

  /// Checks all targets, and has the policy decide on each result.
  public Result verify(VerifyTargets targets, SyncOutputCheckResults synced)
      throws InterruptedException {
    checkUsage(targets, synced);
    BuildRequest request = options.request();
    List<WheelVerificationResult> results = new ArrayList<>();
    VerificationCoverage coverage = synced.coverage();
    Lazy<ExpectedBuildInputsFinder> locks =
        new Lazy<>(() -> service.newExpectedInputsFinder(request, listener));
    List<WheelWithoutBuildRecord> unrecorded = unrecorded(targets, locks);
    for (WheelWithoutBuildRecord wheel : unrecorded) {
      Optional<WheelVerificationResult> refusal = wheel.refusal();
      if (refusal.isPresent()) {
        targets = targets.without(wheel.wheel());
        results.add(refusal.get());
      }
    }
    if (targets.hasPublished()) {
      if (!options.quick()
          && (options.rebuild() == LocalRebuildPolicy.ALWAYS || options.trust().isEmpty())) {
        service.requireSandbox(request);
      }
      try (WheelBuildService.RebuildSession builds =
          builds(
              VerificationPythonFinder.Scope.allIf(
                  !options.quick() || !targets.environments().isEmpty()))) {
        VerifyTargets resolved = resolve(targets, builds);
        targets = resolved;
        PublishedWheelVerificationRunner run =
            new PublishedWheelVerificationRunner(
                targets, builds, checks(builds), options, listener);
        results.addAll(run.run(environment -> basePython(environment, builds)));
        results.replaceAll(wheel ->
            !wheel.isAltered() && resolved.isUnpublished(wheel.artifact())
                ? wheel.with(WheelPublicationInfo.Status.NOT_YET)
                : wheel);
        coverage =
            run.coverage(builds.inputs(), results)
                .with(targets.diff().map(BaselineLockFileDiff::since), options.quick());
      }
    }
    unrecorded.forEach(one -> results.replaceAll(one::mark));
    results.addAll(0, targets.unknown());
    results.addAll(0, synced.faults());
    results.addAll(verifyOwnWheels(targets, synced, locks));
    return new Result(options.policy().decide(onceEach(results), coverage), targets);
  }

  private void checkUsage(VerifyTargets targets, SyncOutputCheckResults synced) {
    throwUsageIf(
        options.quick()
            && (!targets.recorded().isEmpty()
                || !synced.wheels().isEmpty()
                || targets.originals().stream().anyMatch(WheelToVerify.ByRecipe.class::isInstance)),
        "recipes and wheels with a build record need a rebuild",
        Hint.of("leave out --quick"));
    BuildRequest request = options.request();
    throwUsageIf(
        options.quick() && request.rootfs().isPresent(),
        "--root is for builds, and --quick builds nothing",
        Hint.of("use one"));
    throwUsageIf(
        options.allPlatforms() && !targets.environments().isEmpty(),
        "a virtual environment is for one platform",
        Hint.of("leave out --all-platforms, or name a lock file"));
  }

  private List<WheelVerificationResult> verifyOwnWheels(
      VerifyTargets targets,
      SyncOutputCheckResults synced,
      Supplier<ExpectedBuildInputsFinder> locks)
      throws InterruptedException {
    List<WheelVerificationResult> results = new ArrayList<>();
    if (!targets.recorded().isEmpty()) {
      results.addAll(
          new WheelVerificationService(
                  service, options, WheelBuildService.deduplicateMessages(listener))
              .verifyRecorded(targets.recorded(), locks.get()));
    }
    for (SyncedWheelsToVerify wheels : synced.wheels()) {
      results.addAll(
          new WheelVerificationService(
                  service, options, WheelBuildService.deduplicateMessages(listener))
              .verifySynced(wheels));
    }
    return results;
  }

  private VerifyTargets resolve(VerifyTargets targets, WheelBuildService.RebuildSession builds) {
    VerifyTargetsResolver resolver = new VerifyTargetsResolver(targets);
    resolver.resolve(builds, listener);
    if (options.allPlatforms()) {
      resolver.addOtherPlatforms(builds.inputs(), selection());
    }
    // In a full run, a package that now applies here too still needs its rebuild.
    resolver.leaveOutUnchanged(builds, options.selection(), service.store(), listener);
    return resolver.build();
  }

  private List<WheelVerificationResult> verifySynced(SyncedWheelsToVerify wheels)
      throws InterruptedException {
    OnlyBinaryWheelCheckSelector onlyBinary =
        new OnlyBinaryWheelCheckSelector(wheels.published(), options);
    // The project's own wheels are already rebuilt, so they need no search for other Pythons.
    VerificationPythonFinder.Scope pythonScope =
        VerificationPythonFinder.Scope.allIf(
            options.policy().requiresRepository() || onlyBinary.rebuildsAny());
    try (WheelBuildService.RebuildSession builds =
        service.openRebuildSession(wheels.request(), wheels.input(), pythonScope, listener)) {
      InstallableWheelFinder selector = selector(builds);
      List<ReleaseVerificationPlan> plans = new ArrayList<>();
      IdentityHashMap<WheelRebuildRequest, SyncedWheelsToVerify.Own> own = new IdentityHashMap<>();
      for (SyncedWheelsToVerify.Own wheel : wheels.built()) {
        plans.add(ReleaseVerificationPlan.of(wheel.build()));
        own.put(wheel.build(), wheel);
      }
      plans.addAll(
          ParallelTasks.mapIo(
              wheels.published(),
              wheel ->
                  new LockedWheelVerificationPlanner(wheel)
                      .plan(selector, options.policy().requiresRepository())));

      List<WheelVerificationResult> settled =
          plans.stream().flatMap(plan -> plan.settled().stream()).toList();
      plans.removeIf(plan -> !plan.settled().isEmpty());
      PublishedDistributionFetcher index =
          new PublishedDistributionFetcher(service.store(), builds.index());
      return Stream.concat(
              checks(builds, own)
                  .run(plans, onlyBinary::depth, onlyBinary::excuseMachineCode, listener)
                  .stream(),
              settled.stream())
          .map(result -> onlyBinary.mark(result, plans, index))
          .toList();
    }
  }

  /// Compares the published wheels of a synced project with their source distributions, as
  /// `--quick` does.
  public List<WheelWithPolicyDecisions> screen(SyncedWheelsToVerify wheels)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession builds =
        service.openRebuildSession(
            wheels.request(), wheels.input(), VerificationPythonFinder.Scope.TARGET, listener)) {
      InstallableWheelFinder selector = selector(builds);
      List<ReleaseVerificationPlan> plans =
          ParallelTasks.mapIo(
              wheels.published(),
              wheel -> new LockedWheelVerificationPlanner(wheel).plan(selector, false));
      return checks(builds).screen(plans).stream().map(options.policy()::decide).toList();
    }
  }

  private InstallableWheelFinder selector(WheelBuildService.RebuildSession builds) {
    return new InstallableWheelFinder(
        service.store(),
        builds.index(),
        builds.python(),
        PublishedDistributionFetcher.Kind.BEST,
        true);
  }

  private static List<WheelWithoutBuildRecord> unrecorded(
      VerifyTargets targets, Supplier<ExpectedBuildInputsFinder> locks) {
    Map<Path, Boolean> outputs = new HashMap<>();
    List<WheelWithoutBuildRecord> found = new ArrayList<>();
    for (WheelToVerify original : targets.originals()) {
      if (original instanceof WheelToVerify.OnDisk wheel
          && outputs.computeIfAbsent(
              wheel.path().resolveSibling(""), ExpectedBuildInputsFinder::containsBuiltWheels)
          && !locks.get().isEmpty()) {
        found.add(
            new WheelWithoutBuildRecord(
                wheel, locks.get().expectedInputs(wheel.name(), Optional.empty())));
      }
    }
    return found;
  }

  private List<WheelVerificationResult> verifyRecorded(
      List<WheelWithBuildRecord> wheels, ExpectedBuildInputsFinder locks)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession builds =
        builds(VerificationPythonFinder.Scope.allIf(options.policy().requiresRepository()))) {
      return checks(builds)
          .run(
              wheels.stream()
                  .map(wheel -> ReleaseVerificationPlan.of(locks.planRebuild(wheel)))
                  .toList(),
              _ -> Depth.REBUILD,
              listener);
    }
  }

  /// Compares an environment with the user's own wheels.
  public VerificationRunResult compare(
      VirtualEnvironment environment, AvailableWheelInventory wheels) throws InterruptedException {
    try (WheelBuildService.RebuildSession builds = builds()) {
      PublishedDistributionFetcher hosted =
          new PublishedDistributionFetcher(service.store(), builds.index());
      PythonInterpreter python =
          PublishedWheelVerificationRunner.interpreter(builds, List.of(environment));
      return new VenvToWheelFolderComparer(
              new VenvToPublishedWheelsComparer(
                  environment, basePython(environment, builds), hosted, python, listener),
              wheels)
          .run(options.policy());
    }
  }

  /// The default interpreter does not count as named: an activated environment chooses it.
  private VenvBaseInterpreter basePython(
      VirtualEnvironment environment, WheelBuildService.RebuildSession builds) {
    Stream<PythonInterpreter> named =
        builds.rebuilders().stream()
            .map(PublishedWheelRebuilder::interpreter)
            .filter(python ->
                python.programRunner().isHost() && !options.request().pythons().isEmpty());
    return new VenvBaseInterpreter(
        environment, Stream.concat(named, service.installedPythons().stream()).toList());
  }

  /// A wheel that several targets lead to counts once, unless they give different results.
  private static List<WheelVerificationResult> onceEach(List<WheelVerificationResult> results) {
    Map<List<?>, WheelVerificationResult> first = new LinkedHashMap<>();
    for (WheelVerificationResult wheel : results) {
      List<String> members =
          wheel.outcome().findings().stream().map(VerificationFinding::member).toList();
      first.putIfAbsent(
          List.of(
              wheel.artifact(),
              wheel.result(),
              wheel.summary(),
              wheel.isAltered(),
              wheel.repository(),
              wheel.votes().map(TrustedBuilderVotes::suffice),
              members),
          wheel);
    }
    return List.copyOf(first.values());
  }

  /// Checks one wheel of the index, whatever Python it is for.
  ///
  /// @param again whether to ignore a cached result
  public WheelVerificationResult verify(WheelName name, String sha256, boolean again)
      throws InterruptedException {

    try (WheelBuildService.RebuildSession builds = builds()) {
      WheelVerificationPipeline checks = checks(builds);
      Digest content =
          checks
              .index()
              .fetch(new WheelToVerify.Published(name.fileName(), sha256, Optional.empty()));
      ReleaseVerificationPlan plan =
          ReleaseVerificationPlan.of(
              new WheelToVerify.OnDisk(service.store().verifiedPath(content), name));
      Depth depth =
          name.tags().stream().noneMatch(WheelVerificationService::isMadeHere)
              ? Depth.OTHER_SYSTEM
              : again ? Depth.REBUILD_AGAIN : Depth.REBUILD;
      WheelVerificationResult result = checks.run(List.of(plan), _ -> depth, _ -> {}).getFirst();
      if (depth != Depth.OTHER_SYSTEM) {
        listener.onEvent(
            VerificationProgressReporter.event(name.release(), result.outcome().word()));
      }
      return result;
    }
  }

  /// Compares one source distribution with its repository, which the policy must ask for.
  public GitRepositoryCheckResult compareSource(Release release, String sha256)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession builds = builds()) {
      List<ReleaseVerificationPlan> plan =
          List.of(ReleaseVerificationPlan.ofSdist(DependencyToVerify.of(release, sha256)));
      return checks(builds)
          .run(plan, _ -> Depth.REBUILD, _ -> {})
          .getFirst()
          .repository()
          .orElseThrow();
    }
  }

  /// Reads the input files and finds the interpreters. Index pages are remembered until it is
  /// closed.
  public WheelBuildService.RebuildSession builds() throws InterruptedException {
    return builds(VerificationPythonFinder.Scope.ALL);
  }

  private WheelBuildService.RebuildSession builds(VerificationPythonFinder.Scope pythonScope)
      throws InterruptedException {
    return service.openRebuildSession(options.request(), selection(), pythonScope, listener);
  }

  private GroupAndExtraSelection selection() {
    VerificationConfig settings = options.policy().config();
    return options
        .selection()
        .withAll(
            settings.isEnabled(BooleanVerificationSetting.ALL_GROUPS),
            settings.isEnabled(BooleanVerificationSetting.ALL_EXTRAS));
  }

  private WheelVerificationPipeline checks(WheelBuildService.RebuildSession builds) {
    return checks(builds, new IdentityHashMap<>());
  }

  private WheelVerificationPipeline checks(
      WheelBuildService.RebuildSession builds,
      IdentityHashMap<WheelRebuildRequest, SyncedWheelsToVerify.Own> own) {
    PublishedDistributionFetcher hosted =
        new PublishedDistributionFetcher(service.store(), builds.index());
    return new WheelVerificationPipeline(
        hosted,
        new WheelToSdistQuickCheck(hosted, options.program()),
        RebuildCheckResultProvider.of(builds, hosted, options, witnesses(builds.index()), listener),
        new WheelWithBuildRecordVerifier(
            service, builds.index(), witnesses(builds.index()), options.rebuild(), own, listener),
        options.policy().requiresRepository()
            ? Optional.of(new GitRepositoryCheckRunner(service, builds, options, listener))
            : Optional.empty(),
        options,
        WheelBuildService.deduplicateMessages(listener));
  }

  private Optional<TrustedBuilderVoteCollector> witnesses(PackageIndexClient index) {
    DiskCacheStore store = service.store();
    return options
        .trust()
        .map(trust ->
            new TrustedBuilderVoteCollector(
                    trust,
                    options.policy().require(),
                    index,
                    statement -> store.indexBySha256(store.put(statement)),
                    listener)
                .with(options.machineCode(), options.policy().strictness()));
  }

  /// Whether a build on this system can give such a wheel.
  private static boolean isMadeHere(WheelTag tag) {
    String processor = System.getProperty("os.arch").replace("amd64", "x86_64");
    return tag.isAnyPlatform() || tag.platform().matches("(many)?linux.*_" + processor);
  }
}
