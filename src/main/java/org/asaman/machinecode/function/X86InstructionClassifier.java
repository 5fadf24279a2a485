package org.asaman.machinecode.function;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.MemorySize;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import java.util.HashSet;
import java.util.Set;

/// Classifies x86-64 instructions for symbolic execution, for example as moves, as commutative, or
/// as having side effects.
final class X86InstructionClassifier {
  private static final Set<Integer> COMMUTATIVE_MNEMONICS =
      parseMnemonics(
          "ADD AND OR XOR IMUL TEST PADDB PADDW PADDD PADDQ PAND POR PXOR ANDPS ANDPD ORPS ORPD XORPS XORPD PMULUDQ PMULLW PCMPEQB PCMPEQW PCMPEQD");

  /// Instructions that produce 0 when both operands are the same register, as in `xor eax, eax`.
  private static final Set<Integer> ZEROING_MNEMONICS = parseMnemonics("XOR SUB PXOR XORPS XORPD");

  /// Instructions that copy the whole source operand to the destination.
  private static final Set<Integer> MOVE_MNEMONICS =
      parseMnemonics("MOV MOVZX MOVAPS MOVAPD MOVUPS MOVUPD MOVDQA MOVDQU");

  /// Instructions whose result depends only on their inputs, and whose computation never raises a
  /// CPU exception.
  private static final Set<Integer> PURE_MNEMONICS =
      parseMnemonics(
          """
          ADC SBB SUB CMP NEG NOT INC DEC MUL SHL SAL SHR SAR ROL ROR SHLD SHRD BT BTS BTR BTC BSF BSR BSWAP XCHG LZCNT TZCNT POPCNT
          MOVSX MOVSXD CBW CWDE CDQE CWD CDQ CQO MOVD MOVQ MOVSS MOVSD MOVHPS MOVHPD MOVLPS MOVLPD MOVHLPS MOVLHPS MOVMSKPS MOVMSKPD PMOVMSKB
          PSUBB PSUBW PSUBD PSUBQ PANDN ANDNPS ANDNPD PCMPGTB PCMPGTW PCMPGTD PSLLW PSLLD PSLLQ PSLLDQ PSRLW PSRLD PSRLQ PSRLDQ PSRAW PSRAD
          PSHUFB PSHUFD PSHUFLW PSHUFHW SHUFPS SHUFPD PALIGNR PINSRB PINSRW PINSRD PINSRQ PEXTRB PEXTRW PEXTRD PEXTRQ PACKUSWB PACKSSWB PACKSSDW
          PUNPCKLBW PUNPCKLWD PUNPCKLDQ PUNPCKLQDQ PUNPCKHBW PUNPCKHWD PUNPCKHDQ PUNPCKHQDQ UNPCKLPS UNPCKLPD UNPCKHPS UNPCKHPD
          PCLMULQDQ AESENC AESENCLAST AESDEC AESDECLAST AESIMC AESKEYGENASSIST\
          """);

  /// Instructions with side effects, such as raising a CPU exception, setting floating-point status
  /// flags or acting as a memory barrier. The rebuilt and the published function must execute these
  /// instructions in the same order.
  private static final Set<Integer> SIDE_EFFECT_MNEMONICS =
      parseMnemonics(
          """
          DIV IDIV XADD CMPXCHG MFENCE LFENCE SFENCE PAUSE PREFETCHT0 PREFETCHT1 PREFETCHT2 PREFETCHNTA
          MOVSB MOVSW MOVSQ STOSB STOSW STOSD STOSQ CMPSB SCASB
          ADDSS ADDSD SUBSS SUBSD MULSS MULSD DIVSS DIVSD SQRTSS SQRTSD MINSS MINSD MAXSS MAXSD COMISS COMISD UCOMISS UCOMISD CMPSS CMPSD
          ADDPS ADDPD SUBPS SUBPD MULPS MULPD DIVPS DIVPD CVTSI2SS CVTSI2SD CVTSS2SD CVTSD2SS CVTTSS2SI CVTTSD2SI CVTPS2PD CVTPD2PS CVTDQ2PD CVTDQ2PS\
          """);

