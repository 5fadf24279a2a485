package org.asaman.proof.function;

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

/// Runs one side from an address up to its next branch or its end. Calls are events on the way.
final class X86BasicBlockInterpreter {
  /// Where it goes on, and with which registers.
  record Next(long address, X86SymbolicRegisterState state) {}

  final List<Next> next = new ArrayList<>();

  /// The tables whose entries are among those places.
  final List<Long> followed = new ArrayList<>();

  final X86InstructionInterpreter effects;
  int length;

  private final X86Function function;
  private final X86CallingConventions conventions;
  private final SymbolicExpressionInterner terms;
  private final X86SymbolicRegisterState state;

  private String rules = "";

  X86BasicBlockInterpreter(
      X86Function function,
      X86CallingConventions conventions,
      SymbolicExpressionInterner terms,
      InstructionInfoFactory facts,
      X86SymbolicRegisterState state) {
    this.function = function;
    this.conventions = conventions;
    this.terms = terms;
    this.state = state;

    this.effects = new X86InstructionInterpreter(function, terms, facts, state);
  }

  /// @param reached gets the address of each instruction that runs
  void run(long start, Set<Long> reached) {
    for (long at = start; at != 0; length++) {
      Instruction instruction = function.instructions().get(Math.abs(at));
      if (instruction == null || length > function.instructions().size()) {
        throw new X86FunctionProofFailedException(
            "it runs out of its instructions, or in a circle");
      }
      reached.add(instruction.getIP());
      at = at < 0 ? leave(instruction) : step(instruction);
    }
  }

  /// Returns the address of the next instruction, or 0.
  private long step(Instruction instruction) {
    if (instruction.getMnemonic() == Mnemonic.NOP) {
      return instruction.getNextIP();
    }
    String now = function.unwinding(instruction.getIP(), false).rules();
    if (!now.equals(rules)) {
      effects.events.add(terms.result(now));
      rules = now;
    }
    switch (instruction.getCode()) {
      case Code.JMP_REL8_64, Code.JMP_REL32_64 -> {
        return isInside(instruction) ? instruction.getNearBranchTarget() : leave(instruction);
      }
      case Code.CALL_REL32_64, Code.CALL_RM64 -> {
        return call(instruction);
      }
      case Code.JMP_RM64 -> jump(instruction);
      case Code.RETNQ -> end("return", terms.zero, conventions.results());
      case Code.UD2, Code.INT3 -> {
        var _ = effects.happen("trap", List.of(terms.constant(instruction.getCode())));
        // A handler of the signal can go on after `int3`.
        if (instruction.getCode() == Code.INT3) {
          return instruction.getNextIP();
        }
      }
      case Code.ENDBR64 -> {
        effects.events.add(terms.result("endbr64"));
        return instruction.getNextIP();
      }
      default -> {
        if (!instruction.isJccShortOrNear()) {
          effects.run(instruction);
          return instruction.getNextIP();
        }
        branch(instruction);
      }
    }
    return 0;
  }

  private boolean isInside(Instruction branch) {
    return function.instructions().containsKey(branch.getNearBranchTarget());
  }

  /// The negated address of a branch stands for its jump to another function.
  private void branch(Instruction instruction) {
    X86FunctionProofFailedException.require(
        instruction.getOp0Kind() == OpKind.NEAR_BRANCH64, "a short branch");
    X86SymbolicRegisterState.Condition condition = state.condition(instruction);
    var _ = effects.happen("branch", List.of(condition.term()));
    List<Long> ways =
        List.of(
            isInside(instruction) ? instruction.getNearBranchTarget() : -instruction.getIP(),
            instruction.getNextIP());
    (condition.negated() ? ways.reversed() : ways)
        .forEach(address -> next.add(new Next(address, state)));
  }

  private long leave(Instruction jump) {
    X86Function.Target target = function.target(jump.getIP());
    tailCall(
        terms.of(new SymbolicExpressionInterner.Symbol(target)),
        conventions.callee(target.address()));
    return 0;
  }

