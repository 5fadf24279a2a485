package org.asaman.proof.machine;

import com.github.icedland.iced.x86.ConditionCode;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import com.github.icedland.iced.x86.Register;
import com.github.icedland.iced.x86.info.InstructionInfoFactory;
import com.github.icedland.iced.x86.info.OpAccess;
import com.github.icedland.iced.x86.info.UsedRegister;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.asaman.proof.function.X86RegisterBitmasks;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.jspecify.annotations.Nullable;

/// Finds rebuilt code that computes with the address of a function, such as its start plus its
/// size. In a function with other instructions, the result would lead to bytes that no proof has
/// read.
final class FunctionPointerArithmeticDetector {
  private static final int MOST_STEPS = 2_000_000;

  /// The bytes of an array that are searched for addresses. Any index is taken to give one.
  private static final int FIRST_ENTRY = 64;

  private static final Set<Integer> SUMS =
      Set.of(Mnemonic.ADD, Mnemonic.SUB, Mnemonic.LEA, Mnemonic.INC, Mnemonic.DEC);
  private static final Set<Integer> ARITHMETIC =
      Set.of(
          Mnemonic.NEG,
          Mnemonic.NOT,
          Mnemonic.ADC,
          Mnemonic.SBB,
          Mnemonic.XOR,
          Mnemonic.AND,
          Mnemonic.IMUL,
          Mnemonic.SHL,
          Mnemonic.SHR,
          Mnemonic.SAR,
          Mnemonic.XADD);

  /// A register, or the memory at an offset from one.
  private record Place(int register, @Nullable Long offset) {}

  /// Before the instruction at `at`, the place holds the address of a function.
  private record Held(long at, Place place) {}

  private final PublishedToRebuiltAddressMap pair;
  private final InstructionInfoFactory facts = new InstructionInfoFactory();
  private final Deque<Held> open = new ArrayDeque<>();

  /// The instructions that name each variable, and the calls and jumps to each function.
  private final Map<Long, List<Instruction>> users = new HashMap<>();

  private FunctionPointerArithmeticDetector(PublishedToRebuiltAddressMap pair) {
    this.pair = pair;
  }

  static boolean isIn(PublishedToRebuiltAddressMap pair) {
    FunctionPointerArithmeticDetector search = new FunctionPointerArithmeticDetector(pair);
    return pair.functions.stream().map(RebuiltX86FunctionLayout::block).anyMatch(search::scan)
        || search.follow();
  }

  /// Notes where a function takes an address, and returns whether it plainly computes with one.
  private boolean scan(Block function) {
    List<Instruction> all =
        RebuiltX86FunctionLayout.instructions(
            pair.rebuilt.image(), function.start(), function.size());
    for (Instruction one : all) {
      long named = one.isIPRelativeMemoryOperand() ? one.ipRelativeMemoryAddress() : 0;
      long used = one.getOp0Kind() == OpKind.NEAR_BRANCH64 ? one.getNearBranchTarget() : named;
      if (named != 0 || pair.structure.functions.containsKey(used)) {
        users.computeIfAbsent(used, _ -> new ArrayList<>()).add(one);
      }
      if (one.getMnemonic() == Mnemonic.LEA) {
        if (isCode(named)) {
          open.add(new Held(one.getNextIP(), place(one, 0)));
        }
        for (long offset = 0; named != 0 && offset < FIRST_ENTRY; offset += Long.BYTES) {
          if (pointsToCode(named + offset)) {
            open.add(new Held(one.getNextIP(), new Place(one.getOp0Register(), offset)));
          }
        }
      } else if (isCode(named) || usesReturnAddress(one, function)) {
        return true;
      } else if (pointsToCode(named)) {
        open.add(new Held(one.getIP(), new Place(Register.RIP, named)));
      }
    }
    return leadsToSum(all, !pair.tables(function).isEmpty());
  }

  /// A call into the function's own middle, as in a retpoline, or a return that moves the stack.
  private static boolean usesReturnAddress(Instruction one, Block function) {
    return one.isCallNear()
        ? one.getNearBranchTarget() > function.start() && one.getNearBranchTarget() < function.end()
        : one.getMnemonic() == Mnemonic.RET && one.getOpCount() > 0;
  }

  private boolean leadsToSum(List<Instruction> function, boolean hasTable) {
    Set<Integer> sums = new HashSet<>();
    for (Instruction one : function) {
      if (sums.contains(one.getOp0Register())
          && (one.isCallNearIndirect() || (one.isJmpNearIndirect() && !hasTable))) {
        return true;
      }
      boolean isAddress = one.getMnemonic() == Mnemonic.LEA && one.isIPRelativeMemoryOperand();
      boolean isSum =
          copies(one)
              ? sums.contains(one.getOp1Register())
              : SUMS.contains(one.getMnemonic()) && !isAddress;
      sums.removeIf(register ->
          RebuiltX86FunctionLayout.End.of(one) != RebuiltX86FunctionLayout.End.RUNS_ON
              || replaces(one, register));
      if (isSum && Register.isGPR64(one.getOp0Register())) {
        sums.add(one.getOp0Register());
      }
    }
    return false;
  }

