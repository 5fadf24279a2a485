package org.asaman.proof.function;

/// Which registers carry values into and out of the functions of the rebuilt file. Each is a set of
/// [X86RegisterBitmasks].
public interface X86CallingConventions {
  /// What a call does to the registers.
  ///
  /// @param readMask what it may read
  /// @param writeMask what it may leave changed
  /// @param maybePreservedMask which of those a caller may still find as they were
  /// @param mayBeVariadic whether `al` may tell it the number of vector arguments
  record CalleeEffects(
      long readMask,
      long writeMask,
      long maybePreservedMask,
      boolean mayBeVariadic,
      boolean mayReturn) {
    public static final CalleeEffects UNKNOWN =
        new CalleeEffects(
            X86RegisterBitmasks.INDIRECT_CALL_ARGUMENTS,
            X86RegisterBitmasks.CALLER_SAVED,
            0,
            true,
            true);
  }

  CalleeEffects calleeEffectsAt(long address);

  /// What callers may rely on after the function has returned, beside what every function
  /// preserves.
  long returnRegisterMask();
}
