package org.asaman.proof.verify;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.formats.config.ResultWord;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Policy;

/// Reports each release while a run goes on.
record RunProgress(Listener listener, Policy policy) {
  /// Shows a finding before the rebuilds, which may take minutes.
  void screened(Stream<VerificationResult> wheels) {
    wheels
        .map(policy::decide)
        .filter(wheel -> wheel.fails() && wheel.accepted().findAny().isEmpty())
        .map(DecidedWheel::result)
        .filter(wheel -> wheel.outcome().word() == ResultWord.UNEXPLAINED)
        .findFirst()
        .map(
            wheel -> new Event.Note(wheel.subject() + " is unexplained so far: " + wheel.summary()))
        .ifPresent(listener::on);
  }

  /// Reports the worst result of a release, and returns all. The rebuild of a build record reports
  /// itself.
  List<VerificationResult> finished(ReleasePlan plan, List<VerificationResult> results) {
    if (plan.recorded().isEmpty()) {
      Set<ResultWord> words = EnumSet.noneOf(ResultWord.class);
      results.forEach(wheel -> words.add(wheel.outcome().word()));
      results.forEach(
          wheel -> wheel.repository().map(RepositoryOutcome::word).ifPresent(words::add));
      listener.on(event(plan.release(), ResultWord.worst(words)));
    }
    return results;
  }

  static Event event(Release release, ResultWord word) {
    Event.Outcome outcome =
        switch (word) {
          case MATCH, REPACKED, EQUIVALENT, COMPILED, TRACED -> Event.Outcome.REPRODUCIBLE;
          case DIFFERS -> Event.Outcome.DIFFERENT;
          default -> Event.Outcome.FAILED;
        };
    return new Event.Finished(
        release.subject(), outcome, word == ResultWord.DIFFERS ? "" : word.toString());
  }
}
