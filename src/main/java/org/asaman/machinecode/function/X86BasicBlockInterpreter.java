package org.asaman.machinecode.function;

import com.github.icedland.iced.x86.Code;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import com.github.icedland.iced.x86.Register;
import com.github.icedland.iced.x86.info.InstructionInfoFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Symbolically executes an x86-64 function from a start address up to the next conditional branch,
/// indirect jump or exit. Calls are logged as side effects and are not followed.
final class X86BasicBlockInterpreter {
  /// An address at which execution can continue after the basic block, with the register state at
  /// that point.
  record Successor(long address, X86SymbolicRegisterState state) {}

  final List<Successor> successors = new ArrayList<>();

  /// The addresses of the jump tables that this basic block may jump through.
  final List<Long> followedJumpTables = new ArrayList<>();

  final X86InstructionInterpreter instructionInterpreter;
  int instructionCount;

  private final X86Function function;
  private final X86CallingConventions conventions;
  private final SymbolicExpressionPool terms;
  private final X86SymbolicRegisterState state;

  private String lastUnwindRules = "";

  X86BasicBlockInterpreter(
      X86Function function,
      X86CallingConventions conventions,
      SymbolicExpressionPool terms,
      InstructionInfoFactory infoFactory,
      X86SymbolicRegisterState state) {
    this.function = function;
    this.conventions = conventions;
    this.terms = terms;
    this.state = state;

    this.instructionInterpreter =
        new X86InstructionInterpreter(function, terms, infoFactory, state);
  }

  /// Symbolically executes the basic block at `startAddress`, and adds the address of each executed
  /// instruction to `reachedAddresses`.
  void run(long startAddress, Set<Long> reachedAddresses) {
    for (long address = startAddress; address != 0; instructionCount++) {
      Instruction instruction = function.instructions().get(Math.abs(address));
      if (instruction == null || instructionCount > function.instructions().size()) {
        throw new X86EquivalenceNotProvenException(
            "it runs out of its instructions, or in a circle");
      }
      reachedAddresses.add(instruction.getIP());
      address = address < 0 ? executeDirectTailCall(instruction) : executeInstruction(instruction);
    }
  }

  /// Symbolically executes one instruction. Returns the address of the next instruction, or 0 if
  /// the basic block ends.
  private long executeInstruction(Instruction instruction) {
    if (instruction.getMnemonic() == Mnemonic.NOP) {
      return instruction.getNextIP();
    }
    String unwindRules = function.unwindInfoAt(instruction.getIP(), false).rules();
    if (!unwindRules.equals(lastUnwindRules)) {
      instructionInterpreter.sideEffects.add(terms.internOperation(unwindRules));
      lastUnwindRules = unwindRules;
    }
    switch (instruction.getCode()) {
      case Code.JMP_REL8_64, Code.JMP_REL32_64 -> {
        return targetsSameFunction(instruction)
            ? instruction.getNearBranchTarget()
            : executeDirectTailCall(instruction);
      }
      case Code.CALL_REL32_64, Code.CALL_RM64 -> {
        return executeCall(instruction);
      }
      case Code.JMP_RM64 -> executeIndirectJump(instruction);
      case Code.RETNQ -> logFunctionExit("return", terms.zero, conventions.returnRegisterMask());
      case Code.UD2, Code.INT3 -> {
        var _ =
            instructionInterpreter.logSideEffect(
                "trap", List.of(terms.internConstant(instruction.getCode())));
        // Execution can continue after `int3` if a signal handler returns.
        if (instruction.getCode() == Code.INT3) {
          return instruction.getNextIP();
        }
      }
      case Code.ENDBR64 -> {
        instructionInterpreter.sideEffects.add(terms.internOperation("endbr64"));
        return instruction.getNextIP();
      }
      default -> {
        if (!instruction.isJccShortOrNear()) {
          instructionInterpreter.execute(instruction);
          return instruction.getNextIP();
        }
        executeConditionalBranch(instruction);
      }
    }
    return 0;
  }

  private boolean targetsSameFunction(Instruction branch) {
    return function.instructions().containsKey(branch.getNearBranchTarget());
  }

  /// Symbolically executes a conditional jump: logs its condition, and adds the taken and the
  /// not-taken path to [#successors].
  private void executeConditionalBranch(Instruction instruction) {
    X86EquivalenceNotProvenException.require(
        instruction.getOp0Kind() == OpKind.NEAR_BRANCH64, "a short branch");
    X86SymbolicRegisterState.Condition condition = state.evaluateCondition(instruction);
    var _ = instructionInterpreter.logSideEffect("branch", List.of(condition.term()));
    // A jump into another function is encoded as the negated address of the jump instruction.
    List<Long> successorAddresses =
        List.of(
            targetsSameFunction(instruction)
                ? instruction.getNearBranchTarget()
                : -instruction.getIP(),
            instruction.getNextIP());
    (condition.isNegated() ? successorAddresses.reversed() : successorAddresses)
        .forEach(address -> successors.add(new Successor(address, state)));
  }

  private long executeDirectTailCall(Instruction jump) {
    X86Function.ExternalTarget target = function.resolveTarget(jump.getIP());
    logTailCall(
        terms.intern(new SymbolicExpressionPool.Symbol(target)),
        conventions.calleeEffectsAt(target.address()));
    return 0;
  }

