package org.asaman.machinecode.function;

import com.github.icedland.iced.x86.ConditionCode;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.Register;
import java.util.Arrays;

/// The contents of the x86-64 registers and flags during symbolic execution. Each value is the ID
/// of an expression in a [SymbolicExpressionPool].
final class X86SymbolicRegisterState {
  /// The index of the first vector register, xmm0, in the [#slots] array. The general-purpose
  /// registers come first and take two slots each.
  private static final int FIRST_VECTOR_SLOT = 2 * X86RegisterBitmasks.GENERAL_REGISTER_COUNT;

  /// The index in the [#slots] array that identifies the last instruction to set the CPU flags,
  /// such as `cmp`. The next three slots hold its two operands and the earlier flags that it kept.
  private static final int FLAG_SETTER_SLOT =
      FIRST_VECTOR_SLOT + X86RegisterBitmasks.GENERAL_REGISTER_COUNT;

  private static final int LEFT_OPERAND_SLOT = FLAG_SETTER_SLOT + 1;
  private static final int RIGHT_OPERAND_SLOT = FLAG_SETTER_SLOT + 2;
  private static final int PREVIOUS_FLAGS_SLOT = FLAG_SETTER_SLOT + 3;
  static final int SLOT_COUNT = FLAG_SETTER_SLOT + 4;

  private static final int STATUS_FLAGS_MASK = 63;

  /// The instruction that last set the CPU flags.
  ///
  /// @param widthBytes the size of the instruction's operands
  /// @param changedFlags a bit mask of the flags that the instruction always overwrites
  private record FlagSetter(int mnemonic, int widthBytes, int changedFlags) {}

  /// The condition that an instruction such as `jl` tests: the symbolic expression `term`, or its
  /// opposite if `isNegated` is true.
  record Condition(int term, boolean isNegated) {}

  final int[] slots;

  /// The bit mask of the CPU flags that an instruction has left undefined. Their values vary
  /// between processors.
  int undefinedFlags;

  private final SymbolicExpressionPool terms;

  X86SymbolicRegisterState(SymbolicExpressionPool terms, int[] slots, int undefinedFlags) {
    this.undefinedFlags = undefinedFlags;
    this.terms = terms;
    this.slots = slots;
  }

  X86SymbolicRegisterState copy() {
    return new X86SymbolicRegisterState(terms, slots.clone(), undefinedFlags);
  }

  static boolean isHalfRegisterSlot(int slot) {
    return slot < FIRST_VECTOR_SLOT;
  }

  /// Returns the symbolic value of a full-width register or of the flags.
  ///
  /// @param registerIndex the register's bit index in [X86RegisterBitmasks]
  int get(int registerIndex) {
    if (registerIndex == X86RegisterBitmasks.FLAGS_INDEX) {
      return terms.internOperation(
          "flags",
          slots[FLAG_SETTER_SLOT],
          slots[LEFT_OPERAND_SLOT],
          slots[RIGHT_OPERAND_SLOT],
          slots[PREVIOUS_FLAGS_SLOT]);
    }
    return registerIndex < X86RegisterBitmasks.GENERAL_REGISTER_COUNT
        ? terms.joinHalves(slots[2 * registerIndex], slots[2 * registerIndex + 1])
        : slots[X86RegisterBitmasks.GENERAL_REGISTER_COUNT + registerIndex];
  }

  void set(int registerIndex, int term) {
    if (registerIndex == X86RegisterBitmasks.FLAGS_INDEX) {
      Arrays.fill(slots, FLAG_SETTER_SLOT, SLOT_COUNT, term);
    } else if (registerIndex < X86RegisterBitmasks.GENERAL_REGISTER_COUNT) {
      // Store the halves separately, because a rebuilt and a published register often agree only in
      // their lower 32 bits.
      slots[2 * registerIndex] = terms.truncate(term, Integer.BYTES);
      slots[2 * registerIndex + 1] = terms.extractHighHalf(term);
    } else {
      slots[X86RegisterBitmasks.GENERAL_REGISTER_COUNT + registerIndex] = term;
    }
  }

  /// Returns the symbolic value of a register or sub-register, given as a constant such as
  /// [Register#EAX].
  int read(int register) {
    int fullValue = get(requireRegisterIndex(register));
    return isHighByteRegister(register)
        ? terms.truncate(terms.internOperation("second byte", terms.truncate(fullValue, 2)), 1)
        : terms.truncate(fullValue, Register.getSize(register));
  }

