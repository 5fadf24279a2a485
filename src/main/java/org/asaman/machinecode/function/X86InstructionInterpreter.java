package org.asaman.machinecode.function;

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

/// Symbolically executes x86-64 instructions other than jumps, calls and returns. Updates the
/// register state and logs side effects, such as stores.
final class X86InstructionInterpreter {
  private static final Set<Integer> SHIFT_MNEMONICS =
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

  /// The side effects so far, such as stores and calls, in execution order. Each element is the ID
  /// of a symbolic expression.
  final List<Integer> sideEffects = new ArrayList<>();

  private final X86Function function;
  private final SymbolicExpressionPool terms;
  private final InstructionInfoFactory infoFactory;

  /// The IDs of the symbolic expressions that were read from the stack since the last write to
  /// memory.
  private final List<Integer> stackReads = new ArrayList<>();

  /// The ID of the symbolic expression that represents the current contents of all memory.
  private int memoryTerm;

  private int readCount;

  X86InstructionInterpreter(
      X86Function function,
      SymbolicExpressionPool terms,
      InstructionInfoFactory infoFactory,
      X86SymbolicRegisterState state) {
    this.function = function;
    this.terms = terms;
    this.infoFactory = infoFactory;
    this.state = state;
    this.memoryTerm = terms.internOperation("memory");
  }

  /// Logs a side effect, such as a store or a call. Returns the ID of the symbolic expression for
  /// the state of memory afterwards.
  int logSideEffect(Object operationName, List<Integer> operandIds) {
    // Sort the stack reads so that comparisons ignore their order, because a compiler may safely
    // reorder them.
    sideEffects.add(
        terms.intern(
            new SymbolicExpressionPool.Operation("frame", stackReads.stream().sorted().toList())));
    stackReads.clear();
    sideEffects.add(
        terms.intern(new SymbolicExpressionPool.Operation(operationName, List.copyOf(operandIds))));
    memoryTerm = terms.internOperation("after", memoryTerm, sideEffects.getLast());
    return memoryTerm;
  }

  void execute(Instruction instruction) {
    int stackPointer = state.get(X86RegisterBitmasks.RSP);
    X86EquivalenceNotProvenException.require(
        instruction.getEncoding() == EncodingKind.LEGACY
            && !instruction.getXacquirePrefix()
            && !instruction.getXreleasePrefix(),
        "an unknown encoding");
    switch (instruction.getCode()) {
      case Code.PUSH_R64, Code.PUSH_RM64, Code.PUSHQ_IMM8, Code.PUSHQ_IMM32 -> {
        int value = readOperand(instruction, 0, Long.BYTES);
        state.set(
            X86RegisterBitmasks.RSP,
            terms.addScaled(Long.BYTES, stackPointer, terms.internConstant(-8), 1));
        var _ = logSideEffect("push", List.of(stackPointer, value));
      }
      case Code.POP_R64 -> pop(instruction.getOp0Register(), stackPointer);
      case Code.LEAVEQ -> pop(Register.RBP, state.read(Register.RBP));
      case Code.LEA_R32_M, Code.LEA_R64_M ->
          state.write(instruction.getOp0Register(), computeEffectiveAddress(instruction));
      default -> executeDataInstruction(instruction);
    }
    // Ignore the auxiliary carry flag (AF), because no supported instruction reads it.
    state.undefinedFlags |= instruction.getRflagsUndefined() & ~RflagsBits.AF;
    if (state.get(X86RegisterBitmasks.RSP) != stackPointer) {
      // A signal handler may overwrite memory below rsp.
      var _ = logSideEffect("stack", List.of(state.get(X86RegisterBitmasks.RSP)));
    }
  }

  private void pop(int register, int stackAddress) {
    int value = logSideEffect("pop", List.of(stackAddress));
    state.set(
        X86RegisterBitmasks.RSP,
        terms.addScaled(Long.BYTES, stackAddress, terms.internConstant(8), 1));
    state.write(register, value);
  }

