package org.asaman.machinecode;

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
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.function.X86RegisterBitmasks;
import org.jspecify.annotations.Nullable;

/// Detects machine code that computes an address inside a function, such as `function + 16`. Two
/// equivalent versions of a function can have different instructions at that offset, so such code
/// could behave differently with each version.
final class FunctionPointerArithmeticDetector {
  private static final int MAX_STEPS = 2_000_000;

  /// The number of bytes to search at the start of an array when deciding whether it is an array of
  /// function pointers. If it is, any index is assumed to yield a function pointer.
  private static final int ARRAY_SCAN_BYTES = 64;

  private static final Set<Integer> ADDITIVE_MNEMONICS =
      Set.of(Mnemonic.ADD, Mnemonic.SUB, Mnemonic.LEA, Mnemonic.INC, Mnemonic.DEC);
  private static final Set<Integer> OTHER_ARITHMETIC_MNEMONICS =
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

  /// A location that holds a value: the register itself if `offset` is null, and otherwise the
  /// memory at `register + offset`.
  private record ValueLocation(int register, @Nullable Long offset) {}

  /// States that `location` holds a function pointer just before the instruction at
  /// `instructionAddress` runs.
  private record TrackedPointer(long instructionAddress, ValueLocation location) {}

  private final PublishedToRebuiltAddressMap addressMap;
  private final InstructionInfoFactory infoFactory = new InstructionInfoFactory();
  private final Deque<TrackedPointer> pointersToTrace = new ArrayDeque<>();

  /// Maps the address of each global variable or function to the instructions that refer to it.
  private final Map<Long, List<Instruction>> referrersByAddress = new HashMap<>();

  private FunctionPointerArithmeticDetector(PublishedToRebuiltAddressMap addressMap) {
    this.addressMap = addressMap;
  }

  static boolean hasPointerArithmetic(PublishedToRebuiltAddressMap addressMap) {
    FunctionPointerArithmeticDetector detector = new FunctionPointerArithmeticDetector(addressMap);
    return addressMap.functions.stream()
            .map(RebuiltX86FunctionLayout::block)
            .anyMatch(detector::scanForPointerArithmetic)
        || detector.tracePointersForArithmetic();
  }

  /// Scans one function, and adds the function pointers that it loads to [#pointersToTrace].
  ///
  /// @return true if the function jumps to a computed address, reads code as data or manipulates a
  ///   return address
  private boolean scanForPointerArithmetic(Block function) {
    List<Instruction> instructions = addressMap.decodeRebuilt(function);
    for (Instruction instruction : instructions) {
      long operandAddress =
          instruction.isIPRelativeMemoryOperand() ? instruction.ipRelativeMemoryAddress() : 0;
      long referencedAddress =
          instruction.getOp0Kind() == OpKind.NEAR_BRANCH64
              ? instruction.getNearBranchTarget()
              : operandAddress;
      if (operandAddress != 0
          || addressMap.rebuiltBlocks.functions.containsKey(referencedAddress)) {
        referrersByAddress
            .computeIfAbsent(referencedAddress, _ -> new ArrayList<>())
            .add(instruction);
      }
      if (instruction.getMnemonic() == Mnemonic.LEA) {
        if (isCode(operandAddress)) {
          track(instruction.getNextIP(), operandLocation(instruction, 0));
        }
        for (long offset = 0;
            operandAddress != 0 && offset < ARRAY_SCAN_BYTES;
            offset += Long.BYTES) {
          if (pointsToCode(operandAddress + offset)) {
            track(instruction.getNextIP(), new ValueLocation(instruction.getOp0Register(), offset));
          }
        }
      } else if (isCode(operandAddress) || manipulatesReturnAddress(instruction, function)) {
        return true;
      } else if (pointsToCode(operandAddress)) {
        track(instruction.getIP(), new ValueLocation(Register.RIP, operandAddress));
      }
    }
    return branchesToComputedAddress(instructions, !addressMap.jumpTablesOf(function).isEmpty());
  }

