package org.asaman.proof.compare.machinecode.function;

/// Describes which registers carry arguments and return values for the functions of the rebuilt
/// binary. Register sets are bit masks, as defined in [X86RegisterBitmasks].
public interface X86CallingConventions {
  /// Describes how a called function uses the registers.
  ///
  /// @param readMask the registers that the function may read
  /// @param writeMask the registers that the function may change
  /// @param maybePreservedMask the registers in `writeMask` that may still hold their old value
  ///   after the call
  /// @param mayBeVariadic true if the function may read the number of vector arguments from `al`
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

  /// Returns the bit mask of the registers that callers may read after the function returns, in
  /// addition to the callee-saved registers.
  long returnRegisterMask();
}
