package org.asaman.sync.build;

import java.util.List;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Ends a sync before its first build, so that the command can ask whether to compile for so long.
public final class LongBuildsException extends RuntimeException {
  private final Message note;
  private final List<OnlyBinaryOptionValue> offers;
  private final Hint buildLaterHint;

  LongBuildsException(Message note, List<OnlyBinaryOptionValue> offers, Hint buildLaterHint) {
    super(note.summary());
    this.note = note;
    this.offers = offers;
    this.buildLaterHint = buildLaterHint;
  }

  /// Returns the note that gives each long build's time.
  public Message note() {
    return note;
  }

  /// Returns the `only-binary` entries that avoid the longest builds; empty if none can be avoided.
  public List<OnlyBinaryOptionValue> offers() {
    return offers;
  }

  public Hint buildLaterHint() {
    return buildLaterHint;
  }
}
