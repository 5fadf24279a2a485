package org.asaman.proof.function;

import com.github.icedland.iced.x86.Register;

/// Sets of registers as bits: 16 general ones in the processor's order, 16 vector registers, and
/// the flags.
public final class X86RegisterBitmasks {

  static final int RSP = 4;
  static final int GENERAL_REGISTER_COUNT = 16;
  static final int FLAGS_INDEX = 32;
  public static final long FLAGS_MASK = 1L << FLAGS_INDEX;

  /// rbx, rsp, rbp and r12 to r15.
  public static final long CALLEE_SAVED = 0xf038;

  public static final long CALLER_SAVED = (2 * FLAGS_MASK - 1) & ~CALLEE_SAVED;

  /// rcx, rdx, rsi, rdi, r8, r9 and xmm0 to xmm7.
  public static final long ARGUMENT_REGISTERS = 0xff_03c6;

  /// A call through a pointer may also pass the frame of an outer function, in r10.
  public static final long INDIRECT_CALL_ARGUMENTS = ARGUMENT_REGISTERS | 1 << 10;

  /// rax, rdx, xmm0 and xmm1.
  public static final long RETURN_REGISTERS = 0x3_0005;

  private X86RegisterBitmasks() {}

  /// The number of the whole register that one of iced's is part of; -1 for any other kind.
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
