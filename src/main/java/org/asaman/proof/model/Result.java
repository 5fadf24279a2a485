package org.asaman.proof.model;

import java.util.Locale;
import org.asaman.engine.event.Event;

/// Whether a wheel is what its source distribution gives, from the best answer.
public enum Result {
  /// The same bytes, or the same once the times of files are copied.
  MATCH,
  /// All that is installed is the same, with the same dependencies and entry points.
  REPACKED,
  /// The same but for machine code that is proven to have the same instructions and data.
  EQUIVALENT,
  /// The same but for machine code from another compiler, of which all that can be seen agrees.
  COMPILED,
  /// Something that is installed is not what the source gives.
  DIFFERS,
  /// Nothing could be rebuilt.
  UNKNOWN;

  /// What a run says when a wheel has this result.
  public Event.Finished finished(String subject) {
    Event.Outcome outcome =
        switch (this) {
          case MATCH, REPACKED, EQUIVALENT, COMPILED -> Event.Outcome.REPRODUCIBLE;
          case DIFFERS -> Event.Outcome.DIFFERENT;
          case UNKNOWN -> Event.Outcome.FAILED;
        };
    return new Event.Finished(subject, outcome, this == DIFFERS ? "" : toString());
  }

  /// What those get who did not ask for a proof of machine code.
  public Result withoutProof() {
    return this == EQUIVALENT ? COMPILED : this;
  }

  /// Reads what [#toString] gives.
  public static Result of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }

  /// As it is shown and written.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