  /// Vector moves whose memory operand need not be aligned to 16 bytes.
  private static final Set<Integer> UNALIGNED_MOVES = parseMnemonics("MOVUPS MOVUPD MOVDQU");

  private static final Set<Integer> CONDITIONAL_MOVES = expandConditionCodes("CMOV");
  private static final Set<Integer> SETCC_MNEMONICS = expandConditionCodes("SET");

  private X86InstructionClassifier() {}

  private static Set<Integer> expandConditionCodes(String prefix) {
    return parseMnemonics(
        prefix + "O NO B AE E NE BE A S NS P NP L GE LE G".replace(" ", " " + prefix));
  }

  private static Set<Integer> parseMnemonics(String names) {
    Set<Integer> mnemonics = new HashSet<>();
    for (String name : names.strip().split("\\s+")) {
      try {
        mnemonics.add(Mnemonic.class.getField(name).getInt(null));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(name, e);
      }
    }
    return mnemonics;
  }

  static boolean isCommutative(int mnemonic) {
    return COMMUTATIVE_MNEMONICS.contains(mnemonic);
  }

  static boolean isMove(Instruction instruction) {
    return MOVE_MNEMONICS.contains(instruction.getMnemonic());
  }

  static boolean isConditionalMove(Instruction instruction) {
    return CONDITIONAL_MOVES.contains(instruction.getMnemonic());
  }

  static boolean isSetcc(Instruction instruction) {
    return SETCC_MNEMONICS.contains(instruction.getMnemonic());
  }

  static boolean isZeroingIdiom(Instruction instruction) {
    return ZEROING_MNEMONICS.contains(instruction.getMnemonic())
        && instruction.getOp0Kind() == OpKind.REGISTER
        && instruction.getOp1Kind() == OpKind.REGISTER
        && instruction.getOp0Register() == instruction.getOp1Register();
  }

  static boolean needsAlignment(Instruction instruction) {
    return MemorySize.getSize(instruction.getMemorySize()) == 16
        && !UNALIGNED_MOVES.contains(instruction.getMnemonic());
  }

  /// Returns true if the instruction has side effects whose order matters, as a division or an
  /// atomic operation does.
  ///
  /// @throws X86EquivalenceNotProvenException if the instruction is not supported
  static boolean hasSideEffects(Instruction instruction) {
    int mnemonic = instruction.getMnemonic();
    boolean hasMemoryDestination = instruction.getOp0Kind() == OpKind.MEMORY;
    X86EquivalenceNotProvenException.require(
        PURE_MNEMONICS.contains(mnemonic)
            || COMMUTATIVE_MNEMONICS.contains(mnemonic)
            || SIDE_EFFECT_MNEMONICS.contains(mnemonic),
        "an unknown instruction");
    // Reject bit tests on memory with the bit offset in a register, because they can access bytes
    // far from the memory operand.
    X86EquivalenceNotProvenException.require(
        !(hasMemoryDestination
            && instruction.getOp1Kind() == OpKind.REGISTER
            && Set.of(Mnemonic.BT, Mnemonic.BTS, Mnemonic.BTR, Mnemonic.BTC).contains(mnemonic)),
        "a bit in memory");
    // Reject `xadd` and `cmpxchg` between registers: each writes two results, and both could go to
    // the same register.
    X86EquivalenceNotProvenException.require(
        hasMemoryDestination || (mnemonic != Mnemonic.XADD && mnemonic != Mnemonic.CMPXCHG),
        "an exchange between registers");
    return SIDE_EFFECT_MNEMONICS.contains(mnemonic)
        || instruction.getLockPrefix()
        || instruction.isStringInstruction()
        || (mnemonic == Mnemonic.XCHG && hasMemoryDestination);
  }
}
