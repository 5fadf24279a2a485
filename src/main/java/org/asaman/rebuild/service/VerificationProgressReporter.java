package org.asaman.rebuild.service;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;

/// Reports the status of each release to a [ProgressListener] while verification is running.
record VerificationProgressReporter(ProgressListener listener, VerificationPolicy policy) {
  /// Reports the first wheel whose files do not match its sdist. This gives the user early
  /// feedback, because the rebuilds that follow may take minutes.
  void reportQuickCheckFailure(Stream<WheelVerificationResult> results) {
    results
        .map(policy::evaluate)
        .filter(decision -> decision.fails() && decision.accepted().findAny().isEmpty())
        .map(WheelVerificationVerdict::result)
        .filter(result -> result.wheelComparison().label() == VerificationResultLabel.UNEXPLAINED)
        .findFirst()
        .map(result ->
            new ProgressEvent.Note(
                Message.of("the wheel differs from its sdist in the quick check")
                    .at(result.displayName())
                    .withCause(result.summary())
                    .withHints(
                        Hint.of("wait for the final result, as a rebuild may explain this"))))
        .ifPresent(listener::onEvent);
  }

  /// Tells the progress listener that verification of a release has finished, and returns `results`
  /// unchanged.
  List<WheelVerificationResult> reportFinishedRelease(
      ReleaseVerificationPlan plan, List<WheelVerificationResult> results) {
    // Skip wheels that asaman built, because their rebuilds emit their own progress events.
    if (plan.rebuildRequest().isEmpty()) {
      Set<VerificationResultLabel> labels = EnumSet.noneOf(VerificationResultLabel.class);
      results.forEach(result -> labels.add(result.wheelComparison().label()));
      results.forEach(result ->
          result.repositoryCheck().map(GitRepositoryCheckResult::label).ifPresent(labels::add));
      listener.onEvent(
          createFinishedEvent(plan.release(), VerificationResultLabel.mostSevere(labels)));
    }
    return results;
  }

  static ProgressEvent createFinishedEvent(Release release, VerificationResultLabel label) {
    ProgressEvent.Outcome outcome =
        switch (label) {
          case MATCH, REPACKED, EQUIVALENT, COMPILED, TRACED -> ProgressEvent.Outcome.REPRODUCIBLE;
          case DIFFERS -> ProgressEvent.Outcome.DIFFERENT;
          default -> ProgressEvent.Outcome.FAILED;
        };
    return new ProgressEvent.Finished(
        release.displayName(),
        outcome,
        label == VerificationResultLabel.DIFFERS ? "" : label.toString());
  }
}
