package org.asaman.proof.function;

import com.github.icedland.iced.x86.ConditionCode;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.Register;
import java.util.Arrays;

/// The terms in the registers and flags of one side.
final class X86SymbolicRegisterState {
  /// A general register has two places, as its lower half is often equal where the whole is not.
  private static final int VECTORS = 2 * X86RegisterBitmasks.GENERAL;

  /// The flags: which instruction set them, its operands, and what it left of earlier flags.
  private static final int KIND = VECTORS + X86RegisterBitmasks.GENERAL;

  private static final int LEFT = KIND + 1;
  private static final int RIGHT = KIND + 2;
  private static final int EARLIER = KIND + 3;
  static final int PLACES = KIND + 4;

  private static final int ALL_FLAGS = 63;

  /// @param changed the flags that depend on the operands alone
  private record Setter(int mnemonic, int bytes, int changed) {}

  /// A condition, or its opposite.
  record Condition(int term, boolean negated) {}

  final int[] places;

  /// The flags that an instruction has left undefined. Processors differ in them.
  int undefined;

  private final SymbolicExpressionInterner terms;

  X86SymbolicRegisterState(SymbolicExpressionInterner terms, int[] places, int undefined) {
    this.undefined = undefined;
    this.terms = terms;
    this.places = places;
  }

  X86SymbolicRegisterState copy() {
    return new X86SymbolicRegisterState(terms, places.clone(), undefined);
  }

  static boolean isHalf(int place) {
    return place < VECTORS;
  }

  /// A whole register by its number, or the flags.
  int get(int register) {
    if (register == X86RegisterBitmasks.ALL) {
      return terms.result("flags", places[KIND], places[LEFT], places[RIGHT], places[EARLIER]);
    }
    return register < X86RegisterBitmasks.GENERAL
        ? terms.whole(places[2 * register], places[2 * register + 1])
        : places[X86RegisterBitmasks.GENERAL + register];
  }

  void set(int register, int term) {
    if (register == X86RegisterBitmasks.ALL) {
      Arrays.fill(places, KIND, PLACES, term);
    } else if (register < X86RegisterBitmasks.GENERAL) {
      places[2 * register] = terms.low(term, Integer.BYTES);
      places[2 * register + 1] = terms.high(term);
    } else {
      places[X86RegisterBitmasks.GENERAL + register] = term;
    }
  }

  /// A register as iced names it.
  int read(int register) {
    int whole = get(number(register));
    return isSecondByte(register)
        ? terms.low(terms.result("second byte", terms.low(whole, 2)), 1)
        : terms.low(whole, Register.getSize(register));
  }

  void write(int register, int term) {
    int number = number(register);
    int bytes = Register.getSize(register);
    if (isSecondByte(register)) {
      places[2 * number] =
          terms.low(
              terms.result("with second byte", places[2 * number], terms.low(term, 1)),
              Integer.BYTES);
    } else if (bytes < Integer.BYTES) {
      places[2 * number] =
          terms.of(
              new SymbolicExpressionInterner.Patched(
                  places[2 * number], terms.low(term, bytes), bytes));
    } else {
      set(number, terms.low(term, bytes));
    }
  }

  private static int number(int register) {
    X86FunctionProofFailedException.require(
        X86RegisterBitmasks.number(register) >= 0 && Register.getSize(register) <= 16,
        "an unknown register");
    return X86RegisterBitmasks.number(register);
  }

  private static boolean isSecondByte(int register) {
    return register >= Register.AH && register <= Register.BH;
  }

  void setFlags(int mnemonic, int bytes, int changed, int left, int right) {
    undefined &= ~changed;
    places[EARLIER] =
        (changed & ALL_FLAGS) == ALL_FLAGS ? terms.zero : get(X86RegisterBitmasks.ALL);
    places[KIND] =
        terms.of(new SymbolicExpressionInterner.Symbol(new Setter(mnemonic, bytes, changed)));
    places[LEFT] = left;
    places[RIGHT] = right;
  }

  /// The term of some flags.
  int flags(int read) {
    X86FunctionProofFailedException.require((read & undefined) == 0, "it reads an undefined flag");
    if (!(terms.get(places[KIND]) instanceof SymbolicExpressionInterner.Symbol(Setter setter))
        || (read & ~setter.changed) != 0) {
      return get(X86RegisterBitmasks.ALL);
    }
    boolean swaps =
        X86InstructionClassifier.isCommutative(setter.mnemonic) && places[LEFT] > places[RIGHT];
    return terms.result(
        "flags", places[KIND], places[swaps ? RIGHT : LEFT], places[swaps ? LEFT : RIGHT]);
  }

  /// `cmp a, b` with `jl` is `cmp b, a` with `jg`, and the opposite of `jge`.
  Condition condition(Instruction instruction) {
    int code = instruction.getConditionCode();
    boolean negated = code % 2 == 0; // iced lists each condition before its opposite
    int plain = negated ? code - 1 : code;
    if (terms.get(places[KIND]) instanceof SymbolicExpressionInterner.Symbol(Setter setter)
        && setter.mnemonic == Mnemonic.CMP) {
      int left = places[LEFT];
      int right = places[RIGHT];
      switch (plain) {
        case ConditionCode.E -> {
          return new Condition(
              terms.result("equal", places[KIND], Math.min(left, right), Math.max(left, right)),
              negated);
        }
        case ConditionCode.L, ConditionCode.B -> {
          return new Condition(
              terms.result(plain == ConditionCode.L ? "less" : "below", places[KIND], left, right),
              negated);
        }
        case ConditionCode.LE, ConditionCode.BE -> {
          return new Condition(
              terms.result(plain == ConditionCode.LE ? "less" : "below", places[KIND], right, left),
              !negated);
        }
        default -> {}
      }
    }
    return new Condition(
        terms.result("condition", terms.constant(plain), flags(instruction.getRflagsRead())),
        negated);
  }
}
