package org.asaman.machinecode.function;

/// Thrown when two x86-64 functions differ, or cannot be proved equivalent.
public final class X86EquivalenceNotProvenException extends RuntimeException {
  public X86EquivalenceNotProvenException(String reason) {
    super(reason, null, false, false);
  }

  static void require(boolean condition, String reason) {
    if (!condition) {
      throw new X86EquivalenceNotProvenException(reason);
    }
  }
}
