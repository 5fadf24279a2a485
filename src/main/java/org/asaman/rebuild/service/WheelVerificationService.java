package org.asaman.rebuild.service;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputsFinder;
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.check.input.CheckSession;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.InstallableWheelNameMatcher;
import org.asaman.check.input.OutdatedLockFinder;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.input.VerifyTargetsResolver;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.review.UpdateCheckRunner;
import org.asaman.check.review.WheelToSdistQuickCheck;
import org.asaman.check.venv.VenvBaseInterpreter;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.project.BuildOutputFolders;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.commit.SandboxedSourceBuilder;
import org.asaman.rebuild.service.WheelVerificationPipeline.CheckMode;

/// The entry point for verifying wheels, shared by `asaman verify`, `asaman evidence` and `asaman
/// serve`.
public record WheelVerificationService(
    WheelBuildService buildService, VerifyOptions options, ProgressListener listener) {

  /// The results of a verification, before a policy decides which of them pass.
  ///
  /// @param targets the files and releases that were verified
  public record Findings(
      List<WheelVerificationResult> results, VerificationScope scope, VerifyTargets targets) {}

  /// Verifies the requested files and packages.
  ///
  /// @param syncOutput the wheels from `asaman sync` to verify in addition to `targets`
  public Findings verify(VerifyTargets targets, SyncOutputValidationResult syncOutput)
      throws InterruptedException {
    targets.wheelsWithRecords().forEach(RecordedBuild::requireValid);
    validateOptions(targets, syncOutput);
    BuildRequest request = options.buildRequest();
    List<WheelVerificationResult> results = new ArrayList<>();
    VerificationScope coverage = syncOutput.skippedItems();
    Lazy<ExpectedBuildInputsFinder> expectedInputsFinder =
        new Lazy<>(() -> buildService.newExpectedInputsFinder(request, listener));
    List<WheelWithoutBuildRecord> wheelsWithoutRecord =
        findWheelsWithoutBuildRecord(targets, expectedInputsFinder);
    for (WheelWithoutBuildRecord wheel : wheelsWithoutRecord) {
      Optional<WheelVerificationResult> rejection = wheel.findLockViolation();
      if (rejection.isPresent()) {
        targets = targets.withoutWheel(wheel.wheel());
        results.add(rejection.get());
      }
    }
    if (targets.needsIndex()) {
      if (!options.isQuickCheck()
          && (options.rebuildPolicy() == WhenToRebuildWheelLocally.ALWAYS
              || options.trustedBuilders().isEmpty())) {
        buildService.requireSandbox(request);
      }
      try (WheelBuildService.RebuildSession session =
          openRebuildSession(
              VerificationPythonFinder.Scope.allIf(
                  !options.isQuickCheck() || !targets.environments().isEmpty()))) {
        targets = resolveTargets(targets, createChecks().createSession(session));
        DependencyFileCache parsedFiles =
            new DependencyFileCache(buildService.environment(), resolveGroupsAndExtras());
        PublishedWheelVerificationRunner runner =
            new PublishedWheelVerificationRunner(
                targets,
                session,
                createPipeline(session),
                createUpdateCheck(session),
                parsedFiles,
                options,
                listener);
        results.addAll(runner.run(environment -> findBaseInterpreter(environment, session)));
        coverage =
            runner
                .computeCoverage(session.inputs(), results)
                .withLoosenedSettingsAndQuickMode(
                    targets.difference().map(ProjectDifference::loosenedSettings),
                    options.isQuickCheck())
                .withChanges(
                    targets.difference().map(ProjectDifference::listChanges).orElse(List.of()));
        OutdatedLockFinder locks = new OutdatedLockFinder(parsedFiles, session.python(), listener);
        coverage =
            coverage.withUnreviewedFiles(
                targets.dependencyFiles().stream()
                    .flatMap(file -> locks.find(file, /* hasNewDeclarations= */ false).stream())
                    .toList());
      }
    }
    wheelsWithoutRecord.forEach(
        wheelWithoutRecord -> results.replaceAll(wheelWithoutRecord::addLockStatus));
    results.addAll(0, targets.unverifiableResults());
    results.addAll(
        0,
        syncOutput.fileFailures().stream()
            .map(failure ->
                failure.isWithdrawn() ? failure.withUpdateFrom(syncOutput.updates()) : failure)
            .toList());
    // A release that was quarantined or deleted from the index was already reported above. Do not
    // also report its locally built wheel as passing.
    Set<Release> withdrawn =
        syncOutput.fileFailures().stream()
            .filter(failure ->
                failure.isWithdrawn() || failure.hasCause(VerificationResultCause.QUARANTINED))
            .flatMap(failure -> failure.artifact().release().stream())
            .collect(Collectors.toSet());
    verifyLocallyBuiltWheels(targets, syncOutput, expectedInputsFinder).stream()
        .map(result -> result.withUpdateFrom(syncOutput.updates()))
        .filter(result ->
            result.artifact().release().filter(withdrawn::contains).isEmpty()
                || options.policy().evaluate(result).fails())
        .forEach(results::add);
    List<WheelVerificationResult> comparisons = deduplicateResults(results);
    // Nothing is left to verify if the project has no dependencies, or if `--since` skips them. The
    // files of a virtual environment are verified even if it has no package.
    if (targets.needsIndex()
        && !coverage.hasNoDependencies()
        && targets.baseline().isEmpty()
        && targets.environments().isEmpty()
        && comparisons.stream()
            .allMatch(result ->
                result.hasCause(VerificationResultCause.NO_WHEEL)
                    && result.repositoryCheck().isEmpty())) {
      coverage = coverage.withOnlyFact(Fact.VERIFIED_NOTHING);
    }
    return new Findings(comparisons, coverage, targets);
  }

  private UpdateCheckRunner createUpdateCheck(WheelBuildService.RebuildSession session) {
    return createChecks()
        .createUpdateCheck(
            session.index(),
            () ->
                options.mayBuild()
                    ? SandboxedSourceBuilder.listFor(session.rebuilders(), session.config())
                    : List.of(),
            options.policy().config());
  }

  private CheckFactory createChecks() {
    return new CheckFactory(buildService, options.buildRequest(), listener);
  }

  private void validateOptions(VerifyTargets targets, SyncOutputValidationResult syncOutput) {
    throwUsageIf(
        options.isQuickCheck()
            && (!targets.wheelsWithRecords().isEmpty()
                || !syncOutput.wheels().isEmpty()
                || targets.wheelsAndRecipes().stream()
                    .anyMatch(WheelToVerify.ByRecipe.class::isInstance)),
        "wheels that asaman built and "
            + RebuildRecipe.FILE_SUFFIX
            + " files need a rebuild to be verified",
        Hint.of("remove `--quick`, which skips rebuilds"));
    BuildRequest request = options.buildRequest();
    throwUsageIf(
        options.isQuickCheck() && request.rootfs().isPresent(),
        "`--root` cannot be used with `--quick`, which builds nothing",
        Hint.of("remove one of the two options"));
    throwUsageIf(
        options.checksAllPlatforms() && !targets.environments().isEmpty(),
        "`--all-platforms` cannot be used with a virtual environment, which is for one platform",
        Hint.of("remove `--all-platforms`, or pass a lock file instead"));
  }

  private List<WheelVerificationResult> verifyLocallyBuiltWheels(
      VerifyTargets targets,
      SyncOutputValidationResult syncOutput,
      Supplier<ExpectedBuildInputsFinder> expectedInputsFinder)
      throws InterruptedException {
    List<WheelVerificationResult> results = new ArrayList<>();
    if (!targets.wheelsWithRecords().isEmpty()) {
      results.addAll(
          new WheelVerificationService(
                  buildService, options, ProgressListener.withoutRepeats(listener))
              .verifyWheelsWithBuildRecord(
                  targets.wheelsWithRecords(), expectedInputsFinder.get()));
    }
    for (WheelsFromAsamanSync wheels : syncOutput.wheels()) {
      results.addAll(
          new WheelVerificationService(
                  buildService, options, ProgressListener.withoutRepeats(listener))
              .verifySyncedWheels(wheels));
    }
    return results;
  }

  private VerifyTargets resolveTargets(VerifyTargets targets, CheckSession session) {
    VerifyTargetsResolver resolver = new VerifyTargetsResolver(targets);
    resolver.resolve(session, listener);
    if (options.checksAllPlatforms()) {
      resolver.addOtherPlatforms(session.inputs(), resolveGroupsAndExtras());
    } else {
      DependencyFileCache files =
          new DependencyFileCache(buildService.environment(), options.groupsAndExtras());
      for (InterpreterFilteredRequirements input : session.inputs()) {
        if (DependencyFileReader.isLock(input.path())) {
          files
              .parse(input.path())
              .requireSupportFor(
                  session.python().markers(),
                  Hint.of("or pass `--all-platforms` to verify the wheels of the other systems"));
        }
      }
    }
    // With `--since`, skip unchanged packages. A package that previously applied only to other
    // platforms still needs its rebuild.
    resolver.skipUnchanged(session, options.groupsAndExtras(), listener);
    return resolver.build();
  }

  private List<WheelVerificationResult> verifySyncedWheels(WheelsFromAsamanSync wheels)
      throws InterruptedException {
    if (options.policy().requiresRepository() && options.isOffline()) {
      listener.skippedOffline(OnlineCheck.REPOSITORIES);
    }
    DownloadedWheelRebuildPolicy onlyBinarySelector =
        new DownloadedWheelRebuildPolicy(wheels.publishedWheels(), options);
    // Search for other Python interpreters only for `--repository` or to rebuild a published wheel.
    // Locally built wheels have already been rebuilt.
    VerificationPythonFinder.Scope pythonScope =
        VerificationPythonFinder.Scope.allIf(
            options.checksRepository() || onlyBinarySelector.needsAnyRebuild());
    try (WheelBuildService.RebuildSession session =
        buildService.openRebuildSession(
            wheels.buildRequest(), wheels.input(), pythonScope, listener)) {
      List<ReleaseVerificationPlan> plans = new ArrayList<>();
      IdentityHashMap<WheelRebuildRequest, WheelsFromAsamanSync.LocallyBuiltWheel>
          builtWheelsByRequest = new IdentityHashMap<>();
      for (WheelsFromAsamanSync.LocallyBuiltWheel wheel : wheels.builtWheels()) {
        plans.add(ReleaseVerificationPlan.forRebuildRequest(wheel.rebuildRequest()));
        builtWheelsByRequest.put(wheel.rebuildRequest(), wheel);
      }
      plans.addAll(planDownloadedWheels(wheels, session, options.checksRepository()));

      List<WheelVerificationResult> knownResults =
          plans.stream().flatMap(plan -> plan.knownResults().stream()).toList();
      plans.removeIf(plan -> !plan.knownResults().isEmpty());
      onlyBinarySelector.reportSkippedRebuilds(plans, listener);
      WheelVerificationPipeline pipeline = createPipeline(session, builtWheelsByRequest);
      List<WheelVerificationResult> results =
          pipeline.run(
              plans,
              onlyBinarySelector::selectCheckMode,
              onlyBinarySelector::applyMachineCodeExemption,
              listener);
      return Stream.concat(results.stream(), knownResults.stream())
          .map(result -> onlyBinarySelector.markIfDownloaded(result, plans, pipeline.fetcher()))
          .toList();
    }
  }

  /// Compares the published wheels that `asaman sync` downloaded with their sdists.
  ///
  /// @param mayBuild whether a wheel that fails gets the full check of `asaman verify wheels`,
  ///   whose rebuild may explain the difference
  public List<WheelVerificationResult> checkPublishedWheels(
      WheelsFromAsamanSync wheels, boolean mayBuild) throws InterruptedException {
    DownloadedWheelRebuildPolicy rebuildPolicy =
        new DownloadedWheelRebuildPolicy(wheels.publishedWheels(), options);
    List<WheelVerificationResult> results;
    try (WheelBuildService.RebuildSession session =
        buildService.openRebuildSession(
            wheels.buildRequest(),
            wheels.input(),
            VerificationPythonFinder.Scope.TARGET,
            listener)) {
      List<ReleaseVerificationPlan> plans =
          planDownloadedWheels(wheels, session, /* checksRepository= */ false);
      results =
          createPipeline(session).runQuickChecksOnly(plans).stream()
              .map(rebuildPolicy::applyMachineCodeExemption)
              .toList();
    }
    Set<String> toRebuild =
        results.stream()
            .filter(result -> result.isScreened() && options.policy().evaluate(result).fails())
            .map(result -> result.artifact().filename())
            .filter(rebuildPolicy::isRebuiltOnline)
            .collect(Collectors.toSet());
    if (toRebuild.isEmpty() || !mayBuild || options.isOffline()) {
      return results;
    }
    List<WheelVerificationResult> rebuilt =
        verifySyncedWheels(
            new WheelsFromAsamanSync(
                wheels.buildRequest(),
                wheels.input(),
                List.of(),
                wheels.publishedWheels().stream()
                    .filter(wheel -> toRebuild.contains(wheel.name().fileName()))
                    .toList()));
    return Stream.concat(
            results.stream().filter(result -> !toRebuild.contains(result.artifact().filename())),
            rebuilt.stream())
        .toList();
  }

  private List<ReleaseVerificationPlan> planDownloadedWheels(
      WheelsFromAsamanSync wheels,
      WheelBuildService.RebuildSession session,
      boolean checksRepository)
      throws InterruptedException {
    InstallableWheelFinder wheelFinder =
        new InstallableWheelFinder(
            buildService.store(),
            session.index(),
            new InstallableWheelNameMatcher(session.python()),
            PublishedDistributionFetcher.WheelFilter.BEST,
            /* includesAllPlatforms= */ true);
    return ParallelTasks.mapIo(
        wheels.publishedWheels(),
        wheel ->
            new DownloadedWheelVerificationPlanner(
                    wheel, buildService.importBundle(wheels.buildRequest()), listener)
                .createPlan(wheelFinder, checksRepository));
  }

  private static List<WheelWithoutBuildRecord> findWheelsWithoutBuildRecord(
      VerifyTargets targets, Supplier<ExpectedBuildInputsFinder> expectedInputsFinder) {
    Map<Path, Boolean> isWheelhouseByDirectory = new HashMap<>();
    List<WheelWithoutBuildRecord> wheelsWithoutRecord = new ArrayList<>();
    for (WheelToVerify target : targets.wheelsAndRecipes()) {
      if (target instanceof WheelToVerify.OnDisk wheel
          && !targets.hasLocalSdist(wheel)
          && isWheelhouseByDirectory.computeIfAbsent(
              wheel.path().resolveSibling(""), BuildOutputFolders::containsBuiltWheels)
          && !expectedInputsFinder.get().isEmpty()) {
        wheelsWithoutRecord.add(
            new WheelWithoutBuildRecord(
                wheel, expectedInputsFinder.get().expectedInputs(wheel.name(), Optional.empty())));
      }
    }
    return wheelsWithoutRecord;
  }

  private List<WheelVerificationResult> verifyWheelsWithBuildRecord(
      List<WheelWithBuildRecord> wheels, ExpectedBuildInputsFinder expectedInputsFinder)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession session =
        openRebuildSession(VerificationPythonFinder.Scope.allIf(options.checksRepository()))) {
      return createPipeline(session)
          .run(
              wheels.stream()
                  .map(wheel ->
                      ReleaseVerificationPlan.forRebuildRequest(
                          expectedInputsFinder.planRebuild(wheel)))
                  .toList(),
              _ -> CheckMode.REBUILD,
              listener);
    }
  }

  /// Checks that the files installed in a virtual environment match the wheels in the user's
  /// wheelhouse.
  public VerificationRunResult compareVenvWithWheelhouse(
      VirtualEnvironment environment, AvailableWheelInventory wheelhouse)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession session = openRebuildSession()) {
      PublishedDistributionFetcher fetcher =
          new PublishedDistributionFetcher(buildService.store(), session.index());
      PythonInterpreter python =
          PublishedWheelVerificationRunner.selectTargetInterpreter(session, List.of(environment));
      return new VenvToWheelhouseComparer(
              new VenvToPublishedWheelsComparer(
                  environment,
                  findBaseInterpreter(environment, session),
                  fetcher,
                  python,
                  listener),
              wheelhouse)
          .run(options.policy());
    }
  }

  /// Finds the Python installation that a virtual environment was created from.
  private VenvBaseInterpreter findBaseInterpreter(
      VirtualEnvironment environment, WheelBuildService.RebuildSession session) {
    // Consider only installed Pythons and those passed with `--python`. The default interpreter is
    // not trusted, because an activated environment controls that default.
    Stream<PythonInterpreter> explicitInterpreters =
        session.rebuilders().stream()
            .map(PublishedWheelRebuilder::interpreter)
            .filter(python ->
                python.programRunner().isHost() && !options.buildRequest().pythons().isEmpty());
    return new VenvBaseInterpreter(
        environment,
        Stream.concat(explicitInterpreters, buildService.installedPythons().stream()).toList());
  }

  /// Removes duplicate results, as when two lock files list the same wheel. Different results for
  /// the same wheel are all kept.
  private static List<WheelVerificationResult> deduplicateResults(
      List<WheelVerificationResult> results) {
    Map<List<?>, WheelVerificationResult> uniqueResults = new LinkedHashMap<>();
    for (WheelVerificationResult result : results) {
      List<String> findingPaths =
          result.wheelComparison().findings().stream().map(VerificationFinding::path).toList();
      uniqueResults.putIfAbsent(
          List.of(
              result.artifact(),
              result.matchLevel(),
              result.summary(),
              result.isAltered(),
              result.publication().localSdist(),
              result.repositoryCheck(),
              result.builderResults().map(TrustedBuilderResults::reachesQuorum),
              findingPaths),
          result);
    }
    return List.copyOf(uniqueResults.values());
  }

  /// Downloads one wheel from the package index and verifies it, regardless of which Python version
  /// the wheel targets.
  public WheelVerificationResult verifyPublishedWheel(
      WheelName name, String sha256, boolean ignoreCachedResult) throws InterruptedException {

    try (WheelBuildService.RebuildSession session = openRebuildSession()) {
      WheelVerificationPipeline pipeline = createPipeline(session);
      ReleaseVerificationPlan plan = download(name, sha256, pipeline);
      // Do not fall back to a file comparison for another platform, because `asaman serve` counts
      // only rebuilt wheels as verified.
      CheckMode checkMode =
          name.tags().stream().noneMatch(WheelVerificationService::isBuildableOnThisMachine)
              ? CheckMode.OTHER_SYSTEM
              : ignoreCachedResult ? CheckMode.REBUILD_AGAIN : CheckMode.REBUILD;
      WheelVerificationResult result =
          pipeline.run(List.of(plan), _ -> checkMode, _ -> {}).getFirst();
      if (checkMode != CheckMode.OTHER_SYSTEM) {
        listener.onEvent(
            VerificationProgressReporter.createFinishedEvent(
                name.release(), result.wheelComparison().label()));
      }
      return result;
    }
  }

  /// Downloads one wheel from the package index, and compares it with its sdist without a build.
  public WheelVerificationResult checkPublishedWheelQuickly(WheelName name, String sha256)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession session =
        openRebuildSession(VerificationPythonFinder.Scope.TARGET)) {
      WheelVerificationPipeline pipeline = createPipeline(session);
      return pipeline.runQuickChecksOnly(List.of(download(name, sha256, pipeline))).getFirst();
    }
  }

  private ReleaseVerificationPlan download(
      WheelName name, String sha256, WheelVerificationPipeline pipeline) {
    Digest wheel =
        pipeline
            .fetcher()
            .download(new WheelToVerify.Published(name.fileName(), sha256, Optional.empty()));
    return ReleaseVerificationPlan.forWheel(
        new WheelToVerify.OnDisk(buildService.store().verifiedPath(wheel), name));
  }

  /// Compares one sdist with its Git repository. The verification policy must have repository
  /// checks enabled.
  public GitRepositoryCheckResult compareSdistWithRepository(Release release, String sha256)
      throws InterruptedException {
    try (WheelBuildService.RebuildSession session = openRebuildSession()) {
      List<ReleaseVerificationPlan> plans =
          List.of(ReleaseVerificationPlan.forSdistOnly(DependencyToVerify.of(release, sha256)));
      return createPipeline(session)
          .run(plans, _ -> CheckMode.REBUILD, _ -> {})
          .getFirst()
          .repositoryCheck()
          .orElseThrow();
    }
  }

  /// Opens a session that holds what is needed to rebuild wheels: the user's requirements, the
  /// Python interpreters and a cache of index pages.
  public WheelBuildService.RebuildSession openRebuildSession() throws InterruptedException {
    return openRebuildSession(VerificationPythonFinder.Scope.ALL);
  }

  private WheelBuildService.RebuildSession openRebuildSession(
      VerificationPythonFinder.Scope pythonScope) throws InterruptedException {
    return buildService.openRebuildSession(
        options.buildRequest(), resolveGroupsAndExtras(), pythonScope, listener);
  }

  private GroupAndExtraSelection resolveGroupsAndExtras() {
    VerificationConfig settings = options.policy().config();
    return options
        .groupsAndExtras()
        .withAll(
            settings.isEnabled(BooleanVerificationSetting.ALL_GROUPS),
            settings.isEnabled(BooleanVerificationSetting.ALL_EXTRAS));
  }

  private WheelVerificationPipeline createPipeline(WheelBuildService.RebuildSession session) {
    return createPipeline(session, new IdentityHashMap<>());
  }

  private WheelVerificationPipeline createPipeline(
      WheelBuildService.RebuildSession session,
      IdentityHashMap<WheelRebuildRequest, WheelsFromAsamanSync.LocallyBuiltWheel>
          builtWheelsByRequest) {
    PublishedDistributionFetcher fetcher =
        new PublishedDistributionFetcher(buildService.store(), session.index());
    return new WheelVerificationPipeline(
        fetcher,
        new WheelToSdistQuickCheck(fetcher, options.asamanVersion()),
        WheelRebuildResultProvider.create(
            session, fetcher, options, connectToBuilders(session.index()), listener),
        new LocallyBuiltWheelVerifier(
            buildService,
            session.index(),
            connectToBuilders(session.index()),
            options.rebuildPolicy(),
            builtWheelsByRequest,
            listener),
        options.checksRepository()
            ? Optional.of(
                new GitRepositoryCheckRunner(buildService.resources(), session, options, listener))
            : Optional.empty(),
        options);
  }

  private Optional<TrustedBuilders> connectToBuilders(PackageIndexClient index) {
    DiskCacheStore store = buildService.store();
    return options
        .trustedBuilders()
        .map(trusted ->
            trusted
                .connector()
                .connect(
                    trusted.config(),
                    new TrustedBuilders.Demands(
                        options.policy().requiredLevel(),
                        options.checksMachineCode(),
                        options.policy().strictness()),
                    index,
                    statement -> store.indexBySha256(store.put(statement)),
                    listener));
  }

  /// Returns true if the wheel tag is platform-independent, or targets glibc Linux on this
  /// machine's CPU architecture.
  public static boolean isBuildableOnThisMachine(WheelTag tag) {
    String architecture = System.getProperty("os.arch").replace("amd64", "x86_64");
    return tag.isAnyPlatform() || tag.platform().matches("(many)?linux.*_" + architecture);
  }
}
