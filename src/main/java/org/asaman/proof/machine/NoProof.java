package org.asaman.proof.machine;

import java.util.function.Supplier;
import org.asaman.proof.machine.CodeComparison.Cause;
import org.jspecify.annotations.Nullable;

/// Ends a step of the proof.
final class NoProof extends RuntimeException {
  final Cause reason;
  final String where;
  final @Nullable Side side;

  NoProof(Cause reason, String where) {
    this(reason, where, null);
  }

  NoProof(Cause reason, String where, @Nullable Side side) {
    super(reason + ": " + where, null, false, false);
    this.reason = reason;
    this.where = where;
    this.side = side;
  }

  static void require(boolean holds, Cause reason, String where) {
    if (!holds) {
      throw new NoProof(reason, where);
    }
  }

  /// Runs a step that reads only one file, so that a failure names it.
  static <T> T reading(Side side, Supplier<T> step) {
    try {
      return step.get();
    } catch (NoProof e) {
      throw new NoProof(e.reason, e.where, side);
    }
  }
}
