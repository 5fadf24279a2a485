package org.asaman.proof.verify;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.policy.WheelWithPolicyDecisions;

/// Reports each release while a run goes on.
record VerificationProgressReporter(ProgressListener listener, VerificationPolicy policy) {
  /// Shows a finding before the rebuilds, which may take minutes.
  void screened(Stream<WheelVerificationResult> wheels) {
    wheels
        .map(policy::decide)
        .filter(wheel -> wheel.fails() && wheel.accepted().findAny().isEmpty())
        .map(WheelWithPolicyDecisions::result)
        .filter(wheel -> wheel.outcome().word() == VerificationResultLabel.UNEXPLAINED)
        .findFirst()
        .map(wheel ->
            new ProgressEvent.Note(wheel.subject() + " is unexplained so far: " + wheel.summary()))
        .ifPresent(listener::onEvent);
  }

  /// Reports the worst result of a release, and returns all. The rebuild of a build record reports
  /// itself.
  List<WheelVerificationResult> finished(
      ReleaseVerificationPlan plan, List<WheelVerificationResult> results) {
    if (plan.recorded().isEmpty()) {
      Set<VerificationResultLabel> words = EnumSet.noneOf(VerificationResultLabel.class);
      results.forEach(wheel -> words.add(wheel.outcome().word()));
      results.forEach(
          wheel -> wheel.repository().map(GitRepositoryCheckResult::word).ifPresent(words::add));
      listener.onEvent(event(plan.release(), VerificationResultLabel.mostSevere(words)));
    }
    return results;
  }

  static ProgressEvent event(Release release, VerificationResultLabel word) {
    ProgressEvent.Outcome outcome =
        switch (word) {
          case MATCH, REPACKED, EQUIVALENT, COMPILED, TRACED -> ProgressEvent.Outcome.REPRODUCIBLE;
          case DIFFERS -> ProgressEvent.Outcome.DIFFERENT;
          default -> ProgressEvent.Outcome.FAILED;
        };
    return new ProgressEvent.Finished(
        release.displayName(),
        outcome,
        word == VerificationResultLabel.DIFFERS ? "" : word.toString());
  }
}
