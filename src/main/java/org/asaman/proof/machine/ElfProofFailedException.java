package org.asaman.proof.machine;

import java.util.function.Supplier;
import org.asaman.proof.machine.ElfEquivalenceResult.Cause;
import org.jspecify.annotations.Nullable;

/// Ends a step of the proof.
final class ElfProofFailedException extends RuntimeException {
  final Cause reason;
  final String where;
  final @Nullable PublishedOrRebuilt side;

  ElfProofFailedException(Cause reason, String where) {
    this(reason, where, null);
  }

  ElfProofFailedException(Cause reason, String where, @Nullable PublishedOrRebuilt side) {
    super(reason + ": " + where, null, false, false);
    this.reason = reason;
    this.where = where;
    this.side = side;
  }

  static void require(boolean holds, Cause reason, String where) {
    if (!holds) {
      throw new ElfProofFailedException(reason, where);
    }
  }

  /// Runs a step that reads only one file, so that a failure names it.
  static <T> T reading(PublishedOrRebuilt side, Supplier<T> step) {
    try {
      return step.get();
    } catch (ElfProofFailedException e) {
      throw new ElfProofFailedException(e.reason, e.where, side);
    }
  }
}
