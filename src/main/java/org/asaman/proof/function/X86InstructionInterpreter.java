package org.asaman.proof.function;

import com.github.icedland.iced.x86.Code;
import com.github.icedland.iced.x86.EncodingKind;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.MemorySize;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import com.github.icedland.iced.x86.Register;
import com.github.icedland.iced.x86.RflagsBits;
import com.github.icedland.iced.x86.info.InstructionInfo;
import com.github.icedland.iced.x86.info.InstructionInfoFactory;
import com.github.icedland.iced.x86.info.OpAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Runs instructions that continue with the next one: changes the state, and notes the events.
final class X86InstructionInterpreter {
  private static final Set<Integer> SHIFTS =
      Set.of(
          Mnemonic.SHL,
          Mnemonic.SAL,
          Mnemonic.SHR,
          Mnemonic.SAR,
          Mnemonic.ROL,
          Mnemonic.ROR,
          Mnemonic.SHLD,
          Mnemonic.SHRD);

  final X86SymbolicRegisterState state;

  /// Each is a term.
  final List<Integer> events = new ArrayList<>();

  private final X86Function function;
  private final SymbolicExpressionInterner terms;
  private final InstructionInfoFactory facts;

  /// The reads of the stack frame since memory last changed. Their order makes no difference.
  private final List<Integer> frameReads = new ArrayList<>();

  /// Stands for the content of all memory.
  private int memory;

  private int reads;

  X86InstructionInterpreter(
      X86Function function,
      SymbolicExpressionInterner terms,
      InstructionInfoFactory facts,
      X86SymbolicRegisterState state) {
    this.function = function;
    this.terms = terms;
    this.facts = facts;
    this.state = state;
    this.memory = terms.result("memory");
  }

  /// Notes an event after which memory may be different, and returns a term that stands for it.
  int happen(Object name, List<Integer> inputs) {
    events.add(
        terms.of(
            new SymbolicExpressionInterner.Result("frame", frameReads.stream().sorted().toList())));
    frameReads.clear();
    events.add(terms.of(new SymbolicExpressionInterner.Result(name, List.copyOf(inputs))));
    memory = terms.result("after", memory, events.getLast());
    return memory;
  }

  void run(Instruction instruction) {
    int stack = state.get(X86RegisterBitmasks.RSP);
    X86FunctionProofFailedException.require(
        instruction.getEncoding() == EncodingKind.LEGACY
            && !instruction.getXacquirePrefix()
            && !instruction.getXreleasePrefix(),
        "an unknown encoding");
    switch (instruction.getCode()) {
      case Code.PUSH_R64, Code.PUSH_RM64, Code.PUSHQ_IMM8, Code.PUSHQ_IMM32 -> {
        int value = read(instruction, 0, Long.BYTES);
        state.set(X86RegisterBitmasks.RSP, terms.plus(Long.BYTES, stack, terms.constant(-8), 1));
        var _ = happen("push", List.of(stack, value));
      }
      case Code.POP_R64 -> pop(instruction.getOp0Register(), stack);
      case Code.LEAVEQ -> pop(Register.RBP, state.read(Register.RBP));
      case Code.LEA_R32_M, Code.LEA_R64_M ->
          state.write(instruction.getOp0Register(), offset(instruction));
      default -> compute(instruction);
    }
    // No known instruction reads the auxiliary carry.
    state.undefined |= instruction.getRflagsUndefined() & ~RflagsBits.AF;
    if (state.get(X86RegisterBitmasks.RSP) != stack) {
      var _ =
          happen(
              "stack",
              List.of(state.get(X86RegisterBitmasks.RSP))); // a signal overwrites what lies below
    }
  }

  private void pop(int register, int from) {
    int value = happen("pop", List.of(from));
    state.set(X86RegisterBitmasks.RSP, terms.plus(Long.BYTES, from, terms.constant(8), 1));
    state.write(register, value);
  }

