package org.asaman.proof.function;

/// Ends the proof of a function.
public final class X86FunctionProofFailedException extends RuntimeException {
  public X86FunctionProofFailedException(String reason) {
    super(reason, null, false, false);
  }

  static void require(boolean condition, String reason) {
    if (!condition) {
      throw new X86FunctionProofFailedException(reason);
    }
  }
}
