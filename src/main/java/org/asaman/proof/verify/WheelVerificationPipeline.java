package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.plan.buildrecord.WheelRebuildRequest;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.check.rebuild.PerReleaseRebuildCache;
import org.asaman.proof.compare.JvmHeapTrimmer;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.MachineCodeEquivalenceReport;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.PolicyDecisionStatus;

/// The checks in their order: screen, rebuild, compare with the commit. The wheels of a lock, of a
/// server and of build records all go through [#run].
///
/// @param repositoryCheckRunner present with `--repository`
record WheelVerificationPipeline(
    PublishedDistributionFetcher fetcher,
    WheelToSdistQuickCheck quickCheck,
    RebuildCheckResultProvider rebuildProvider,
    WheelWithBuildRecordVerifier buildRecordVerifier,
    Optional<GitRepositoryCheckRunner> repositoryCheckRunner,
    VerifyOptions options,
    ProgressListener warningListener) {
  private static final int MAX_CONCURRENT_DOWNLOADS = 8;

  /// How the link from the sdist to a published wheel is checked.
  enum CheckMode {
    /// By the screen, or by a rebuild that is already known.
    SCREEN,
    /// By the screen alone. A known rebuild would fail the wheel for its bundled libraries.
    SCREEN_ONLY,
    REBUILD,
    /// Ignores a cached rebuild.
    REBUILD_AGAIN,
    /// A server cannot build it. It stays unknown, as a server offers only what was rebuilt.
    OTHER_SYSTEM;

    boolean needsQuickCheck() {
      return this == SCREEN || this == SCREEN_ONLY;
    }
  }

  List<WheelVerificationResult> run(
      List<ReleaseVerificationPlan> plans,
      Function<WheelToVerify, CheckMode> checkModeSelector,
      ProgressListener listener)
      throws InterruptedException {
    return run(plans, checkModeSelector, UnaryOperator.identity(), listener);
  }

  /// Runs the checks. `adjustQuickResult` may change the result of each screen before it is shown.
  List<WheelVerificationResult> run(
      List<ReleaseVerificationPlan> plans,
      Function<WheelToVerify, CheckMode> checkModeSelector,
      UnaryOperator<WheelVerificationResult> adjustQuickResult,
      ProgressListener listener)
      throws InterruptedException {
    VerificationProgressReporter progress =
        new VerificationProgressReporter(listener, options.policy());

    // First screen each published wheel, unless the cache, a recipe or trusted builders answer.
    Map<WheelToVerify, WheelVerificationResult> quickResults = new ConcurrentHashMap<>();
    List<List<WheelToVerify>> pendingWheelsByPlan =
        ParallelTasks.mapIo(
            plans,
            plan -> {
              List<WheelToVerify> wheels = new ArrayList<>(plan.wheels());
              wheels.removeIf(wheel ->
                  !checkModeSelector.apply(wheel).needsQuickCheck()
                      && !rebuildProvider.needsLocalRecipeSearch(wheel));
              wheels.forEach(wheel ->
                  quickCheck
                      .findCachedResult(wheel)
                      .map(adjustQuickResult)
                      .ifPresent(result -> quickResults.put(wheel, result)));
              wheels.removeIf(quickResults::containsKey);
              return wheels;
            });
    LargeDownloadNotice.forWheels(pendingWheelsByPlan, fetcher).ifPresent(listener::onEvent);
    List<Integer> planIndexes = IntStream.range(0, plans.size()).boxed().toList();
    ParallelTasks.InterruptibleFunction<Integer, ReleaseVerificationPlan> runQuickCheck =
        i -> {
          quickCheck
              .check(pendingWheelsByPlan.get(i))
              .forEach((wheel, result) -> quickResults.put(wheel, adjustQuickResult.apply(result)));
          JvmHeapTrimmer.trim();
          return plans.get(i);
        };

    // Then check both links. A quick run does so at once, and any other shows all screens before it
    // builds.
    IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> resultsByRebuildRequest =
        new IdentityHashMap<>();
    ParallelTasks.InterruptibleFunction<ReleaseVerificationPlan, List<WheelVerificationResult>>
        verifyAndReport =
            plan ->
                progress.reportFinishedRelease(
                    plan,
                    verifyRelease(plan, quickResults, resultsByRebuildRequest, checkModeSelector));
    if (options.isQuickCheck()) {
      return flatten(
          ParallelTasks.map(
              MAX_CONCURRENT_DOWNLOADS,
              planIndexes,
              i -> verifyAndReport.apply(runQuickCheck.apply(i))));
    }
    for (ReleaseVerificationPlan plan :
        ParallelTasks.map(MAX_CONCURRENT_DOWNLOADS, planIndexes, runQuickCheck)) {
      progress.reportQuickCheckFailure(
          plan.wheels().stream()
              .filter(wheel -> rebuildProvider.cache().findLatest(wheel).isEmpty())
              .flatMap(wheel -> Stream.ofNullable(quickResults.get(wheel))));
    }

    // Wheels with a build record are rebuilt together, as `asaman build` built them.
    List<WheelRebuildRequest> rebuildRequests =
        plans.stream().flatMap(plan -> plan.rebuildRequest().stream()).toList();
    if (!rebuildRequests.isEmpty()) {
      resultsByRebuildRequest.putAll(buildRecordVerifier.verifyAll(rebuildRequests));
    }
    return flatten(
        SlowestReleaseFirstScheduler.run(
            options.buildRequest().settings().jobs(), plans, fetcher.store(), verifyAndReport));
  }

  /// Only the screen, whatever else is known of these wheels.
  List<WheelVerificationResult> runQuickChecksOnly(List<ReleaseVerificationPlan> plans)
      throws InterruptedException {
    return flatten(
        ParallelTasks.map(
            MAX_CONCURRENT_DOWNLOADS,
            plans,
            plan ->
                Stream.concat(
                        plan.knownResults().stream(),
                        quickCheck.check(plan.wheels()).values().stream())
                    .toList()));
  }

  private static List<WheelVerificationResult> flatten(
      List<List<WheelVerificationResult>> resultsByRelease) {
    return resultsByRelease.stream().flatMap(List::stream).toList();
  }

  /// Gives each wheel of a release its outcome, and then compares its source with the commit.
  private List<WheelVerificationResult> verifyRelease(
      ReleaseVerificationPlan plan,
      Map<WheelToVerify, WheelVerificationResult> quickResults,
      Map<WheelRebuildRequest, WheelVerificationResult> resultsByRebuildRequest,
      Function<WheelToVerify, CheckMode> checkModeSelector)
      throws InterruptedException {
    List<WheelVerificationResult> results = new ArrayList<>();
    for (WheelVerificationResult result :
        plan.rebuildRequest()
            .map(resultsByRebuildRequest::get)
            .map(List::of)
            .orElse(plan.knownResults())) {
      // Without a published wheel, the lock or the build record names the sdist.
      boolean isBuiltFromSdist =
          result.hasCause(MismatchOrFailureCause.NO_WHEEL)
              || (plan.rebuildRequest().filter(WheelRebuildRequest::isFromIndex).isPresent()
                  && !result.hasCause(MismatchOrFailureCause.OTHER_INPUTS));
      results.add(
          isBuiltFromSdist && repositoryCheckRunner.isPresent()
              ? result.withCommitComparison(
                  repositoryCheckRunner.get().checkSdists(plan.dependency()))
              : result);
    }
    PerReleaseRebuildCache releaseCache = new PerReleaseRebuildCache();
    for (WheelToVerify wheel : plan.wheels()) {
      WheelVerificationResult result =
          verifyWheel(
              wheel,
              Optional.ofNullable(quickResults.get(wheel)),
              checkModeSelector.apply(wheel),
              releaseCache);
      results.add(
          repositoryCheckRunner.isPresent()
              ? result.withCommitComparison(repositoryCheckRunner.get().checkWheel(wheel, result))
              : result);
    }
    return results.stream().map(plan::addLocationAndYankReason).toList();
  }

  private WheelVerificationResult verifyWheel(
      WheelToVerify wheel,
      Optional<WheelVerificationResult> quickResult,
      CheckMode checkMode,
      PerReleaseRebuildCache releaseCache)
      throws InterruptedException {
    // A second download must not hide that the index sent other bytes than it lists.
    if (quickResult.filter(WheelVerificationResult::isAltered).isPresent()
        && wheel instanceof WheelToVerify.Published published
        && fetcher.store().findBySha256(published.sha256()).isEmpty()) {
      return quickResult.orElseThrow();
    }
    Optional<QuickCheckResult> quickCheckDetails =
        quickResult.flatMap(WheelVerificationResult::quickCheck);
    try {
      WheelVerificationResult result =
          switch (checkMode) {
            case SCREEN -> applyExistingRebuildResult(wheel, quickResult.orElseThrow());
            case SCREEN_ONLY -> quickResult.orElseThrow();
            case REBUILD -> rebuildProvider.check(wheel, releaseCache, quickCheckDetails);
            case REBUILD_AGAIN ->
                rebuildProvider.rebuildIgnoringCache(wheel, releaseCache, quickCheckDetails);
            case OTHER_SYSTEM ->
                WheelVerificationResult.unknown(
                    quickResult.orElseThrow().artifact(),
                    "is for another system, which has to verify it"
                        + (options.checksMachineCode()
                            ? "; " + MachineCodeEquivalenceReport.ONLY_X86_64_MESSAGE
                            : ""));
          };
      if (result.hasCause(MismatchOrFailureCause.BUILD_FAILS)
          && repositoryCheckRunner.isPresent()) {
        result = retryBuildFromCommit(wheel, result);
      }
      return result.hasCause(MismatchOrFailureCause.NO_SDIST)
          ? addLastVersionWithSdist(wheel, result)
          : result.withQuickCheck(quickCheckDetails);
    } catch (AsamanException e) {
      throw e; // a fault of the run: those of a release are results already
    } catch (RuntimeException | StackOverflowError e) {
      return quickCheck.createErrorResult(
          wheel, VerificationErrorClassification.toReleaseProblem(wheel.release(), e));
    }
  }

  /// The commit takes the place of an sdist that does not build, unless builders must agree.
  private WheelVerificationResult retryBuildFromCommit(
      WheelToVerify wheel, WheelVerificationResult failedResult) throws InterruptedException {
    Optional<SourcePackage> commit = repositoryCheckRunner.orElseThrow().findCommitSource(wheel);
    if (commit.isEmpty() || failedResult.votes().isPresent()) {
      return failedResult;
    }
    WheelVerificationResult result =
        rebuildProvider.rebuildVerifier().reproduce(wheel, commit.get());
    return result.hasCause(MismatchOrFailureCause.FROM_COMMIT) ? result : failedResult;
  }

  /// A rebuild takes the screen's place if it passes where the screen does not. A difference counts
  /// only if trusted builders found it, since other machines lack this cache.
  private WheelVerificationResult applyExistingRebuildResult(
      WheelToVerify wheel, WheelVerificationResult quickResult) {
    if (quickResult.isAltered()) {
      return quickResult;
    }
    WheelVerificationResult resultWithoutLocalCache =
        rebuildProvider
            .findTrustedBuilderResult(wheel)
            .filter(builderResult ->
                builderResult.matchLevel() == WheelMatchLevel.DIFFERS
                    || turnsFailureIntoPass(builderResult, quickResult))
            .orElse(quickResult);
    Optional<WheelVerificationResult> cachedResult = rebuildProvider.findCachedLocalResult(wheel);
    cachedResult
        .filter(localResult ->
            localResult.matchLevel() == WheelMatchLevel.DIFFERS
                && failsPolicy(localResult)
                && !failsPolicy(resultWithoutLocalCache))
        .ifPresent(localResult ->
            warningListener.warn(
                "%s differs from a rebuild in this machine's cache: %s; a run that builds shows more"
                    .formatted(localResult.displayName(), localResult.summary())));
    return cachedResult
        .filter(localResult -> turnsFailureIntoPass(localResult, resultWithoutLocalCache))
        .orElse(resultWithoutLocalCache);
  }

  private boolean turnsFailureIntoPass(
      WheelVerificationResult rebuildResult, WheelVerificationResult currentResult) {
    PolicyDecisionStatus currentStatus =
        options.policy().evaluate(currentResult).wheelDecision().status();
    return currentStatus != PolicyDecisionStatus.PASSES
        && currentStatus != PolicyDecisionStatus.ACCEPTED
        && !failsPolicy(rebuildResult);
  }

  private boolean failsPolicy(WheelVerificationResult result) {
    return options.policy().evaluate(result).fails();
  }

  private WheelVerificationResult addLastVersionWithSdist(
      WheelToVerify wheel, WheelVerificationResult result) {
    try {
      return result.withPublication(
          result
              .publication()
              .withLastVersionWithSdist(
                  wheel instanceof WheelToVerify.Published published
                      ? published.earlierSdist().map(Version::parse)
                      : fetcher.findLastVersionWithSdistBefore(wheel.release())));
    } catch (AsamanException e) {
      return quickCheck.createErrorResult(wheel, e.problem());
    }
  }
}
