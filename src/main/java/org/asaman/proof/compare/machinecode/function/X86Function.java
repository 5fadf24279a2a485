package org.asaman.proof.compare.machinecode.function;

import com.github.icedland.iced.x86.Instruction;
import java.util.List;
import java.util.Map;

/// An x86-64 function of the rebuilt or the published binary, with its instructions, jump tables
/// and unwind information. Addresses outside the function are translated to the rebuilt binary's
/// addresses, so that the two versions can be compared.
public interface X86Function {
  /// Code or data that an instruction refers to outside its own function.
  ///
  /// @param address the target's address in the rebuilt binary
  /// @param regionStart the start address of the function or section that the target belongs to.
  ///   `address` alone is ambiguous where one section ends and the next begins.
  /// @param isConstant true if the target's bytes never change and are always readable
  record ExternalTarget(long address, long regionStart, boolean isConstant) {}

  /// The stack unwinding information that applies at one instruction.
  ///
  /// @param rules the unwind rules as text; equal rules have equal text
  /// @param requiredRegisterMask the registers whose current values the unwinder uses, see
  ///   [X86RegisterBitmasks]
  /// @param handlerAddress the address of the exception handler, or 0 if there is none
  record UnwindInfo(String rules, long requiredRegisterMask, long handlerAddress) {}

  long entryAddress();

  /// Returns the function's instructions, keyed by address.
  Map<Long, Instruction> instructions();

  /// Returns the code or data outside this function that the instruction refers to, identified by
  /// its address in the rebuilt binary.
  ///
  /// @throws X86FunctionNotProvenException if the target has no counterpart in the rebuilt function
  ExternalTarget resolveTarget(long instructionAddress);

  /// Returns a map from the address of each jump table to the destination addresses of its entries.
  Map<Long, List<Long>> jumpTables();

  /// Returns the stack unwinding information that applies at `address`.
  ///
  /// @param isCall true to also look up the exception handler of a call; `address` must then be the
  ///   last byte of the call instruction
  UnwindInfo unwindInfoAt(long address, boolean isCall);
}
