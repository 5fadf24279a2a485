package org.asaman.proof.machine;

import org.asaman.proof.machine.CodeComparison.Cause;

/// Ends a step of the proof.
final class NoProof extends RuntimeException {
  final Cause reason;
  final String where;

  NoProof(Cause reason, String where) {
    super(reason + ": " + where, null, false, false);
    this.reason = reason;
    this.where = where;
  }

  static void require(boolean holds, Cause reason, String where) {
    if (!holds) {
      throw new NoProof(reason, where);
    }
  }
}