  private void compute(Instruction instruction) {
    int mnemonic = instruction.getMnemonic();
    int bytes = bytes(instruction, 0);
    if (X86InstructionClassifier.isMove(instruction)) {
      write(instruction, 0, read(instruction, 1, bytes));
    } else if (X86InstructionClassifier.isSet(instruction)) {
      X86SymbolicRegisterState.Condition condition = state.condition(instruction);
      write(instruction, 0, terms.result(condition.negated() ? "unless" : "if", condition.term()));
    } else if (X86InstructionClassifier.isConditionalMove(instruction)) {
      X86SymbolicRegisterState.Condition condition = state.condition(instruction);
      int moved = read(instruction, 1, bytes);
      int kept = read(instruction, 0, bytes);
      write(
          instruction,
          0,
          terms.result(
              "choice",
              condition.term(),
              condition.negated() ? kept : moved,
              condition.negated() ? moved : kept));
    } else if (X86InstructionClassifier.clears(instruction)) {
      write(instruction, 0, terms.zero);
      setFlags(instruction, terms.zero, terms.zero);
    } else if (!X86InstructionClassifier.isOrdered(instruction)
        && instruction.getOpCount() == 2
        && (X86InstructionClassifier.isCommutative(mnemonic)
            || mnemonic == Mnemonic.SUB
            || mnemonic == Mnemonic.CMP)) {
      int left = read(instruction, 0, bytes);
      int right = read(instruction, 1, bytes);
      if (mnemonic == Mnemonic.ADD || mnemonic == Mnemonic.SUB) {
        write(instruction, 0, terms.plus(bytes, left, right, mnemonic == Mnemonic.ADD ? 1 : -1));
      } else if (mnemonic != Mnemonic.CMP && mnemonic != Mnemonic.TEST) {
        write(
            instruction,
            0,
            terms.result(List.of(mnemonic, bytes), Math.min(left, right), Math.max(left, right)));
      }
      setFlags(instruction, left, right);
    } else {
      computeAny(instruction);
    }
  }

  /// The same instruction gives the same results from the same inputs. Its form is part of its
  /// name.
  private void computeAny(Instruction instruction) {
    InstructionInfo info = facts.getInfo(instruction);
    List<Integer> inputs = new ArrayList<>();
    List<Integer> implicit = implicitRegisters(instruction);
    boolean ordered = X86InstructionClassifier.isOrdered(instruction);
    for (int operand = 0; operand < instruction.getOpCount(); operand++) {
      int kind = instruction.getOpKind(operand);
      if (ordered && kind == OpKind.MEMORY) {
        inputs.add(address(instruction));
      } else if (!instruction.isStringInstruction()
          && (kind == OpKind.MEMORY
              ? info.getOpAccess(operand) != OpAccess.WRITE
              : kind != OpKind.REGISTER || !replacesWhole(instruction, info, operand))) {
        inputs.add(read(instruction, operand, Long.BYTES));
      }
      // Without a match, bsf and a failed cmpxchg keep the upper half too.
      if (kind == OpKind.REGISTER && mayKeep(instruction, info.getOpAccess(operand))) {
        inputs.add(state.get(X86RegisterBitmasks.number(instruction.getOpRegister(operand))));
      }
    }
    implicit.stream()
        .filter(register -> register > 0)
        .forEach(register -> inputs.add(state.read(register)));
    if (instruction.getRflagsRead() != 0 && !instruction.isStringInstruction()) {
      inputs.add(state.flags(instruction.getRflagsRead()));
    }
    Object name =
        List.of(
            instruction.getCode(),
            IntStream.range(0, instruction.getOpCount())
                .map(instruction::getOpKind)
                .boxed()
                .toList(),
            instruction.getLockPrefix(),
            instruction.getRepPrefix(),
            instruction.getRepnePrefix(),
            instruction.getSegmentPrefix());
    int result =
        ordered
            ? happen(name, inputs)
            : terms.of(new SymbolicExpressionInterner.Result(name, inputs));
    for (int operand = 0; operand < instruction.getOpCount(); operand++) {
      int access = info.getOpAccess(operand);
      int kind = instruction.getOpKind(operand);
      int output = terms.result("output", result, terms.constant(operand));
      if (kind == OpKind.REGISTER && mayKeep(instruction, access)) {
        state.set(X86RegisterBitmasks.number(instruction.getOpRegister(operand)), output);
      } else if ((access == OpAccess.WRITE || access == OpAccess.READ_WRITE)
          && (kind == OpKind.REGISTER || (kind == OpKind.MEMORY && !ordered))) {
        write(instruction, operand, output);
      }
    }
    implicit.stream()
        .filter(register -> register < 0)
        .forEach(register ->
            state.write(-register, terms.result("output", result, terms.constant(register))));
    if (instruction.getRflagsModified() != 0) {
      // A count of 0 leaves all flags as they are.
      boolean perhaps =
          instruction.isStringInstruction()
              || (SHIFTS.contains(instruction.getMnemonic())
                  && instruction.getOpKind(instruction.getOpCount() - 1) == OpKind.REGISTER);
      state.setFlags(
          Mnemonic.INVALID, 0, perhaps ? 0 : instruction.getRflagsModified(), result, terms.zero);
    }
  }