  private void executeDataInstruction(Instruction instruction) {
    int mnemonic = instruction.getMnemonic();
    int widthBytes = operandSizeBytes(instruction, 0);
    if (X86InstructionClassifier.isMove(instruction)) {
      writeOperand(instruction, 0, readOperand(instruction, 1, widthBytes));
    } else if (X86InstructionClassifier.isSetcc(instruction)) {
      X86SymbolicRegisterState.Condition condition = state.evaluateCondition(instruction);
      writeOperand(
          instruction,
          0,
          terms.internOperation(condition.isNegated() ? "unless" : "if", condition.term()));
    } else if (X86InstructionClassifier.isConditionalMove(instruction)) {
      X86SymbolicRegisterState.Condition condition = state.evaluateCondition(instruction);
      int sourceValue = readOperand(instruction, 1, widthBytes);
      int destinationValue = readOperand(instruction, 0, widthBytes);
      writeOperand(
          instruction,
          0,
          terms.internOperation(
              "choice",
              condition.term(),
              condition.isNegated() ? destinationValue : sourceValue,
              condition.isNegated() ? sourceValue : destinationValue));
    } else if (X86InstructionClassifier.isZeroingIdiom(instruction)) {
      writeOperand(instruction, 0, terms.zero);
      setFlags(instruction, terms.zero, terms.zero);
    } else if (!X86InstructionClassifier.hasSideEffects(instruction)
        && instruction.getOpCount() == 2
        && (X86InstructionClassifier.isCommutative(mnemonic)
            || mnemonic == Mnemonic.SUB
            || mnemonic == Mnemonic.CMP)) {
      int left = readOperand(instruction, 0, widthBytes);
      int right = readOperand(instruction, 1, widthBytes);
      if (mnemonic == Mnemonic.ADD || mnemonic == Mnemonic.SUB) {
        writeOperand(
            instruction,
            0,
            terms.addScaled(widthBytes, left, right, mnemonic == Mnemonic.ADD ? 1 : -1));
      } else if (mnemonic != Mnemonic.CMP && mnemonic != Mnemonic.TEST) {
        writeOperand(
            instruction,
            0,
            terms.internOperation(
                List.of(mnemonic, widthBytes), Math.min(left, right), Math.max(left, right)));
      }
      setFlags(instruction, left, right);
    } else {
      executeAsOpaqueOperation(instruction);
    }
  }

