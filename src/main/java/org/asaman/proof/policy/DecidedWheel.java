package org.asaman.proof.policy;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;

/// One result with the decision on each of its links.
///
/// @param source empty if that link is not required, or was not run
public record DecidedWheel(
    VerificationResult result,
    Decision<WheelOutcome> wheel,
    Optional<Decision<RepositoryOutcome>> source) {
  public Stream<Decision<?>> decisions() {
    return Stream.concat(Stream.of(wheel), source.stream());
  }

  public boolean fails() {
    return decisions().anyMatch(Decision::fails);
  }

  /// The decision that a report names for the wheel as a whole.
  public Decision<?> overall() {
    return source.isPresent() && !wheel.fails() && (fails() || wheel.ruling() == Ruling.PASSES)
        ? source.get()
        : wheel;
  }

  /// What is accepted at either link, and by which entry.
  public Stream<Map.Entry<Objection, AcceptedFinding>> accepted() {
    return decisions().flatMap(one -> one.review().accepted().entrySet().stream());
  }
}
