package org.asaman.machinecode.function;

import java.util.function.LongFunction;

/// Describes which registers carry arguments and return values for the functions of the rebuilt
/// binary. Register sets are bit masks, as defined in [X86RegisterBitmasks].
///
/// @param calleeEffectsByAddress analyzes the function at an address
/// @param returnRegisterMask the registers through which the analyzed function may pass values back
///   to its callers
public record X86CallingConventions(
    LongFunction<CalleeEffects> calleeEffectsByAddress, long returnRegisterMask) {
  /// Describes how a called function uses the registers.
  ///
  /// @param readMask the registers that the function may read
  /// @param writeMask the registers that the function may change
  /// @param maybePreservedMask the registers that at least one path through the function may leave
  ///   unchanged
  /// @param mayBeVariadic true if the function may take a variable number of arguments, like
  ///   `printf`
  public record CalleeEffects(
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

  CalleeEffects calleeEffectsAt(long address) {
    return calleeEffectsByAddress.apply(address);
  }
}