  /// What the callee does not write, it hands on to this function's callers.
  private void tailCall(int target, X86CallingConventions.Callee callee) {
    effects.events.add(count(callee));
    end(
        "jump",
        target,
        callee.reads() | (conventions.results() & (~callee.writes() | callee.keeps())));
  }

  private void jump(Instruction instruction) {
    int target = effects.read(instruction, 0, Long.BYTES);
    Optional<Long> table = table(target);
    if (table.isPresent()) {
      var _ = effects.happen("switch", List.of(target));
    } else {
      tailCall(target, X86CallingConventions.Callee.UNKNOWN);
    }
    // A jump that is not known to be a switch may still be one.
    function
        .tables()
        .forEach((address, entries) -> {
          if (table.orElse(address).equals(address)) {
            X86FunctionProofFailedException.require(
                function.instructions().keySet().containsAll(entries), "a table leads out of it");
            entries.forEach(entry -> next.add(new Next(entry, state)));
            followed.add(address);
          }
        });
  }

  /// A switch adds an entry of its table to the table's address.
  private Optional<Long> table(int target) {
    if (terms.get(target) instanceof SymbolicExpressionInterner.Sum sum
        && sum.summands().size() == 2) {
      for (SymbolicExpressionInterner.Summand summand : sum.summands()) {
        if (terms.get(summand.term())
                instanceof SymbolicExpressionInterner.Symbol(X86Function.Target table)
            && function.tables().containsKey(table.address())) {
          return Optional.of(table.address());
        }
      }
    }
    return Optional.empty();
  }

  private void end(String name, int target, long registers) {
    var _ = effects.happen(name, inputs(target, registers | X86RegisterBitmasks.PRESERVED));
  }

  private long call(Instruction instruction) {
    boolean direct = instruction.getCode() == Code.CALL_REL32_64;
    X86CallingConventions.Callee callee =
        direct
            ? conventions.callee(function.target(instruction.getIP()).address())
            : X86CallingConventions.Callee.UNKNOWN;
    int target =
        direct
            ? terms.of(new SymbolicExpressionInterner.Symbol(function.target(instruction.getIP())))
            : effects.read(instruction, 0, Long.BYTES);
    X86Function.Unwinding unwinding = function.unwinding(instruction.getNextIP() - 1, true);
    effects.events.addAll(List.of(count(callee), terms.result(unwinding.rules())));
    int call =
        effects.happen(
            "call",
            inputs(target, callee.reads() | unwinding.needed() | 1 << X86RegisterBitmasks.RSP));
    for (int register = 0; register <= X86RegisterBitmasks.ALL; register++) {
      if (X86RegisterBitmasks.has(callee.writes(), register)) {
        boolean mayKeep = X86RegisterBitmasks.has(callee.keeps(), register);
        state.set(
            register,
            terms.result(
                "after",
                call,
                terms.constant(register),
                mayKeep ? state.get(register) : terms.zero));
      }
    }
    if (unwinding.handler() != 0) {
      X86SymbolicRegisterState thrown = state.copy();
      // The unwinder sets rax and rdx, and takes pushed arguments off the stack.
      List.of(0, 2, X86RegisterBitmasks.RSP)
          .forEach(register ->
              thrown.set(register, terms.result("thrown", call, terms.constant(register))));
      next.add(new Next(unwinding.handler(), thrown));
    }
    boolean goesOn =
        callee.returns() && function.instructions().containsKey(instruction.getNextIP());
    return goesOn ? instruction.getNextIP() : 0;
  }

  private int count(X86CallingConventions.Callee callee) {
    return callee.takesCount() ? state.read(Register.AL) : terms.zero;
  }

  private List<Integer> inputs(int target, long registers) {
    List<Integer> inputs = new ArrayList<>(List.of(target));
    IntStream.rangeClosed(0, X86RegisterBitmasks.ALL)
        .filter(register -> X86RegisterBitmasks.has(registers, register))
        .map(state::get)
        .forEach(inputs::add);
    return inputs;
  }
}
