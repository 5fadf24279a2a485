package org.asaman.machinecode.function;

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
  /// @param regionStart the start of the target's function or section. `address` alone is ambiguous
  ///   where one section ends and the next begins.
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

  /// Returns the code or data outside this function that the instruction refers to. An address in
  /// the published binary is translated to the rebuilt binary's address, so that targets can be
  /// compared.
  ///
  /// @throws X86EquivalenceNotProvenException if the address cannot be translated
  ExternalTarget resolveTarget(long instructionAddress);

  /// Returns a map from the address of each jump table to the destination addresses of its entries.
  Map<Long, List<Long>> jumpTables();

  /// Returns the stack unwinding information for the instruction that contains `address`.
  ///
  /// @param isCall true if `address` is the last byte of a call, in which case the result includes
  ///   its exception handler
  UnwindInfo unwindInfoAt(long address, boolean isCall);
}