  private boolean isCode(long address) {
    Block block = pair.structure.blockAt(address);
    return block != null && block.code();
  }

  private boolean pointsToCode(long address) {
    ElfRelocationTable.Relocation entry = pair.rebuilt.relocations().all.get(address);
    return entry != null
        && !entry.symbol().threadLocal()
        && isCode(entry.symbol().value() + entry.addend());
  }

  /// Follows each address through copies, jumps, calls and returns. Returns whether an instruction
  /// computes with one, or reads the bytes there.
  private boolean follow() {
    Set<Held> seen = new HashSet<>();
    while (!open.isEmpty()) {
      Held held = open.pop();
      Block block = pair.structure.blockAt(held.at);
      if (block == null || !block.code() || held.at == block.end() || !seen.add(held)) {
        continue;
      }
      Instruction one =
          RebuiltX86FunctionLayout.decoder(pair.rebuilt.image(), held.at, block.end() - held.at)
              .decode();
      if (seen.size() > MOST_STEPS || computes(one, held.place)) {
        return true;
      }
      step(one, held.place);
      if (one.getMnemonic() == Mnemonic.RET && held.place.equals(new Place(Register.RAX, null))) {
        returnFrom(block, new HashSet<>());
      }
    }
    return false;
  }

  private void returnFrom(Block function, Set<Block> left) {
    if (!left.add(function)) {
      return;
    }
    for (Instruction user : users.getOrDefault(function.start(), List.of())) {
      if (user.isCallNear()) {
        open.add(new Held(user.getNextIP(), new Place(Register.RAX, null)));
      } else if (user.getOp0Kind() == OpKind.NEAR_BRANCH64) {
        returnFrom(Objects.requireNonNull(pair.structure.blockAt(user.getIP())), left);
      }
    }
  }

  private boolean computes(Instruction one, Place place) {
    boolean isAddress =
        place.offset == null
            && one.getMnemonic() != Mnemonic.NOP
            && (one.getMemoryBase() == place.register || one.getMemoryIndex() == place.register);
    boolean isArithmetic =
        one.getMnemonic() != Mnemonic.LEA
            && (SUMS.contains(one.getMnemonic()) || ARITHMETIC.contains(one.getMnemonic()));
    boolean isFirst = place.equals(place(one, 0));
    // With the same register twice, the instruction only clears it.
    boolean isInput =
        place.equals(place(one, 1)) ? !isFirst : isFirst && !replaces(one, place.register);
    return isAddress || (isArithmetic && isInput);
  }

  private void step(Instruction one, Place place) {
    if (copies(one) && place.equals(place(one, 1))) {
      Place copy = place(one, 0);
      open.add(new Held(one.getNextIP(), copy));
      if (copy.register == Register.RIP) {
        users
            .getOrDefault(copy.offset, List.of())
            .forEach(user -> open.add(new Held(user.getIP(), copy)));
      }
    }
    RebuiltX86FunctionLayout.End end = RebuiltX86FunctionLayout.End.of(one);
    boolean preserved =
        X86RegisterBitmasks.has(
            X86RegisterBitmasks.PRESERVED, X86RegisterBitmasks.number(place.register));
    if (place.register == Register.RIP
        || replaces(one, place.register)
        || (place.equals(place(one, 0))
            && Set.of(OpAccess.WRITE, OpAccess.READ_WRITE)
                .contains(facts.getInfo(one).getOp0Access()))) {
      return;
    }
    if (one.getOp0Kind() == OpKind.NEAR_BRANCH64
        && (end != RebuiltX86FunctionLayout.End.CALLS || !preserved)) {
      open.add(new Held(one.getNearBranchTarget(), place));
    }
    if (end == RebuiltX86FunctionLayout.End.RUNS_ON
        || (end == RebuiltX86FunctionLayout.End.CALLS && preserved)) {
      open.add(new Held(one.getNextIP(), place));
    }
  }

  private static boolean copies(Instruction one) {
    return one.getMnemonic() == Mnemonic.MOV
        || (one.getConditionCode() != ConditionCode.NONE && one.getOpCount() == 2);
  }

  private boolean replaces(Instruction one, int register) {
    for (UsedRegister used : facts.getInfo(one).getUsedRegisters()) {
      if (used.getAccess() == OpAccess.WRITE
          && Register.getFullRegister(used.getRegister()) == register) {
        return true;
      }
    }
    return false;
  }

  private static Place place(Instruction one, int operand) {
    return one.getOpKind(operand) == OpKind.MEMORY
        ? new Place(one.getMemoryBase(), one.getMemoryDisplacement64())
        : new Place(Register.getFullRegister(one.getOpRegister(operand)), null);
  }
}
