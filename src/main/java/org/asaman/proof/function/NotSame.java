package org.asaman.proof.function;

/// Ends the proof of a function.
public final class NotSame extends RuntimeException {
  public NotSame(String why) {
    super(why, null, false, false);
  }

  static void require(boolean holds, String why) {
    if (!holds) {
      throw new NotSame(why);
    }
  }
}
