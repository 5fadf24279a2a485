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
/// @param sources present with `--repository`
record WheelVerificationPipeline(
    PublishedDistributionFetcher index,
    WheelToSdistQuickCheck screens,
    RebuildCheckResultProvider rebuilds,
    WheelWithBuildRecordVerifier records,
    Optional<GitRepositoryCheckRunner> sources,
    VerifyOptions options,
    ProgressListener warnings) {
  private static final int DOWNLOADS_AT_ONCE = 8;

  /// How the link from the sdist to a published wheel is checked.
  enum Depth {
    /// By the screen, or by a rebuild that is already known.
    SCREEN,
    /// By the screen alone. A known rebuild would fail the wheel for its bundled libraries.
    SCREEN_ONLY,
    REBUILD,
    /// Ignores a cached rebuild.
    REBUILD_AGAIN,
    /// A server cannot build it. It stays unknown, as a server offers only what was rebuilt.
    OTHER_SYSTEM;

    boolean needsScreen() {
      return this == SCREEN || this == SCREEN_ONLY;
    }
  }

  List<WheelVerificationResult> run(
      List<ReleaseVerificationPlan> plans,
      Function<WheelToVerify, Depth> depth,
      ProgressListener listener)
      throws InterruptedException {
    return run(plans, depth, UnaryOperator.identity(), listener);
  }

  /// Runs the checks. `afterScreen` may change the result of each screen before it is shown.
  List<WheelVerificationResult> run(
      List<ReleaseVerificationPlan> plans,
      Function<WheelToVerify, Depth> depth,
      UnaryOperator<WheelVerificationResult> afterScreen,
      ProgressListener listener)
      throws InterruptedException {
    VerificationProgressReporter progress =
        new VerificationProgressReporter(listener, options.policy());

    // First screen each published wheel, unless the cache, a recipe or trusted builders answer.
    Map<WheelToVerify, WheelVerificationResult> screened = new ConcurrentHashMap<>();
    List<List<WheelToVerify>> unscreened =
        ParallelTasks.mapIo(
            plans,
            plan -> {
              List<WheelToVerify> wheels = new ArrayList<>(plan.wheels());
              wheels.removeIf(
                  wheel -> !depth.apply(wheel).needsScreen() && !rebuilds.searchesHere(wheel));
              wheels.forEach(wheel ->
                  screens
                      .cached(wheel)
                      .map(afterScreen)
                      .ifPresent(result -> screened.put(wheel, result)));
              wheels.removeIf(screened::containsKey);
              return wheels;
            });
    LargeDownloadNotice.of(unscreened, index).ifPresent(listener::onEvent);
    List<Integer> all = IntStream.range(0, plans.size()).boxed().toList();
    ParallelTasks.InterruptibleFunction<Integer, ReleaseVerificationPlan> screen =
        i -> {
          screens
              .check(unscreened.get(i))
              .forEach((wheel, result) -> screened.put(wheel, afterScreen.apply(result)));
          JvmHeapTrimmer.trim();
          return plans.get(i);
        };

    // Then check both links. A quick run does so at once, and any other shows all screens before it
    // builds.
    IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> rebuilt = new IdentityHashMap<>();
    ParallelTasks.InterruptibleFunction<ReleaseVerificationPlan, List<WheelVerificationResult>>
        check = plan -> progress.finished(plan, check(plan, screened, rebuilt, depth));
    if (options.quick()) {
      return joined(ParallelTasks.map(DOWNLOADS_AT_ONCE, all, i -> check.apply(screen.apply(i))));
    }
    for (ReleaseVerificationPlan plan : ParallelTasks.map(DOWNLOADS_AT_ONCE, all, screen)) {
      progress.screened(
          plan.wheels().stream()
              .filter(wheel -> rebuilds.cache().latest(wheel).isEmpty())
              .flatMap(wheel -> Stream.ofNullable(screened.get(wheel))));
    }

    // Wheels with a build record are rebuilt together, as `asaman build` built them.
    List<WheelRebuildRequest> recorded =
        plans.stream().flatMap(plan -> plan.recorded().stream()).toList();
    if (!recorded.isEmpty()) {
      rebuilt.putAll(records.rebuild(recorded));
    }
    return joined(
        SlowestReleaseFirstScheduler.run(
            options.request().settings().jobs(), plans, index.store(), check));
  }

  /// Only the screen, whatever else is known of these wheels.
  List<WheelVerificationResult> screen(List<ReleaseVerificationPlan> plans)
      throws InterruptedException {
    return joined(
        ParallelTasks.map(
            DOWNLOADS_AT_ONCE,
            plans,
            plan ->
                Stream.concat(
                        plan.settled().stream(), screens.check(plan.wheels()).values().stream())
                    .toList()));
  }

  private static List<WheelVerificationResult> joined(
      List<List<WheelVerificationResult>> releases) {
    return releases.stream().flatMap(List::stream).toList();
  }

  /// Gives each wheel of a release its outcome, and then compares its source with the commit.
  private List<WheelVerificationResult> check(
      ReleaseVerificationPlan plan,
      Map<WheelToVerify, WheelVerificationResult> screened,
      Map<WheelRebuildRequest, WheelVerificationResult> rebuilt,
      Function<WheelToVerify, Depth> depth)
      throws InterruptedException {
    List<WheelVerificationResult> results = new ArrayList<>();
    for (WheelVerificationResult result :
        plan.recorded().map(rebuilt::get).map(List::of).orElse(plan.settled())) {
      // Without a published wheel, the lock or the build record names the sdist.
      boolean fromSdist =
          result.has(MismatchOrFailureCause.NO_WHEEL)
              || (plan.recorded().filter(WheelRebuildRequest::isFromIndex).isPresent()
                  && !result.has(MismatchOrFailureCause.OTHER_INPUTS));
      results.add(
          fromSdist && sources.isPresent()
              ? result.withSource(sources.get().ofSource(plan.dependency()))
              : result);
    }
    PerReleaseRebuildCache siblings = new PerReleaseRebuildCache();
    for (WheelToVerify wheel : plan.wheels()) {
      WheelVerificationResult result =
          outcome(wheel, Optional.ofNullable(screened.get(wheel)), depth.apply(wheel), siblings);
      results.add(
          sources.isPresent() ? result.withSource(sources.get().ofWheel(wheel, result)) : result);
    }
    return results.stream().map(plan::describe).toList();
  }

  private WheelVerificationResult outcome(
      WheelToVerify wheel,
      Optional<WheelVerificationResult> screened,
      Depth depth,
      PerReleaseRebuildCache siblings)
      throws InterruptedException {
    // A second download must not hide that the index sent other bytes than it lists.
    if (screened.filter(WheelVerificationResult::isAltered).isPresent()
        && wheel instanceof WheelToVerify.Published published
        && index.store().findBySha256(published.sha256()).isEmpty()) {
      return screened.orElseThrow();
    }
    Optional<QuickCheckResult> screening = screened.flatMap(WheelVerificationResult::screening);
    try {
      WheelVerificationResult result =
          switch (depth) {
            case SCREEN -> withKnownRebuild(wheel, screened.orElseThrow());
            case SCREEN_ONLY -> screened.orElseThrow();
            case REBUILD -> rebuilds.check(wheel, siblings, screening);
            case REBUILD_AGAIN -> rebuilds.withoutCache(wheel, siblings, screening);
            case OTHER_SYSTEM ->
                WheelVerificationResult.unknown(
                    screened.orElseThrow().artifact(),
                    "is for another system, which has to verify it"
                        + (options.machineCode()
                            ? "; " + MachineCodeEquivalenceReport.ONLY_X86_64
                            : ""));
          };
      if (result.has(MismatchOrFailureCause.BUILD_FAILS) && sources.isPresent()) {
        result = fromCommit(wheel, result);
      }
      return result.has(MismatchOrFailureCause.NO_SDIST)
          ? withEarlierSdist(wheel, result)
          : result.withScreening(screening);
    } catch (AsamanException e) {
      throw e; // a fault of the run: those of a release are results already
    } catch (RuntimeException | StackOverflowError e) {
      return screens.failed(wheel, VerificationErrorClassification.problemOf(wheel.release(), e));
    }
  }

  /// The commit takes the place of an sdist that does not build, unless builders must agree.
  private WheelVerificationResult fromCommit(WheelToVerify wheel, WheelVerificationResult failed)
      throws InterruptedException {
    Optional<SourcePackage> commit = sources.orElseThrow().commit(wheel);
    if (commit.isEmpty() || failed.votes().isPresent()) {
      return failed;
    }
    WheelVerificationResult result = rebuilds.reproducer().reproduce(wheel, commit.get());
    return result.has(MismatchOrFailureCause.FROM_COMMIT) ? result : failed;
  }

  /// A rebuild takes the screen's place if it passes where the screen does not. A difference counts
  /// only if trusted builders found it, since other machines lack this cache.
  private WheelVerificationResult withKnownRebuild(
      WheelToVerify wheel, WheelVerificationResult screened) {
    if (screened.isAltered()) {
      return screened;
    }
    WheelVerificationResult shared =
        rebuilds
            .ofBuilders(wheel)
            .filter(
                signed -> signed.result() == WheelMatchLevel.DIFFERS || improves(signed, screened))
            .orElse(screened);
    Optional<WheelVerificationResult> cached = rebuilds.cached(wheel);
    cached
        .filter(own -> own.result() == WheelMatchLevel.DIFFERS && fails(own) && !fails(shared))
        .ifPresent(own ->
            warnings.warn(
                "%s differs from a rebuild in this machine's cache: %s; a run that builds shows more"
                    .formatted(own.subject(), own.summary())));
    return cached.filter(own -> improves(own, shared)).orElse(shared);
  }

  private boolean improves(WheelVerificationResult rebuilt, WheelVerificationResult other) {
    PolicyDecisionStatus before = options.policy().decide(other).wheel().ruling();
    return before != PolicyDecisionStatus.PASSES
        && before != PolicyDecisionStatus.ACCEPTED
        && !fails(rebuilt);
  }

  private boolean fails(WheelVerificationResult result) {
    return options.policy().decide(result).fails();
  }

  private WheelVerificationResult withEarlierSdist(
      WheelToVerify wheel, WheelVerificationResult result) {
    try {
      return result.with(
          result
              .publication()
              .after(
                  wheel instanceof WheelToVerify.Published published
                      ? published.earlierSdist().map(Version::parse)
                      : index.lastSdistBefore(wheel.release())));
    } catch (AsamanException e) {
      return screens.failed(wheel, e.problem());
    }
  }
}
