package org.asaman.proof.function;

import com.github.icedland.iced.x86.Instruction;
import java.util.List;
import java.util.Map;

/// One side of a proof: the instructions of a function, and what its file says about their
/// addresses. Addresses outside the function are given as those of the rebuilt file.
public interface X86Function {
  /// Something outside the function, the same for both sides.
  ///
  /// @param regionStart tells the end of one section from the start of the next
  /// @param isConstant whether its bytes never change, and can always be read
  record ExternalTarget(long address, long regionStart, boolean isConstant) {}

  /// What the unwinder knows at an instruction.
  ///
  /// @param rules the same text for the same rules
  /// @param requiredRegisterMask the registers that it takes as they are, as a set of
  ///   [X86RegisterBitmasks]
  /// @param handlerAddress where an exception continues; 0 for nowhere
  record UnwindInfo(String rules, long requiredRegisterMask, long handlerAddress) {}

  long entryAddress();

  /// By address.
  Map<Long, Instruction> instructions();

  /// What an instruction refers to outside the function.
  ///
  /// @throws NotSame if the rebuilt function refers to no such thing
  ExternalTarget resolveTarget(long instructionAddress);

  /// Where each entry leads, for each table of jumps by its [ExternalTarget#address].
  Map<Long, List<Long>> jumpTables();

  /// The rules at an address.
  ///
  /// @param isCall whether the address is the last byte of a call
  UnwindInfo unwindInfoAt(long address, boolean isCall);
}
