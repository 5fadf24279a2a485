package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.build.Parallel;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.proof.check.rebuild.Reproducer;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Original;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;

/// Runs the checks on releases: first all comparisons without a build, then the rebuilds.
///
/// @param rebuilt which wheels are to be rebuilt
record ReleaseChecks(
    CheckSequence checks, Predicate<Original> rebuilt, VerifyOptions options, Listener listener) {
  private static final int DOWNLOADS_AT_ONCE = 8;

  List<VerificationResult> run(List<ReleasePlan> plans) throws InterruptedException {
    Map<Original, VerificationResult> compared = new ConcurrentHashMap<>();
    List<ReleasePlan> open =
        Parallel.fetch(
            plans,
            plan -> {
              ReleasePlan wanted =
                  plan.only(wheel -> !rebuilt.test(wheel) || checks.rebuilds().searchesHere(wheel));
              wanted
                  .wheels()
                  .forEach(wheel ->
                      checks
                          .quick()
                          .cached(wheel)
                          .ifPresent(result -> compared.put(wheel, result)));
              return wanted.only(wheel -> !compared.containsKey(wheel));
            });
    DownloadNotice.of(open, checks.rebuilds().reproducer().hostedWheels()).ifPresent(listener::on);
    List<List<VerificationResult>> results =
        Parallel.build(
            DOWNLOADS_AT_ONCE,
            IntStream.range(0, plans.size()).boxed().toList(),
            i -> {
              compared.putAll(checks.quick().check(open.get(i).wheels()));
              Heap.trim();
              if (options.quick()) {
                return finish(plans.get(i), compared);
              }
              announce(plans.get(i), compared);
              return List.of();
            });
    if (!options.quick()) {
      results =
          LongestFirst.run(
              options.request().settings().jobs(),
              plans,
              checks.rebuilds().cache().store(),
              plan -> finish(plan, compared));
    }
    return results.stream().flatMap(List::stream).toList();
  }

  /// Shows a finding before the rebuilds, which may take minutes.
  private void announce(ReleasePlan plan, Map<Original, VerificationResult> compared) {
    plan.wheels().stream()
        .filter(wheel -> checks.rebuilds().cache().latest(wheel).isEmpty())
        .flatMap(wheel -> Stream.ofNullable(compared.get(wheel)))
        .map(options.policy()::entry)
        .filter(entry -> entry.decision().isFailure() && entry.review().accepted().isEmpty())
        .map(Verification.Entry::wheel)
        .flatMap(result -> result.quick().stream())
        .filter(outcome -> !outcome.isTraced())
        .findFirst()
        .ifPresent(outcome ->
            listener.on(
                new Event.Note(
                    plan.release().subject() + " is unexplained so far: " + outcome.summary())));
  }

  private List<VerificationResult> finish(
      ReleasePlan plan, Map<Original, VerificationResult> compared) throws InterruptedException {
    List<VerificationResult> results = new ArrayList<>();
    for (VerificationResult result : plan.settled()) {
      // Without a wheel, the installer builds the source distribution.
      results.add(
          result.rebuild().causes().contains(Cause.NO_WHEEL)
              ? checks.withCommit(result, plan.release(), plan.hashes())
              : result);
    }
    Reproducer.Siblings siblings = new Reproducer.Siblings();
    for (Original wheel : plan.wheels()) {
      results.add(
          checks.check(
              wheel,
              Optional.ofNullable(compared.get(wheel)),
              rebuilt.test(wheel) ? CheckSequence.Depth.REBUILD : CheckSequence.Depth.CONTENTS,
              siblings));
    }
    listener.on(finished(plan.release().subject(), results));
    return results.stream()
        .map(result ->
            result
                .at(plan.listedAt())
                .with(
                    result
                        .publication()
                        .with(
                            Optional.ofNullable(plan.yanked().get(result.artifact().filename())),
                            List.of())))
        .toList();
  }

  private static Event finished(String subject, List<VerificationResult> results) {
    List<Result> all =
        results.stream()
            .filter(result -> result.quick().isEmpty())
            .map(VerificationResult::result)
            .toList();
    if (all.contains(Result.DIFFERS)) {
      return Result.DIFFERS.finished(subject);
    }
    Optional<RepositoryOutcome> unverified =
        results.stream()
            .flatMap(result -> result.repository().stream())
            .filter(outcome -> outcome.status() != RepositoryOutcome.Status.VERIFIED)
            .findFirst();
    if (unverified.isPresent()) {
      return new Event.Finished(subject, Event.Outcome.FAILED, unverified.get().word());
    }
    return results.stream()
        .flatMap(result -> result.quick().stream())
        .min(Comparator.comparing(ContentOutcome::isTraced))
        .filter(worst -> !worst.isTraced() || all.isEmpty())
        .map(worst ->
            new Event.Finished(
                subject,
                worst.isTraced() ? Event.Outcome.REPRODUCIBLE : Event.Outcome.FAILED,
                worst.word()))
        .orElseGet(() -> Collections.max(all).finished(subject));
  }
}
