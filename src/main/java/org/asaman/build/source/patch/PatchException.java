package org.asaman.build.source.patch;

import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Says why a patch cannot be read or applied. The caller adds the names of the patch and the
/// sdist.
public final class PatchException extends RuntimeException {
  private final transient Message explanation;

  PatchException(Message explanation) {
    super(explanation.summary());
    this.explanation = explanation;
  }

  PatchException(String summary, Hint... hints) {
    this(Message.of(summary, hints));
  }

  /// @param index the 0-based number of a line of the patch
  static PatchException atLine(int index, String cause, Hint... hints) {
    return new PatchException("line " + (index + 1) + ": " + cause, hints);
  }

  public Message explanation() {
    return explanation;
  }
}