  void write(int register, int term) {
    int registerIndex = requireRegisterIndex(register);
    int widthBytes = Register.getSize(register);
    if (isHighByteRegister(register)) {
      slots[2 * registerIndex] =
          terms.truncate(
              terms.internOperation(
                  "with second byte", slots[2 * registerIndex], terms.truncate(term, 1)),
              Integer.BYTES);
    } else if (widthBytes < Integer.BYTES) {
      slots[2 * registerIndex] =
          terms.intern(
              new SymbolicExpressionPool.PartialWrite(
                  slots[2 * registerIndex], terms.truncate(term, widthBytes), widthBytes));
    } else {
      set(registerIndex, terms.truncate(term, widthBytes));
    }
  }

  private static int requireRegisterIndex(int register) {
    X86EquivalenceNotProvenException.require(
        X86RegisterBitmasks.bitIndexOf(register) >= 0 && Register.getSize(register) <= 16,
        "an unknown register");
    return X86RegisterBitmasks.bitIndexOf(register);
  }

  private static boolean isHighByteRegister(int register) {
    return register >= Register.AH && register <= Register.BH;
  }

  void setFlags(int mnemonic, int widthBytes, int changedFlags, int left, int right) {
    undefinedFlags &= ~changedFlags;
    slots[PREVIOUS_FLAGS_SLOT] =
        (changedFlags & STATUS_FLAGS_MASK) == STATUS_FLAGS_MASK
            ? terms.zero
            : get(X86RegisterBitmasks.FLAGS_INDEX);
    slots[FLAG_SETTER_SLOT] =
        terms.intern(
            new SymbolicExpressionPool.Symbol(new FlagSetter(mnemonic, widthBytes, changedFlags)));
    slots[LEFT_OPERAND_SLOT] = left;
    slots[RIGHT_OPERAND_SLOT] = right;
  }

  /// Returns the symbolic value of the CPU flags in `flagMask`.
  ///
  /// @throws X86EquivalenceNotProvenException if an earlier instruction left one of these flags
  ///   undefined
  int readFlags(int flagMask) {
    X86EquivalenceNotProvenException.require(
        (flagMask & undefinedFlags) == 0, "it reads an undefined flag");
    if (!(terms.getTerm(slots[FLAG_SETTER_SLOT])
            instanceof SymbolicExpressionPool.Symbol(FlagSetter setter))
        || (flagMask & ~setter.changedFlags) != 0) {
      return get(X86RegisterBitmasks.FLAGS_INDEX);
    }
    boolean shouldSwapOperands =
        X86InstructionClassifier.isCommutative(setter.mnemonic)
            && slots[LEFT_OPERAND_SLOT] > slots[RIGHT_OPERAND_SLOT];
    return terms.internOperation(
        "flags",
        slots[FLAG_SETTER_SLOT],
        slots[shouldSwapOperands ? RIGHT_OPERAND_SLOT : LEFT_OPERAND_SLOT],
        slots[shouldSwapOperands ? LEFT_OPERAND_SLOT : RIGHT_OPERAND_SLOT]);
  }

  /// Returns the condition that the instruction tests, in a canonical form. For example, `cmp a, b;
  /// jl` and `cmp b, a; jg` give the same condition.
  Condition evaluateCondition(Instruction instruction) {
    int conditionCode = instruction.getConditionCode();
    boolean isNegated = conditionCode % 2 == 0; // Each even code negates the code before it.
    int positiveCode = isNegated ? conditionCode - 1 : conditionCode;
    if (terms.getTerm(slots[FLAG_SETTER_SLOT])
            instanceof SymbolicExpressionPool.Symbol(FlagSetter setter)
        && setter.mnemonic == Mnemonic.CMP) {
      int left = slots[LEFT_OPERAND_SLOT];
      int right = slots[RIGHT_OPERAND_SLOT];
      int setterTerm = slots[FLAG_SETTER_SLOT];
      switch (positiveCode) {
        case ConditionCode.E -> {
          return new Condition(
              terms.internOperation(
                  "equal", setterTerm, Math.min(left, right), Math.max(left, right)),
              isNegated);
        }
        case ConditionCode.L, ConditionCode.B -> {
          String name = positiveCode == ConditionCode.L ? "less" : "below";
          return new Condition(terms.internOperation(name, setterTerm, left, right), isNegated);
        }
        case ConditionCode.LE, ConditionCode.BE -> {
          String name = positiveCode == ConditionCode.LE ? "less" : "below";
          return new Condition(terms.internOperation(name, setterTerm, right, left), !isNegated);
        }
        default -> {}
      }
    }
    return new Condition(
        terms.internOperation(
            "condition",
            terms.internConstant(positiveCode),
            readFlags(instruction.getRflagsRead())),
        isNegated);
  }
}
