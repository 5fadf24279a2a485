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
import org.asaman.proof.check.rebuild.Siblings;
import org.asaman.proof.compare.Heap;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.CodeReport;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.Ruling;

/// The checks in their order: screen, rebuild, compare with the commit. The wheels of a lock, of a
/// server and of build records all go through [#run].
///
/// @param sources present with `--repository`
record CheckSequence(
    HostedWheels index,
    QuickCheck screens,
    RebuildCheck rebuilds,
    BuildRecordCheck records,
    Optional<SourceCheck> sources,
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

  List<VerificationResult> run(
      List<ReleasePlan> plans, Function<Original, Depth> depth, ProgressListener listener)
      throws InterruptedException {
    return run(plans, depth, UnaryOperator.identity(), listener);
  }

  /// Runs the checks. `afterScreen` may change the result of each screen before it is shown.
  List<VerificationResult> run(
      List<ReleasePlan> plans,
      Function<Original, Depth> depth,
      UnaryOperator<VerificationResult> afterScreen,
      ProgressListener listener)
      throws InterruptedException {
    RunProgress progress = new RunProgress(listener, options.policy());

    // First screen each published wheel, unless the cache, a recipe or trusted builders answer.
    Map<Original, VerificationResult> screened = new ConcurrentHashMap<>();
    List<List<Original>> unscreened =
        ParallelTasks.mapIo(
            plans,
            plan -> {
              List<Original> wheels = new ArrayList<>(plan.wheels());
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
    DownloadNotice.of(unscreened, index).ifPresent(listener::onEvent);
    List<Integer> all = IntStream.range(0, plans.size()).boxed().toList();
    ParallelTasks.InterruptibleFunction<Integer, ReleasePlan> screen =
        i -> {
          screens
              .check(unscreened.get(i))
              .forEach((wheel, result) -> screened.put(wheel, afterScreen.apply(result)));
          Heap.trim();
          return plans.get(i);
        };

    // Then check both links. A quick run does so at once, and any other shows all screens before it
    // builds.
    IdentityHashMap<WheelRebuildRequest, VerificationResult> rebuilt = new IdentityHashMap<>();
    ParallelTasks.InterruptibleFunction<ReleasePlan, List<VerificationResult>> check =
        plan -> progress.finished(plan, check(plan, screened, rebuilt, depth));
    if (options.quick()) {
      return joined(ParallelTasks.map(DOWNLOADS_AT_ONCE, all, i -> check.apply(screen.apply(i))));
    }
    for (ReleasePlan plan : ParallelTasks.map(DOWNLOADS_AT_ONCE, all, screen)) {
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
        LongestFirst.run(options.request().settings().jobs(), plans, index.store(), check));
  }

  /// Only the screen, whatever else is known of these wheels.
  List<VerificationResult> screen(List<ReleasePlan> plans) throws InterruptedException {
    return joined(
        ParallelTasks.map(
            DOWNLOADS_AT_ONCE,
            plans,
            plan ->
                Stream.concat(
                        plan.settled().stream(), screens.check(plan.wheels()).values().stream())
                    .toList()));
  }

  private static List<VerificationResult> joined(List<List<VerificationResult>> releases) {
    return releases.stream().flatMap(List::stream).toList();
  }

  /// Gives each wheel of a release its outcome, and then compares its source with the commit.
  private List<VerificationResult> check(
      ReleasePlan plan,
      Map<Original, VerificationResult> screened,
      Map<WheelRebuildRequest, VerificationResult> rebuilt,
      Function<Original, Depth> depth)
      throws InterruptedException {
    List<VerificationResult> results = new ArrayList<>();
    for (VerificationResult result :
        plan.recorded().map(rebuilt::get).map(List::of).orElse(plan.settled())) {
      // Without a published wheel, the lock or the build record names the sdist.
      boolean fromSdist =
          result.has(Cause.NO_WHEEL)
              || (plan.recorded().filter(WheelRebuildRequest::isFromIndex).isPresent()
                  && !result.has(Cause.OTHER_INPUTS));
      results.add(
          fromSdist && sources.isPresent()
              ? result.withSource(sources.get().ofSource(plan.dependency()))
              : result);
    }
    Siblings siblings = new Siblings();
    for (Original wheel : plan.wheels()) {
      VerificationResult result =
          outcome(wheel, Optional.ofNullable(screened.get(wheel)), depth.apply(wheel), siblings);
      results.add(
          sources.isPresent() ? result.withSource(sources.get().ofWheel(wheel, result)) : result);
    }
    return results.stream().map(plan::describe).toList();
  }

  private VerificationResult outcome(
      Original wheel, Optional<VerificationResult> screened, Depth depth, Siblings siblings)
      throws InterruptedException {
    // A second download must not hide that the index sent other bytes than it lists.
    if (screened.filter(VerificationResult::isAltered).isPresent()
        && wheel instanceof Original.Published published
        && index.store().findBySha256(published.sha256()).isEmpty()) {
      return screened.orElseThrow();
    }
    Optional<Screening> screening = screened.flatMap(VerificationResult::screening);
    try {
      VerificationResult result =
          switch (depth) {
            case SCREEN -> withKnownRebuild(wheel, screened.orElseThrow());
            case SCREEN_ONLY -> screened.orElseThrow();
            case REBUILD -> rebuilds.check(wheel, siblings, screening);
            case REBUILD_AGAIN -> rebuilds.withoutCache(wheel, siblings, screening);
            case OTHER_SYSTEM ->
                VerificationResult.unknown(
                    screened.orElseThrow().artifact(),
                    "is for another system, which has to verify it"
                        + (options.machineCode() ? "; " + CodeReport.ONLY_X86_64 : ""));
          };
      if (result.has(Cause.BUILD_FAILS) && sources.isPresent()) {
        result = fromCommit(wheel, result);
      }
      return result.has(Cause.NO_SDIST)
          ? withEarlierSdist(wheel, result)
          : result.withScreening(screening);
    } catch (AsamanException e) {
      throw e; // a fault of the run: those of a release are results already
    } catch (RuntimeException | StackOverflowError e) {
      return screens.failed(wheel, Failure.problemOf(wheel.release(), e));
    }
  }

  /// The commit takes the place of an sdist that does not build, unless builders must agree.
  private VerificationResult fromCommit(Original wheel, VerificationResult failed)
      throws InterruptedException {
    Optional<SourcePackage> commit = sources.orElseThrow().commit(wheel);
    if (commit.isEmpty() || failed.votes().isPresent()) {
      return failed;
    }
    VerificationResult result = rebuilds.reproducer().reproduce(wheel, commit.get());
    return result.has(Cause.FROM_COMMIT) ? result : failed;
  }

  /// A rebuild takes the screen's place if it passes where the screen does not. A difference counts
  /// only if trusted builders found it, since other machines lack this cache.
  private VerificationResult withKnownRebuild(Original wheel, VerificationResult screened) {
    if (screened.isAltered()) {
      return screened;
    }
    VerificationResult shared =
        rebuilds
            .ofBuilders(wheel)
            .filter(signed -> signed.result() == Result.DIFFERS || improves(signed, screened))
            .orElse(screened);
    Optional<VerificationResult> cached = rebuilds.cached(wheel);
    cached
        .filter(own -> own.result() == Result.DIFFERS && fails(own) && !fails(shared))
        .ifPresent(own ->
            warnings.warn(
                "%s differs from a rebuild in this machine's cache: %s; a run that builds shows more"
                    .formatted(own.subject(), own.summary())));
    return cached.filter(own -> improves(own, shared)).orElse(shared);
  }

  private boolean improves(VerificationResult rebuilt, VerificationResult other) {
    Ruling before = options.policy().decide(other).wheel().ruling();
    return before != Ruling.PASSES && before != Ruling.ACCEPTED && !fails(rebuilt);
  }

  private boolean fails(VerificationResult result) {
    return options.policy().decide(result).fails();
  }

  private VerificationResult withEarlierSdist(Original wheel, VerificationResult result) {
    try {
      return result.with(
          result
              .publication()
              .after(
                  wheel instanceof Original.Published published
                      ? published.earlierSdist().map(Version::parse)
                      : index.lastSdistBefore(wheel.release())));
    } catch (AsamanException e) {
      return screens.failed(wheel, e.problem());
    }
  }
}