  /// Symbolically executes an instruction as a black box. The only thing known about the result is
  /// that the same instruction with the same inputs gives the same value.
  private void executeAsOpaqueOperation(Instruction instruction) {
    InstructionInfo info = infoFactory.getInfo(instruction);
    List<Integer> inputs = new ArrayList<>();
    List<Integer> implicitOperands = listImplicitRegisters(instruction);
    boolean hasSideEffects = X86InstructionClassifier.hasSideEffects(instruction);
    for (int operand = 0; operand < instruction.getOpCount(); operand++) {
      int kind = instruction.getOpKind(operand);
      // A partial write to a vector register is not write-only, because the iced-x86 decoder
      // reports it as both a read and a write.
      boolean isWriteOnly =
          (kind == OpKind.MEMORY || kind == OpKind.REGISTER)
              && info.getOpAccess(operand) == OpAccess.WRITE;
      if (hasSideEffects && kind == OpKind.MEMORY) {
        inputs.add(computeLinearAddress(instruction));
      } else if (!instruction.isStringInstruction() && !isWriteOnly) {
        inputs.add(readOperand(instruction, operand, Long.BYTES));
      }
      // The old 64-bit register value is an input too: `bsf` of zero and a failed `cmpxchg` leave
      // the whole destination unchanged.
      if (kind == OpKind.REGISTER
          && mayPreserveDestination(instruction, info.getOpAccess(operand))) {
        inputs.add(state.get(X86RegisterBitmasks.bitIndexOf(instruction.getOpRegister(operand))));
      }
    }
    implicitOperands.stream()
        .filter(register -> register > 0)
        .forEach(register -> inputs.add(state.read(register)));
    if (instruction.getRflagsRead() != 0 && !instruction.isStringInstruction()) {
      inputs.add(state.readFlags(instruction.getRflagsRead()));
    }
    Object operationKey =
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
        hasSideEffects
            ? logSideEffect(operationKey, inputs)
            : terms.intern(new SymbolicExpressionPool.Operation(operationKey, inputs));
    for (int operand = 0; operand < instruction.getOpCount(); operand++) {
      int access = info.getOpAccess(operand);
      int kind = instruction.getOpKind(operand);
      int output = terms.internOperation("output", result, terms.internConstant(operand));
      if (kind == OpKind.REGISTER && mayPreserveDestination(instruction, access)) {
        state.set(X86RegisterBitmasks.bitIndexOf(instruction.getOpRegister(operand)), output);
      } else if ((access == OpAccess.WRITE || access == OpAccess.READ_WRITE)
          && (kind == OpKind.REGISTER || (kind == OpKind.MEMORY && !hasSideEffects))) {
        writeOperand(instruction, operand, output);
      }
    }
    implicitOperands.stream()
        .filter(register -> register < 0)
        .forEach(register ->
            state.write(
                -register,
                terms.internOperation("output", result, terms.internConstant(register))));
    if (instruction.getRflagsModified() != 0) {
      // A shift or a repeated string instruction leaves all flags unchanged if its count is 0.
      boolean mayPreserveFlags =
          instruction.isStringInstruction()
              || (SHIFT_MNEMONICS.contains(instruction.getMnemonic())
                  && instruction.getOpKind(instruction.getOpCount() - 1) == OpKind.REGISTER);
      state.setFlags(
          Mnemonic.INVALID,
          0,
          mayPreserveFlags ? 0 : instruction.getRflagsModified(),
          result,
          terms.zero);
    }
  }

  private static boolean mayPreserveDestination(Instruction instruction, int access) {
    return access != OpAccess.READ
        && (access == OpAccess.COND_WRITE
            || access == OpAccess.READ_COND_WRITE
            || instruction.getMnemonic() == Mnemonic.TZCNT
            || instruction.getMnemonic() == Mnemonic.LZCNT);
  }

