package org.asaman.proof.function;

/// Ends the proof of a function.
public final class X86FunctionProofFailedException extends RuntimeException {
  public X86FunctionProofFailedException(String why) {
    super(why, null, false, false);
  }

  static void require(boolean holds, String why) {
    if (!holds) {
      throw new X86FunctionProofFailedException(why);
    }
  }
}
