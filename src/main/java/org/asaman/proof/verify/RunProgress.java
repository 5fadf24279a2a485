package org.asaman.proof.verify;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Policy;

/// Reports each release while a run goes on.
record RunProgress(ProgressListener listener, Policy policy) {
  /// Shows a finding before the rebuilds, which may take minutes.
  void screened(Stream<VerificationResult> wheels) {
    wheels
        .map(policy::decide)
        .filter(wheel -> wheel.fails() && wheel.accepted().findAny().isEmpty())
        .map(DecidedWheel::result)
        .filter(wheel -> wheel.outcome().word() == VerificationResultLabel.UNEXPLAINED)
        .findFirst()
        .map(wheel ->
            new ProgressEvent.Note(wheel.subject() + " is unexplained so far: " + wheel.summary()))
        .ifPresent(listener::onEvent);
  }

  /// Reports the worst result of a release, and returns all. The rebuild of a build record reports
  /// itself.
  List<VerificationResult> finished(ReleasePlan plan, List<VerificationResult> results) {
    if (plan.recorded().isEmpty()) {
      Set<VerificationResultLabel> words = EnumSet.noneOf(VerificationResultLabel.class);
      results.forEach(wheel -> words.add(wheel.outcome().word()));
      results.forEach(
          wheel -> wheel.repository().map(RepositoryOutcome::word).ifPresent(words::add));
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