  /// Returns the registers that an instruction uses implicitly, with written registers negated. For
  /// example, `cdq` reads `eax` and writes `edx`, which gives `Register.EAX` and `-Register.EDX`.
  private static List<Integer> listImplicitRegisters(Instruction instruction) {
    int widthBytes = instruction.getOpCount() == 1 ? operandSizeBytes(instruction, 0) : 0;
    int lowRegister = widthBytes == Long.BYTES ? Register.RAX : Register.EAX;
    int highRegister = widthBytes == Long.BYTES ? Register.RDX : Register.EDX;
    if (instruction.isStringInstruction()) {
      boolean usesAccumulator =
          instruction.getOp0Kind() == OpKind.REGISTER
              || instruction.getOp1Kind() == OpKind.REGISTER;
      return usesAccumulator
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
        boolean isDivision =
            instruction.getMnemonic() == Mnemonic.DIV || instruction.getMnemonic() == Mnemonic.IDIV;
        yield widthBytes == 0
            ? List.of()
            : widthBytes < Integer.BYTES
                ? List.of(Register.RAX, Register.RDX, -Register.RAX, -Register.RDX)
                : isDivision
                    ? List.of(lowRegister, highRegister, -lowRegister, -highRegister)
                    : List.of(lowRegister, -lowRegister, -highRegister);
      }
      default -> List.of();
    };
  }

  private void setFlags(Instruction instruction, int left, int right) {
    if (instruction.getRflagsModified() != 0) {
      state.setFlags(
          instruction.getMnemonic(),
          operandSizeBytes(instruction, 0),
          instruction.getRflagsModified(),
          left,
          right);
    }
  }

  private static int operandSizeBytes(Instruction instruction, int operand) {
    return instruction.getOpCount() > operand && instruction.getOpKind(operand) == OpKind.REGISTER
        ? Register.getSize(instruction.getOpRegister(operand))
        : MemorySize.getSize(instruction.getMemorySize());
  }

  /// Returns the ID of the symbolic expression for the value of a register, memory or immediate
  /// operand.
  ///
  /// @param immediateBytes the width to which an immediate operand is truncated
  int readOperand(Instruction instruction, int operand, int immediateBytes) {
    return switch (instruction.getOpKind(operand)) {
      case OpKind.REGISTER -> state.read(instruction.getOpRegister(operand));
      case OpKind.MEMORY -> loadFromMemory(instruction);
      default ->
          terms.truncate(terms.internConstant(instruction.getImmediate(operand)), immediateBytes);
    };
  }

  private int loadFromMemory(Instruction instruction) {
    int widthBytes = MemorySize.getSize(instruction.getMemorySize());
    int memoryAccess = internMemoryAccess(instruction);
    if (instruction.isIPRelativeMemoryOperand()
        && !instruction.hasSegmentPrefix()
        && function.resolveTarget(instruction.getIP()).isConstant()
        && !X86InstructionClassifier.needsAlignment(instruction)) {
      return terms.truncate(terms.internOperation("constant", memoryAccess), widthBytes);
    }
    if (instruction.getMemoryBase() == Register.RSP
        && instruction.getMemoryIndex() == Register.NONE
        && !instruction.hasSegmentPrefix()) {
      stackReads.add(terms.internOperation("read", memoryTerm, memoryAccess));
      return terms.truncate(stackReads.getLast(), widthBytes);
    }
    // Another thread may write between two reads of the same address, so each read gets a distinct
    // symbolic value.
    sideEffects.add(
        terms.internOperation("read", memoryTerm, memoryAccess, terms.internConstant(readCount++)));
    return terms.truncate(sideEffects.getLast(), widthBytes);
  }

  private void writeOperand(Instruction instruction, int operand, int value) {
    if (instruction.getOpKind(operand) == OpKind.REGISTER) {
      state.write(instruction.getOpRegister(operand), value);
    } else {
      var _ =
          logSideEffect(
              "store",
              List.of(
                  internMemoryAccess(instruction),
                  terms.truncate(value, operandSizeBytes(instruction, operand))));
    }
  }

  /// Returns the ID of a symbolic expression that describes the instruction's memory access: its
  /// address, its size and whether it must be aligned.
  private int internMemoryAccess(Instruction instruction) {
    return terms.internOperation(
        X86InstructionClassifier.needsAlignment(instruction),
        computeLinearAddress(instruction),
        terms.internConstant(MemorySize.getSize(instruction.getMemorySize())));
  }

  private int computeLinearAddress(Instruction instruction) {
    return instruction.hasSegmentPrefix()
        ? terms.internOperation(
            "segment",
            terms.internConstant(instruction.getSegmentPrefix()),
            computeEffectiveAddress(instruction))
        : computeEffectiveAddress(instruction);
  }

  private int computeEffectiveAddress(Instruction instruction) {
    int base = instruction.getMemoryBase();
    int index = instruction.getMemoryIndex();
    if (base == Register.RIP) {
      return terms.intern(
          new SymbolicExpressionPool.Symbol(function.resolveTarget(instruction.getIP())));
    }
    X86EquivalenceNotProvenException.require(
        instruction.getMemoryDisplSize() != Integer.BYTES
            && (base == Register.NONE || Register.isGPR64(base))
            && (index == Register.NONE || Register.isGPR64(index)),
        "a short address");
    int sum =
        terms.addScaled(
            Long.BYTES,
            terms.internConstant(instruction.getMemoryDisplacement64()),
            base == Register.NONE ? terms.zero : state.read(base),
            1);
    return index == Register.NONE
        ? sum
        : terms.addScaled(Long.BYTES, sum, state.read(index), instruction.getMemoryIndexScale());
  }
}