  private static boolean mayKeep(Instruction instruction, int access) {
    return access != OpAccess.READ
        && (access == OpAccess.COND_WRITE
            || access == OpAccess.READ_COND_WRITE
            || instruction.getMnemonic() == Mnemonic.TZCNT
            || instruction.getMnemonic() == Mnemonic.LZCNT);
  }

  /// Whether the old value of a register plays no part. An instruction that writes only a part of a
  /// vector register also reads it, as iced lists it.
  private static boolean replacesWhole(Instruction instruction, InstructionInfo info, int operand) {
    return info.getOpAccess(operand) == OpAccess.WRITE
        && instruction.getOpKind(operand) == OpKind.REGISTER;
  }

  /// The registers that an instruction uses without naming them: those it reads, and negated those
  /// it writes.
  private static List<Integer> implicitRegisters(Instruction instruction) {
    int bytes = instruction.getOpCount() == 1 ? bytes(instruction, 0) : 0;
    int low = bytes == Long.BYTES ? Register.RAX : Register.EAX;
    int high = bytes == Long.BYTES ? Register.RDX : Register.EDX;
    if (instruction.isStringInstruction()) {
      boolean withValue =
          instruction.getOp0Kind() == OpKind.REGISTER
              || instruction.getOp1Kind() == OpKind.REGISTER;
      return withValue
          ? List.of(Register.RAX, Register.RCX, -Register.RCX, Register.RDI, -Register.RDI)
          : List.of(
              Register.RCX,
              -Register.RCX,
              Register.RSI,
              -Register.RSI,
              Register.RDI,
              -Register.RDI);
    }
    return switch (instruction.getMnemonic()) {
      case Mnemonic.CBW -> List.of(Register.AL, -Register.AX);
      case Mnemonic.CWDE -> List.of(Register.AX, -Register.EAX);
      case Mnemonic.CDQE -> List.of(Register.EAX, -Register.RAX);
      case Mnemonic.CWD -> List.of(Register.AX, -Register.DX);
      case Mnemonic.CDQ -> List.of(Register.EAX, -Register.EDX);
      case Mnemonic.CQO -> List.of(Register.RAX, -Register.RDX);
      case Mnemonic.CMPXCHG -> List.of(Register.RAX, -Register.RAX);
      case Mnemonic.MUL, Mnemonic.IMUL, Mnemonic.DIV, Mnemonic.IDIV -> {
        boolean divides =
            instruction.getMnemonic() == Mnemonic.DIV || instruction.getMnemonic() == Mnemonic.IDIV;
        yield bytes == 0
            ? List.of()
            : bytes < Integer.BYTES
                ? List.of(Register.RAX, Register.RDX, -Register.RAX, -Register.RDX)
                : divides ? List.of(low, high, -low, -high) : List.of(low, -low, -high);
      }
      default -> List.of();
    };
  }

