package org.asaman.proof.function;

import com.github.icedland.iced.x86.Register;

/// Sets of registers as bits: 16 general ones in the processor's order, 16 vector registers, and
/// the flags.
public final class X86RegisterBitmasks {

  static final int RSP = 4;
  static final int GENERAL = 16;
  static final int ALL = 32;
  public static final long FLAGS = 1L << ALL;

  /// rbx, rsp, rbp and r12 to r15.
  public static final long PRESERVED = 0xf038;

  public static final long SCRATCH = (2 * FLAGS - 1) & ~PRESERVED;

  /// rcx, rdx, rsi, rdi, r8, r9 and xmm0 to xmm7.
  public static final long ARGUMENTS = 0xff_03c6;

  /// A call through a pointer may also pass the frame of an outer function, in r10.
  public static final long POINTER_ARGUMENTS = ARGUMENTS | 1 << 10;

  /// rax, rdx, xmm0 and xmm1.
  public static final long RESULTS = 0x3_0005;

  private X86RegisterBitmasks() {}

  /// The number of the whole register that one of iced's is part of; -1 for any other kind.
  public static int number(int register) {
    if (Register.isGPR(register)) {
      return Register.getNumber(Register.getFullRegister(register));
    }
    return Register.isVectorRegister(register) && Register.getNumber(register) < GENERAL
        ? GENERAL + Register.getNumber(register)
        : -1;
  }

  public static boolean has(long set, int register) {
    return (set >> register & 1) != 0;
  }
}
