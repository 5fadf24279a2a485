package org.asaman.proof.function;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.MemorySize;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import java.util.HashSet;
import java.util.Set;

/// What the checker knows of instructions, beside which operands they read and write.
final class X86InstructionClassifier {
  private static final Set<Integer> COMMUTATIVE_MNEMONICS =
      parseMnemonics(
          "ADD AND OR XOR IMUL TEST PADDB PADDW PADDD PADDQ PAND POR PXOR ANDPS ANDPD ORPS ORPD XORPS XORPD PMULUDQ PMULLW PCMPEQB PCMPEQW PCMPEQD");

  /// They give 0 if both operands are one register.
  private static final Set<Integer> ZEROING_MNEMONICS = parseMnemonics("XOR SUB PXOR XORPS XORPD");

  /// They copy all bytes of an operand.
  private static final Set<Integer> MOVE_MNEMONICS =
      parseMnemonics("MOV MOVZX MOVAPS MOVAPD MOVUPS MOVUPD MOVDQA MOVDQU");

  /// They compute values from values, and never trap.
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

  /// They can trap, set the flags of floating point, or touch memory in ways of their own. Both
  /// sides must have each, in order.
  private static final Set<Integer> SIDE_EFFECT_MNEMONICS =
      parseMnemonics(
          """
          DIV IDIV XADD CMPXCHG MFENCE LFENCE SFENCE PAUSE PREFETCHT0 PREFETCHT1 PREFETCHT2 PREFETCHNTA
          MOVSB MOVSW MOVSQ STOSB STOSW STOSD STOSQ CMPSB SCASB
          ADDSS ADDSD SUBSS SUBSD MULSS MULSD DIVSS DIVSD SQRTSS SQRTSD MINSS MINSD MAXSS MAXSD COMISS COMISD UCOMISS UCOMISD CMPSS CMPSD
          ADDPS ADDPD SUBPS SUBPD MULPS MULPD DIVPS DIVPD CVTSI2SS CVTSI2SD CVTSS2SD CVTSD2SS CVTTSS2SI CVTTSD2SI CVTPS2PD CVTPD2PS CVTDQ2PD CVTDQ2PS\
          """);

  /// They need no alignment of 16 bytes.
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

  /// Whether it is an event. A locked instruction is, and so is `xchg` with memory.
  ///
  /// @throws NotSame if the checker does not know it
  static boolean hasSideEffects(Instruction instruction) {
    int mnemonic = instruction.getMnemonic();
    boolean hasMemoryDestination = instruction.getOp0Kind() == OpKind.MEMORY;
    X86FunctionProofFailedException.require(
        PURE_MNEMONICS.contains(mnemonic)
            || COMMUTATIVE_MNEMONICS.contains(mnemonic)
            || SIDE_EFFECT_MNEMONICS.contains(mnemonic),
        "an unknown instruction");
    // With a register for the number of the bit, these reach memory far from their operand.
    X86FunctionProofFailedException.require(
        !(hasMemoryDestination
            && instruction.getOp1Kind() == OpKind.REGISTER
            && Set.of(Mnemonic.BT, Mnemonic.BTS, Mnemonic.BTR, Mnemonic.BTC).contains(mnemonic)),
        "a bit in memory");
    // They have two results, which could be meant for one register.
    X86FunctionProofFailedException.require(
        hasMemoryDestination || (mnemonic != Mnemonic.XADD && mnemonic != Mnemonic.CMPXCHG),
        "an exchange between registers");
    return SIDE_EFFECT_MNEMONICS.contains(mnemonic)
        || instruction.getLockPrefix()
        || instruction.isStringInstruction()
        || (mnemonic == Mnemonic.XCHG && hasMemoryDestination);
  }
}