  private void setFlags(Instruction instruction, int left, int right) {
    if (instruction.getRflagsModified() != 0) {
      state.setFlags(
          instruction.getMnemonic(),
          bytes(instruction, 0),
          instruction.getRflagsModified(),
          left,
          right);
    }
  }

  private static int bytes(Instruction instruction, int operand) {
    return instruction.getOpCount() > operand && instruction.getOpKind(operand) == OpKind.REGISTER
        ? Register.getSize(instruction.getOpRegister(operand))
        : MemorySize.getSize(instruction.getMemorySize());
  }

  /// @param bytes the size of a number in the instruction itself
  int read(Instruction instruction, int operand, int bytes) {
    return switch (instruction.getOpKind(operand)) {
      case OpKind.REGISTER -> state.read(instruction.getOpRegister(operand));
      case OpKind.MEMORY -> load(instruction);
      default -> terms.low(terms.constant(instruction.getImmediate(operand)), bytes);
    };
  }

  private int load(Instruction instruction) {
    int bytes = MemorySize.getSize(instruction.getMemorySize());
    int place = place(instruction);
    if (instruction.isIPRelativeMemoryOperand()
        && !instruction.hasSegmentPrefix()
        && function.target(instruction.getIP()).isConstant()
        && !X86InstructionClassifier.needsAlignment(instruction)) {
      return terms.low(terms.result("constant", place), bytes);
    }
    if (instruction.getMemoryBase() == Register.RSP
        && instruction.getMemoryIndex() == Register.NONE
        && !instruction.hasSegmentPrefix()) {
      frameReads.add(terms.result("read", memory, place));
      return terms.low(frameReads.getLast(), bytes);
    }
    // Another thread may write between two reads, so each has a value of its own.
    events.add(terms.result("read", memory, place, terms.constant(reads++)));
    return terms.low(events.getLast(), bytes);
  }

  private void write(Instruction instruction, int operand, int value) {
    if (instruction.getOpKind(operand) == OpKind.REGISTER) {
      state.write(instruction.getOpRegister(operand), value);
    } else {
      var _ =
          happen(
              "store", List.of(place(instruction), terms.low(value, bytes(instruction, operand))));
    }
  }

  /// The address with the size, and whether a wrong alignment faults.
  private int place(Instruction instruction) {
    return terms.result(
        X86InstructionClassifier.needsAlignment(instruction),
        address(instruction),
        terms.constant(MemorySize.getSize(instruction.getMemorySize())));
  }

  private int address(Instruction instruction) {
    return instruction.hasSegmentPrefix()
        ? terms.result(
            "segment", terms.constant(instruction.getSegmentPrefix()), offset(instruction))
        : offset(instruction);
  }

  private int offset(Instruction instruction) {
    int base = instruction.getMemoryBase();
    int index = instruction.getMemoryIndex();
    if (base == Register.RIP) {
      return terms.of(new SymbolicExpressionInterner.Symbol(function.target(instruction.getIP())));
    }
    X86FunctionProofFailedException.require(
        instruction.getMemoryDisplSize() != Integer.BYTES
            && (base == Register.NONE || Register.isGPR64(base))
            && (index == Register.NONE || Register.isGPR64(index)),
        "a short address");
    int sum =
        terms.plus(
            Long.BYTES,
            terms.constant(instruction.getMemoryDisplacement64()),
            base == Register.NONE ? terms.zero : state.read(base),
            1);
    return index == Register.NONE
        ? sum
        : terms.plus(Long.BYTES, sum, state.read(index), instruction.getMemoryIndexScale());
  }
}
