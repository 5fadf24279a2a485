package org.asaman.machinecode.function;

import com.github.icedland.iced.x86.Register;

/// Represents sets of x86-64 registers as bit masks. Bits 0 to 15 are the general-purpose registers
/// in encoding order, bits 16 to 31 are xmm0 to xmm15, and bit 32 is the flags register.
public final class X86RegisterBitmasks {

  static final int RSP = 4;
  static final int GENERAL_REGISTER_COUNT = 16;
  static final int FLAGS_INDEX = 32;
  public static final long FLAGS_MASK = 1L << FLAGS_INDEX;

  /// The registers that a function must preserve under the System V ABI: rbx, rsp, rbp and r12 to
  /// r15.
  public static final long CALLEE_SAVED = 0xf038;

  public static final long CALLER_SAVED = (2 * FLAGS_MASK - 1) & ~CALLEE_SAVED;

  /// The registers that pass arguments under the System V ABI: rdi, rsi, rdx, rcx, r8, r9 and xmm0
  /// to xmm7.
  public static final long ARGUMENT_REGISTERS = 0xff_03c6;

  /// The registers that may pass arguments in a call through a function pointer. Includes r10, in
  /// which GCC passes the enclosing function's stack frame to a nested function.
  public static final long INDIRECT_CALL_ARGUMENTS = ARGUMENT_REGISTERS | 1 << 10;

  /// The registers that hold return values under the System V ABI: rax, rdx, xmm0 and xmm1.
  public static final long RETURN_REGISTERS = 0x3_0005;

  private X86RegisterBitmasks() {}

  /// Returns a register's bit position in a register mask, such as 0 for `al`, `eax` and `rax`.
  /// Returns -1 for a register that masks do not cover, such as a segment register.
  ///
  /// @param register a [Register] constant
  public static int bitIndexOf(int register) {
    if (Register.isGPR(register)) {
      return Register.getNumber(Register.getFullRegister(register));
    }
    return Register.isVectorRegister(register)
            && Register.getNumber(register) < GENERAL_REGISTER_COUNT
        ? GENERAL_REGISTER_COUNT + Register.getNumber(register)
        : -1;
  }

  public static boolean contains(long mask, int bitIndex) {
    return (mask >> bitIndex & 1) != 0;
  }
}