  /// Logs that the function ends by jumping to another function (a tail call), together with the
  /// register values that it passes on.
  ///
  /// @param target the ID of the symbolic expression for the jump's destination
  private void logTailCall(int target, X86CallingConventions.CalleeEffects callee) {
    // Besides the arguments, log the return value registers that the callee may leave unchanged,
    // because their values reach the original caller.
    instructionInterpreter.sideEffects.add(readVectorArgumentCount(callee));
    logFunctionExit(
        "jump",
        target,
        callee.readMask()
            | (conventions.returnRegisterMask()
                & (~callee.writeMask() | callee.maybePreservedMask())));
  }

  private void executeIndirectJump(Instruction instruction) {
    int target = instructionInterpreter.readOperand(instruction, 0, Long.BYTES);
    Optional<Long> tableAddress = findJumpTable(target);
    if (tableAddress.isPresent()) {
      var _ = instructionInterpreter.logSideEffect("switch", List.of(target));
    } else {
      logTailCall(target, X86CallingConventions.CalleeEffects.UNKNOWN);
    }
    // An unrecognized indirect jump may still implement a `switch`, so in that case follow every
    // jump table.
    function
        .jumpTables()
        .forEach((address, entries) -> {
          if (tableAddress.orElse(address).equals(address)) {
            X86EquivalenceNotProvenException.require(
                function.instructions().keySet().containsAll(entries), "a table leads out of it");
            entries.forEach(entry -> successors.add(new Successor(entry, state)));
            followedJumpTables.add(address);
          }
        });
  }

  /// Returns the address of the jump table that an indirect jump uses, if any.
  ///
  /// @param target the ID of the symbolic expression for the jump's destination
  private Optional<Long> findJumpTable(int target) {
    // For a `switch`, compilers compute the destination as `table address + table entry`.
    if (terms.getTerm(target) instanceof SymbolicExpressionPool.Sum sum
        && sum.summands().size() == 2) {
      for (SymbolicExpressionPool.Summand summand : sum.summands()) {
        if (terms.getTerm(summand.term())
                instanceof SymbolicExpressionPool.Symbol(X86Function.ExternalTarget table)
            && function.jumpTables().containsKey(table.address())) {
          return Optional.of(table.address());
        }
      }
    }
    return Optional.empty();
  }

  private void logFunctionExit(String exitKind, int target, long registerMask) {
    // Callee-saved registers are always compared, so `registerMask` need not include them.
    var _ =
        instructionInterpreter.logSideEffect(
            exitKind, collectOperandIds(target, registerMask | X86RegisterBitmasks.CALLEE_SAVED));
  }

  private long executeCall(Instruction instruction) {
    boolean isDirect = instruction.getCode() == Code.CALL_REL32_64;
    X86CallingConventions.CalleeEffects callee =
        isDirect
            ? conventions.calleeEffectsAt(function.resolveTarget(instruction.getIP()).address())
            : X86CallingConventions.CalleeEffects.UNKNOWN;
    int target =
        isDirect
            ? terms.intern(
                new SymbolicExpressionPool.Symbol(function.resolveTarget(instruction.getIP())))
            : instructionInterpreter.readOperand(instruction, 0, Long.BYTES);
    // For a call, the unwinder looks up the return address minus 1.
    X86Function.UnwindInfo unwindInfo = function.unwindInfoAt(instruction.getNextIP() - 1, true);
    instructionInterpreter.sideEffects.addAll(
        List.of(readVectorArgumentCount(callee), terms.internOperation(unwindInfo.rules())));
    int callOutcome =
        instructionInterpreter.logSideEffect(
            "call",
            collectOperandIds(
                target,
                callee.readMask()
                    | unwindInfo.requiredRegisterMask()
                    | 1 << X86RegisterBitmasks.RSP));
    for (int register = 0; register <= X86RegisterBitmasks.FLAGS_INDEX; register++) {
      if (X86RegisterBitmasks.contains(callee.writeMask(), register)) {
        boolean mayPreserve = X86RegisterBitmasks.contains(callee.maybePreservedMask(), register);
        state.set(
            register,
            terms.internOperation(
                "after",
                callOutcome,
                terms.internConstant(register),
                mayPreserve ? state.get(register) : terms.zero));
      }
    }
    if (unwindInfo.handlerAddress() != 0) {
      X86SymbolicRegisterState handlerState = state.copy();
      // Before entering an exception handler, the unwinder sets rax (0) and rdx (2), and adjusts
      // rsp to drop pushed arguments.
      List.of(0, 2, X86RegisterBitmasks.RSP)
          .forEach(register ->
              handlerState.set(
                  register,
                  terms.internOperation("thrown", callOutcome, terms.internConstant(register))));
      successors.add(new Successor(unwindInfo.handlerAddress(), handlerState));
    }
    boolean continuesAfterCall =
        callee.mayReturn() && function.instructions().containsKey(instruction.getNextIP());
    return continuesAfterCall ? instruction.getNextIP() : 0;
  }

  private int readVectorArgumentCount(X86CallingConventions.CalleeEffects callee) {
    // A variadic function reads the number of its vector arguments from the register `al`.
    return callee.mayBeVariadic() ? state.read(Register.AL) : terms.zero;
  }

  private List<Integer> collectOperandIds(int target, long registerMask) {
    List<Integer> inputs = new ArrayList<>(List.of(target));
    IntStream.rangeClosed(0, X86RegisterBitmasks.FLAGS_INDEX)
        .filter(register -> X86RegisterBitmasks.contains(registerMask, register))
        .map(state::get)
        .forEach(inputs::add);
    return inputs;
  }
}