  /// Returns true if the instruction uses the call stack in a nonstandard way: either a `call` into
  /// the middle of its own function (as in a retpoline), or a `ret` that pops extra bytes.
  private static boolean manipulatesReturnAddress(Instruction instruction, Block function) {
    return instruction.isCallNear()
        ? instruction.getNearBranchTarget() > function.start()
            && instruction.getNearBranchTarget() < function.end()
        : instruction.getMnemonic() == Mnemonic.RET && instruction.getOpCount() > 0;
  }

  private boolean branchesToComputedAddress(List<Instruction> instructions, boolean hasJumpTable) {
    Set<Integer> registersHoldingSums = new HashSet<>();
    for (Instruction instruction : instructions) {
      if (registersHoldingSums.contains(instruction.getOp0Register())
          && (instruction.isCallNearIndirect()
              || (instruction.isJmpNearIndirect() && !hasJumpTable))) {
        return true;
      }
      boolean isAddress =
          instruction.getMnemonic() == Mnemonic.LEA && instruction.isIPRelativeMemoryOperand();
      boolean isSum =
          isMove(instruction)
              ? registersHoldingSums.contains(instruction.getOp1Register())
              : ADDITIVE_MNEMONICS.contains(instruction.getMnemonic()) && !isAddress;
      registersHoldingSums.removeIf(register ->
          RebuiltX86FunctionLayout.ControlFlow.of(instruction)
                  != RebuiltX86FunctionLayout.ControlFlow.RUNS_ON
              || overwritesRegister(instruction, register));
      if (isSum && Register.isGPR64(instruction.getOp0Register())) {
        registersHoldingSums.add(instruction.getOp0Register());
      }
    }
    return false;
  }

  private void track(long instructionAddress, ValueLocation location) {
    pointersToTrace.add(new TrackedPointer(instructionAddress, location));
  }

  private boolean isCode(long address) {
    Block block = addressMap.rebuiltBlocks.blockAt(address);
    return block != null && block.isCode();
  }

  private boolean pointsToCode(long address) {
    ElfRelocationTable.Relocation relocation =
        addressMap.rebuiltLibrary.relocations().entriesByAddress.get(address);
    return relocation != null
        && !relocation.symbol().isThreadLocal()
        && isCode(relocation.symbol().value() + relocation.addend());
  }

  /// Traces each function pointer through the code, and returns true if any pointer may be used in
  /// arithmetic or to read code as data.
  private boolean tracePointersForArithmetic() {
    Set<TrackedPointer> visitedPointers = new HashSet<>();
    while (!pointersToTrace.isEmpty()) {
      TrackedPointer pointer = pointersToTrace.pop();
      Block block = addressMap.rebuiltBlocks.blockAt(pointer.instructionAddress);
      if (block == null
          || !block.isCode()
          || pointer.instructionAddress == block.end()
          || !visitedPointers.add(pointer)) {
        continue;
      }
      Instruction instruction =
          RebuiltX86FunctionLayout.createDecoder(
                  addressMap.rebuiltImage,
                  pointer.instructionAddress,
                  block.end() - pointer.instructionAddress)
              .decode();
      // To be safe, a search that exceeds MAX_STEPS counts as having found arithmetic.
      if (visitedPointers.size() > MAX_STEPS
          || computesWithPointer(instruction, pointer.location)) {
        return true;
      }
      propagatePointer(instruction, pointer.location);
      if (instruction.getMnemonic() == Mnemonic.RET
          && pointer.location.equals(new ValueLocation(Register.RAX, null))) {
        propagateToCallers(block, new HashSet<>());
      }
    }
    return false;
  }

