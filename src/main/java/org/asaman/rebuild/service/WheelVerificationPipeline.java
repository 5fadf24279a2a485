package org.asaman.rebuild.service;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.check.compare.diff.JvmHeapTrimmer;
import org.asaman.check.compare.filetree.OpenArchives;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.PolicyDecisionStatus;
import org.asaman.check.review.WheelToSdistQuickCheck;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.MachineCodeEquivalenceReport;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressListener;
import org.asaman.rebuild.search.PerReleaseRebuildCache;

/// Runs the verification checks in order: compares a wheel's files with its sdist, rebuilds the
/// wheel, and compares the sdist with its Git commit.
///
/// @param repositoryCheckRunner runs the Git comparison; present only with `--repository`
record WheelVerificationPipeline(
    PublishedDistributionFetcher fetcher,
    WheelToSdistQuickCheck quickCheck,
    WheelRebuildResultProvider rebuildProvider,
    LocallyBuiltWheelVerifier buildRecordVerifier,
    Optional<GitRepositoryCheckRunner> repositoryCheckRunner,
    VerifyOptions options) {
  private static final int MAX_CONCURRENT_DOWNLOADS = 8;

  /// The failure causes which show that an sdist cannot be built on this machine. An unreachable
  /// index is deliberately not among them.
  private static final Set<VerificationResultCause> BUILD_FAILURE_CAUSES =
      Set.of(
          VerificationResultCause.BUILD_FAILS,
          VerificationResultCause.NO_TOOLS,
          VerificationResultCause.UNREADABLE);

  /// How a published wheel is checked against its sdist.
  enum CheckMode {
    /// Screens the wheel by comparing its files with the sdist instead of rebuilding it. Results of
    /// earlier rebuilds count too.
    SCREEN,
    /// Screens the wheel by comparing its files with the sdist, and ignores the results of earlier
    /// rebuilds.
    SCREEN_ONLY,
    REBUILD,
    /// Rebuilds the wheel. If its sdist does not build, compares its files with the sdist instead.
    REBUILD_OR_SCREEN,
    /// Rebuilds the wheel even if a rebuild result is cached.
    REBUILD_AGAIN,
    /// Reports the wheel as unverified, because it targets another operating system or CPU and
    /// cannot be rebuilt here.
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

  /// Verifies the wheels in `plans` and returns their results.
  ///
  /// @param adjustQuickResult adjusts the result of comparing a wheel's files with its sdist, for
  ///   example to tolerate binaries that the user trusts
  List<WheelVerificationResult> run(
      List<ReleaseVerificationPlan> plans,
      Function<WheelToVerify, CheckMode> checkModeSelector,
      UnaryOperator<WheelVerificationResult> adjustQuickResult,
      ProgressListener listener)
      throws InterruptedException {
    try {
      return runChecks(plans, checkModeSelector, adjustQuickResult, listener);
    } finally {
      repositoryCheckRunner.ifPresent(GitRepositoryCheckRunner::warnOfIgnoredAttestations);
    }
  }

  private List<WheelVerificationResult> runChecks(
      List<ReleaseVerificationPlan> plans,
      Function<WheelToVerify, CheckMode> checkModeSelector,
      UnaryOperator<WheelVerificationResult> adjustQuickResult,
      ProgressListener listener)
      throws InterruptedException {
    VerificationProgressReporter progress =
        new VerificationProgressReporter(listener, options.policy());

    // First, compare each published wheel's files with its sdist. Skip wheels that have a cached
    // comparison, or that a recipe file or trusted builders already cover.
    Map<WheelToVerify, WheelVerificationResult> quickResults = new ConcurrentHashMap<>();
    List<List<WheelToVerify>> pendingWheelsByPlan =
        ParallelTasks.mapIo(
            plans,
            plan -> {
              List<WheelToVerify> wheels = new ArrayList<>(plan.wheels());
              wheels.removeIf(wheel ->
                  !checkModeSelector.apply(wheel).needsQuickCheck()
                      && !rebuildProvider.needsBuildSettingsSearch(wheel));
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
          compareWithSdist(pendingWheelsByPlan.get(i))
              .forEach((wheel, result) -> quickResults.put(wheel, adjustQuickResult.apply(result)));
          JvmHeapTrimmer.collectGarbageIfHeapGrew();
          return plans.get(i);
        };

    // Next, run the rebuilds and Git comparisons. With `--quick`, each release continues
    // immediately. Otherwise, all file comparisons are reported before the first build starts.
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

    // Rebuild all wheels that have a build record in one batch, the same way `asaman build` built
    // them.
    List<WheelRebuildRequest> rebuildRequests =
        plans.stream().flatMap(plan -> plan.rebuildRequest().stream()).toList();
    if (!rebuildRequests.isEmpty()) {
      resultsByRebuildRequest.putAll(buildRecordVerifier.verifyAll(rebuildRequests));
    }
    return flatten(
        SlowestReleaseFirstScheduler.run(
            options.buildRequest().settings().jobs(), plans, fetcher.store(), verifyAndReport));
  }

  /// Compares each wheel's files with its sdist, without running rebuilds or using existing rebuild
  /// results.
  List<WheelVerificationResult> runQuickChecksOnly(List<ReleaseVerificationPlan> plans)
      throws InterruptedException {
    return flatten(
        ParallelTasks.map(
            MAX_CONCURRENT_DOWNLOADS,
            plans,
            plan ->
                Stream.concat(
                        plan.knownResults().stream(),
                        compareWithSdist(plan.wheels()).values().stream())
                    .toList()));
  }

  private Map<WheelToVerify, WheelVerificationResult> compareWithSdist(List<WheelToVerify> wheels)
      throws InterruptedException {
    try (OpenArchives archives = new OpenArchives(fetcher.store())) {
      return quickCheck.check(wheels, archives);
    }
  }

  private static List<WheelVerificationResult> flatten(
      List<List<WheelVerificationResult>> resultsByRelease) {
    return resultsByRelease.stream().flatMap(List::stream).toList();
  }

  /// Verifies each wheel of one release. With `--repository`, also compares the release with its
  /// Git commit.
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
      // When there is no published wheel, compare the Git commit with the sdist named in the lock
      // file or build record.
      boolean isBuiltFromSdist =
          result.hasCause(VerificationResultCause.NO_WHEEL)
              || (plan.rebuildRequest().filter(WheelRebuildRequest::isFromIndex).isPresent()
                  && !result.hasCause(VerificationResultCause.OTHER_INPUTS));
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
      result = wheel.localSdist().map(result::withLocalSdist).orElse(result);
      results.add(
          repositoryCheckRunner.isPresent()
              ? result.withCommitComparison(repositoryCheckRunner.get().checkWheel(wheel, result))
              : result);
    }
    return results.stream()
        .map(result -> result.withListing(plan.dependency(), plan.yankReasonsByFileName()))
        .toList();
  }

  private WheelVerificationResult verifyWheel(
      WheelToVerify wheel,
      Optional<WheelVerificationResult> quickResult,
      CheckMode checkMode,
      PerReleaseRebuildCache releaseCache)
      throws InterruptedException {
    // If the downloaded wheel did not match the index's hash, keep that failure. A second download
    // could succeed and hide the mismatch.
    if (quickResult.filter(WheelVerificationResult::isAltered).isPresent()
        && wheel instanceof WheelToVerify.Published published
        && fetcher.store().findBySha256(published.sha256()).isEmpty()) {
      return quickResult.orElseThrow();
    }
    Optional<QuickVerificationResult> quickCheckDetails =
        quickResult.flatMap(WheelVerificationResult::quickCheck);
    try {
      // `SCREEN_ONLY` ignores earlier rebuilds, because `only-binary` wheels may bundle libraries
      // that a rebuild lacks.
      WheelVerificationResult result =
          switch (checkMode) {
            case SCREEN -> applyExistingRebuildResult(wheel, quickResult.orElseThrow());
            case SCREEN_ONLY -> quickResult.orElseThrow();
            case REBUILD, REBUILD_OR_SCREEN ->
                rebuildProvider.check(wheel, releaseCache, quickCheckDetails);
            case REBUILD_AGAIN ->
                rebuildProvider.rebuildIgnoringCache(wheel, releaseCache, quickCheckDetails);
            case OTHER_SYSTEM ->
                WheelVerificationResult.unknown(
                    quickResult.orElseThrow().artifact(),
                    "is for another platform, and must be verified there"
                        + (options.checksMachineCode()
                            ? "; " + MachineCodeEquivalenceReport.ONLY_X86_64_MESSAGE
                            : ""));
          };
      if (result.hasCause(VerificationResultCause.BUILD_FAILS)
          && repositoryCheckRunner.isPresent()) {
        result = retryBuildFromCommit(wheel, result);
      }
      if (checkMode == CheckMode.REBUILD_OR_SCREEN && quickCheckDetails.isPresent()) {
        result = screenIfBuildFailed(result, quickCheckDetails.get());
      }
      return result.hasCause(VerificationResultCause.NO_SDIST)
          ? addLastVersionWithSdist(wheel, result)
          : result.withQuickCheck(quickCheckDetails);
    } catch (AsamanException e) {
      // This error affects the whole run. Per-release errors were already converted to results.
      throw e;
    } catch (RuntimeException | StackOverflowError e) {
      return quickCheck.createErrorResult(
          wheel, VerificationErrorClassification.toReleaseProblem(wheel.release(), e));
    }
  }

  /// Falls back to `screening`, the comparison of the wheel's files with the sdist, if the sdist
  /// failed to build. Returns `result` unchanged if the build succeeded or the user has waived the
  /// failure.
  private WheelVerificationResult screenIfBuildFailed(
      WheelVerificationResult result, QuickVerificationResult screening) {
    if (result.wheelComparison() instanceof VerificationNotRunResult failure
        && failure.causes().stream().anyMatch(BUILD_FAILURE_CAUSES::contains)
        && !result.isAltered()
        && failsPolicy(result)) {
      return result.withWheelComparison(
          screening
              .ambiguousModule()
              .map(module -> explainRequiredBuild(failure, module))
              .orElseGet(() -> screening.withFailedRebuild(failure)));
    }
    return result;
  }

  private static WheelToSdistComparisonResult explainRequiredBuild(
      VerificationNotRunResult failure, String module) {
    return WheelToSdistComparisonResult.ofFailure(
            WheelMatchLevel.UNKNOWN,
            Message.of("only a build can show whether " + module + " belongs in the wheel")
                .withCause(failure.explanation().orElse(Message.of(failure.summary()))),
            failure.causes(),
            failure.remarks())
        .withFindings(failure.findings());
  }

  /// Rebuilds the wheel from its Git commit after the sdist failed to build. Returns `failedResult`
  /// if no wheel can be built from the commit either.
  private WheelVerificationResult retryBuildFromCommit(
      WheelToVerify wheel, WheelVerificationResult failedResult) throws InterruptedException {
    Optional<SourcePackage> commit = repositoryCheckRunner.orElseThrow().findCommitSource(wheel);
    // There is no retry if trusted builders must agree on the result.
    if (commit.isEmpty() || failedResult.builderResults().isPresent()) {
      return failedResult;
    }
    WheelVerificationResult result =
        rebuildProvider.rebuildVerifier().rebuildAndCompare(wheel, commit.get());
    return result.hasCause(VerificationResultCause.FROM_COMMIT) ? result : failedResult;
  }

  /// Returns the wheel's final `verify --quick` result, taking earlier rebuilds into account. For
  /// example, a matching rebuild overrides a failed file comparison.
  private WheelVerificationResult applyExistingRebuildResult(
      WheelToVerify wheel, WheelVerificationResult quickResult) {
    if (quickResult.isAltered()) {
      return quickResult;
    }
    WheelVerificationResult result =
        rebuildProvider
            .findTrustedBuilderResult(wheel)
            .filter(builderResult ->
                builderResult.matchLevel() == WheelMatchLevel.DIFFERS
                    || turnsFailureIntoPass(builderResult, quickResult))
            .orElse(quickResult);
    return rebuildProvider
        .findCachedLocalResult(wheel)
        .filter(cached ->
            turnsFailureIntoPass(cached, result)
                || (cached.matchLevel() == WheelMatchLevel.DIFFERS
                    && failsPolicy(cached)
                    && !failsPolicy(result)))
        .orElse(result);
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
      Optional<Version> version =
          wheel instanceof WheelToVerify.Published published
              ? published.earlierSdist().map(Version::parse)
              : fetcher.findLastVersionWithSdistBefore(wheel.release());
      return result.withPublication(result.publication().withLastVersionWithSdist(version));
    } catch (AsamanException e) {
      return quickCheck.createErrorResult(wheel, e.problem());
    }
  }
}