  private void propagateToCallers(Block function, Set<Block> visitedFunctions) {
    if (!visitedFunctions.add(function)) {
      return;
    }
    for (Instruction referrer : referrersByAddress.getOrDefault(function.start(), List.of())) {
      if (referrer.isCallNear()) {
        track(referrer.getNextIP(), new ValueLocation(Register.RAX, null));
      } else if (referrer.getOp0Kind() == OpKind.NEAR_BRANCH64) {
        propagateToCallers(
            Objects.requireNonNull(addressMap.rebuiltBlocks.blockAt(referrer.getIP())),
            visitedFunctions);
      }
    }
  }

  private boolean computesWithPointer(Instruction instruction, ValueLocation location) {
    boolean isAddress =
        location.offset == null
            && instruction.getMnemonic() != Mnemonic.NOP
            && (instruction.getMemoryBase() == location.register
                || instruction.getMemoryIndex() == location.register);
    boolean isArithmetic =
        instruction.getMnemonic() != Mnemonic.LEA
            && (ADDITIVE_MNEMONICS.contains(instruction.getMnemonic())
                || OTHER_ARITHMETIC_MNEMONICS.contains(instruction.getMnemonic()));
    boolean isFirstOperand = location.equals(operandLocation(instruction, 0));
    // The pointer does not count as an input if both operands are the same register, as in `xor
    // rax, rax`, which only clears it.
    boolean isInput =
        location.equals(operandLocation(instruction, 1))
            ? !isFirstOperand
            : isFirstOperand && !overwritesRegister(instruction, location.register);
    return isAddress || (isArithmetic && isInput);
  }

  private void propagatePointer(Instruction instruction, ValueLocation location) {
    if (isMove(instruction) && location.equals(operandLocation(instruction, 1))) {
      ValueLocation destination = operandLocation(instruction, 0);
      track(instruction.getNextIP(), destination);
      if (destination.register == Register.RIP) {
        referrersByAddress
            .getOrDefault(destination.offset, List.of())
            .forEach(referrer -> track(referrer.getIP(), destination));
      }
    }
    RebuiltX86FunctionLayout.ControlFlow controlFlow =
        RebuiltX86FunctionLayout.ControlFlow.of(instruction);
    boolean isCalleeSaved =
        X86RegisterBitmasks.contains(
            X86RegisterBitmasks.CALLEE_SAVED, X86RegisterBitmasks.bitIndexOf(location.register));
    if (location.register == Register.RIP
        || overwritesRegister(instruction, location.register)
        || (location.equals(operandLocation(instruction, 0))
            && Set.of(OpAccess.WRITE, OpAccess.READ_WRITE)
                .contains(infoFactory.getInfo(instruction).getOp0Access()))) {
      return;
    }
    if (instruction.getOp0Kind() == OpKind.NEAR_BRANCH64
        && (controlFlow != RebuiltX86FunctionLayout.ControlFlow.CALLS || !isCalleeSaved)) {
      track(instruction.getNearBranchTarget(), location);
    }
    if (controlFlow == RebuiltX86FunctionLayout.ControlFlow.RUNS_ON
        || (controlFlow == RebuiltX86FunctionLayout.ControlFlow.CALLS && isCalleeSaved)) {
      track(instruction.getNextIP(), location);
    }
  }

  private static boolean isMove(Instruction instruction) {
    return instruction.getMnemonic() == Mnemonic.MOV
        || (instruction.getConditionCode() != ConditionCode.NONE && instruction.getOpCount() == 2);
  }

  private boolean overwritesRegister(Instruction instruction, int register) {
    for (UsedRegister usedRegister : infoFactory.getInfo(instruction).getUsedRegisters()) {
      if (usedRegister.getAccess() == OpAccess.WRITE
          && Register.getFullRegister(usedRegister.getRegister()) == register) {
        return true;
      }
    }
    return false;
  }

  private static ValueLocation operandLocation(Instruction instruction, int operand) {
    return instruction.getOpKind(operand) == OpKind.MEMORY
        ? new ValueLocation(instruction.getMemoryBase(), instruction.getMemoryDisplacement64())
        : new ValueLocation(Register.getFullRegister(instruction.getOpRegister(operand)), null);
  }
}
