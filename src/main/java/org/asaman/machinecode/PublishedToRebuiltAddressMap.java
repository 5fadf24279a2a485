package org.asaman.machinecode;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfRelocationTable.Relocation;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;
import org.jspecify.annotations.Nullable;

/// Tracks which addresses in a published ELF file and in its rebuild refer to the same code or
/// data.
final class PublishedToRebuiltAddressMap {
  final ElfSharedLibrary publishedLibrary;
  final ElfSharedLibrary rebuiltLibrary;
  final ElfMemoryImage publishedImage;
  final ElfMemoryImage rebuiltImage;
  final ElfFunctionsAndDataSections rebuiltBlocks;
  final List<RebuiltX86FunctionLayout> functions;
  private final BitSet addressesInsideNopRuns = new BitSet();

  /// The presumed `publishedAddress - rebuiltAddress` of each function and data section. A later
  /// step confirms each value by comparing the bytes at both addresses.
  final Map<Block, Long> addressShifts = new HashMap<>();

  /// Maps each rewritten function to its size in bytes in the published file. A function is
  /// "rewritten" if its published and rebuilt instructions differ but were proven to behave the
  /// same.
  final Map<Block, Long> rewrittenFunctionSizes = new HashMap<>();

  /// The addresses of the jump table entries that were already verified together with the function
  /// that uses them.
  final Set<Long> verifiedJumpTableEntries = new HashSet<>();

  private final Set<Long> rewrittenEntryPoints = new HashSet<>();

  /// The addresses of the jump tables that are known to implement a `switch` within one function.
  final Set<Long> switchTableAddresses = new HashSet<>();

  /// The addresses that the rebuilt file's instructions read, write or load as pointers. Jumps and
  /// calls to an address do not count.
  final Set<Long> referencedAddresses = new HashSet<>();

  private final Map<Block, SortedMap<Long, List<Long>>> jumpTablesByFunction = new HashMap<>();

  PublishedToRebuiltAddressMap(ElfSharedLibrary publishedLibrary, ElfSharedLibrary rebuiltLibrary) {
    this.publishedLibrary = publishedLibrary;
    this.rebuiltLibrary = rebuiltLibrary;
    publishedImage = publishedLibrary.image();
    rebuiltImage = rebuiltLibrary.image();
    rebuiltBlocks = new ElfFunctionsAndDataSections(rebuiltLibrary);
    functions =
        rebuiltBlocks.functions.values().stream()
            .map(block -> RebuiltX86FunctionLayout.decode(rebuiltImage, rebuiltBlocks, block))
            .toList();
    for (RebuiltX86FunctionLayout function : functions) {
      function
          .nopRuns()
          .forEach(run -> addressesInsideNopRuns.set((int) run.start() + 1, (int) run.end()));
      function.references().stream()
          .filter(reference -> !reference.isBranch())
          .forEach(reference -> referencedAddresses.add(reference.target()));
    }
    for (RebuiltX86FunctionLayout function : functions) {
      for (Reference reference : function.references()) {
        List<Long> jumpTargets =
            reference.isBranch() ? List.of() : readJumpTable(reference.target());
        if (!jumpTargets.isEmpty()) {
          jumpTablesByFunction
              .computeIfAbsent(function.block(), _ -> new TreeMap<>())
              .put(reference.target(), jumpTargets);
        }
      }
    }
    jumpTablesByFunction.forEach(this::addSwitchTables);
  }

  /// Finds which of a function's `jumpTables` implement a `switch` statement, and adds their
  /// addresses to [#switchTableAddresses].
  private void addSwitchTables(Block function, Map<Long, List<Long>> jumpTables) {
    // Look for straight-line code that loads a table's address, adds one of its entries, and jumps
    // to the sum.
    Map<Integer, Long> tableAddressByRegister = new HashMap<>();
    Map<Integer, Integer> baseByEntryRegister = new HashMap<>();
    Map<Integer, Long> tableByTargetRegister = new HashMap<>();
    for (Instruction instruction : decodeRebuilt(function)) {
      int register = instruction.getOp0Register();
      Long tableAddress = tableByTargetRegister.remove(register);
      Integer baseRegister = baseByEntryRegister.remove(register);
      tableAddressByRegister.remove(register);
      if (RebuiltX86FunctionLayout.ControlFlow.of(instruction)
          != RebuiltX86FunctionLayout.ControlFlow.RUNS_ON) {
        tableAddressByRegister.clear();
        tableByTargetRegister.clear();
      }
      if (instruction.isJmpNearIndirect()
          && tableAddress != null
          && jumpTables.containsKey(tableAddress)) {
        if (jumpTables.get(tableAddress).stream()
            .filter(target -> target != function.end())
            .map(rebuiltBlocks::blockAt)
            .allMatch(block -> block != null && (block.equals(function) || block.isCold()))) {
          switchTableAddresses.add(tableAddress);
        }
      } else if (instruction.getMnemonic() == Mnemonic.LEA
          && instruction.isIPRelativeMemoryOperand()) {
        tableAddressByRegister.put(register, instruction.ipRelativeMemoryAddress());
      } else if (instruction.getMnemonic() == Mnemonic.MOVSXD
          && instruction.getMemoryIndexScale() == 4) {
        baseByEntryRegister.put(register, instruction.getMemoryBase());
      } else if (instruction.getMnemonic() == Mnemonic.ADD
          && baseRegister != null
          && baseRegister == instruction.getOp1Register()
          && tableAddressByRegister.containsKey(instruction.getOp1Register())) {
        tableByTargetRegister.put(
            register, tableAddressByRegister.get(instruction.getOp1Register()));
      }
    }
  }

  /// Returns the target addresses of the jump table at `start` in the rebuilt file, or an empty
  /// list if no jump table starts there.
  private List<Long> readJumpTable(long start) {
    List<Long> targets = new ArrayList<>();
    for (long entryAddress = start;
        (entryAddress == start || !referencedAddresses.contains(entryAddress))
            && rebuiltBlocks.holdsRelativeOffset(entryAddress);
        entryAddress += 4) {
      targets.add(start + rebuiltImage.readSigned(entryAddress, 4));
    }
    return targets.stream()
            .allMatch(target -> rebuiltImage.isMapped(target, 1, ElfMemoryImage.EXECUTE))
        ? targets
        : List.of();
  }

  /// Returns the jump tables that a rebuilt function refers to, as a map from table address to
  /// target addresses.
  SortedMap<Long, List<Long>> jumpTablesOf(Block function) {
    return jumpTablesByFunction.getOrDefault(function, Collections.emptySortedMap());
  }

  void addRewrittenFunction(
      Block entryBlock, Map<Block, Long> publishedSizes, Map<Long, List<Long>> jumpTables) {
    rewrittenEntryPoints.add(entryBlock.start());
    rewrittenFunctionSizes.putAll(publishedSizes);
    jumpTables.forEach((start, targets) ->
        LongStream.range(0, targets.size())
            .forEach(i -> verifiedJumpTableEntries.add(start + 4 * i)));
  }

  List<Instruction> decodeRebuilt(Block function) {
    return RebuiltX86FunctionLayout.decodeInstructions(
        rebuiltImage, function.start(), function.size());
  }

  Collection<Relocation> rebuiltRelocationsIn(Block block) {
    return rebuiltLibrary
        .relocations()
        .entriesByAddress
        .subMap(block.start(), block.end())
        .values();
  }

  /// Returns the size in bytes of the function in the published file.
  long publishedSize(Block function) {
    return rewrittenFunctionSizes.getOrDefault(function, function.size());
  }

  /// Finds the same instruction operand in the published file, and returns the address that it
  /// points to there.
  ///
  /// @param shift the published address of the operand's function minus its rebuilt address
  long readPublishedTarget(Reference rebuiltOperand, long shift) {
    return rebuiltOperand.target()
        + shift
        + publishedImage.readSigned(
            rebuiltOperand.operandAddress() + shift, rebuiltOperand.widthBytes())
        - rebuiltImage.readSigned(rebuiltOperand.operandAddress(), rebuiltOperand.widthBytes());
  }

  /// Returns the function or data section that a pointer in the rebuilt file refers to. Returns
  /// null for other targets, such as dynamic linking tables or C runtime startup code.
  ///
  /// @param pointerLocation where the pointer is stored
  /// @param rebuiltAddress the pointer's value
  @Nullable Block findTargetBlock(long pointerLocation, long rebuiltAddress) {
    Block symbolBlock =
        rebuiltBlocks.findTargetDataBlock(rebuiltBlocks.linkTimeRelocations.get(pointerLocation));
    if (symbolBlock != null) {
      return symbolBlock;
    }
    return rebuiltBlocks.isInGot(rebuiltAddress)
            || rebuiltBlocks.isInPlt(rebuiltAddress)
            || rebuiltLibrary.startupCode().rolesByAddress.containsKey(rebuiltAddress)
        ? null
        : rebuiltBlocks.blockAt(rebuiltAddress);
  }

  /// Returns true if `rebuiltAddress` and `publishedAddress` refer to the same code or data.
  ///
  /// @param pointerLocation the place in the rebuilt file from which `rebuiltAddress` was read, or
  ///   0 if not applicable
  boolean addressesCorrespond(long pointerLocation, long rebuiltAddress, long publishedAddress) {
    // The relocation at `pointerLocation` tells which symbol the pointer refers to.
    Block blockEndingAtAddress = rebuiltBlocks.dataBlocksByEndSymbolAddress.get(rebuiltAddress);
    if (blockEndingAtAddress != null
        && rebuiltBlocks.findTargetDataBlock(rebuiltBlocks.linkTimeRelocations.get(pointerLocation))
            == null
        && !Objects.equals(
            addressShifts.get(blockEndingAtAddress), publishedAddress - rebuiltAddress)) {
      return false;
    }
    Block block = findTargetBlock(pointerLocation, rebuiltAddress);
    if (block != null
        && rewrittenFunctionSizes.containsKey(block)
        && !rewrittenEntryPoints.contains(rebuiltAddress)) {
      return false;
    }
    if (block != null) {
      return Objects.equals(addressShifts.get(block), publishedAddress - rebuiltAddress)
          && (block.isCode()
              ? paddingMatches(block, rebuiltAddress, publishedAddress)
              : !rebuiltBlocks.isPaddingAfterDsoHandle(rebuiltAddress));
    }
    if (rebuiltBlocks.isInPlt(rebuiltAddress)) {
      String symbol = rebuiltLibrary.plt().resolveStub(rebuiltAddress);
      return symbol != null && symbol.equals(publishedLibrary.plt().resolveStub(publishedAddress));
    }
    if (rebuiltBlocks.isInGot(rebuiltAddress)) {
      return !rebuiltBlocks.isInGot(pointerLocation)
          && gotSlotsMatch(rebuiltAddress, publishedAddress);
    }
    CRuntimeStartupCodeDetector.StartupRole role =
        rebuiltLibrary.startupCode().rolesByAddress.get(rebuiltAddress);
    return role != null
        && role == publishedLibrary.startupCode().rolesByAddress.get(publishedAddress);
  }

  /// Returns true if the padding at the two addresses is the same in the rebuilt and the published
  /// file. Also returns true if the addresses point to ordinary instructions.
  private boolean paddingMatches(Block function, long rebuiltAddress, long publishedAddress) {
    // Bytes that look like padding may really be a constant if code refers to them, so they must
    // match.
    return rebuiltAddress == function.end()
        ? ElfPaddingValidator.hasEquivalentPadding(
            rebuiltImage, rebuiltAddress, publishedImage, publishedAddress)
        : remainingNopsMatch(rebuiltAddress, publishedAddress);
  }

  /// Returns true if the rest of a NOP sequence, from the given addresses to its end, has the same
  /// bytes in the rebuilt and the published file. Addresses outside a NOP sequence always match.
  private boolean remainingNopsMatch(long rebuiltAddress, long publishedAddress) {
    // NOPs of different lengths may normally be reordered. But a jump into reordered NOPs could
    // land in the middle of an instruction.
    long remainingBytes =
        addressesInsideNopRuns.nextClearBit((int) rebuiltAddress) - rebuiltAddress;
    return remainingBytes == 0
        || rebuiltImage
            .readHex(rebuiltAddress, remainingBytes)
            .equals(publishedImage.readHex(publishedAddress, remainingBytes));
  }

  private boolean gotSlotsMatch(long rebuiltAddress, long publishedAddress) {
    Relocation relocation = rebuiltLibrary.relocations().entriesByAddress.get(rebuiltAddress);
    if (relocation == null
        || !relocationMatches(relocation, publishedAddress)
        || rebuiltImage.staysWritable(rebuiltAddress)
            != publishedImage.staysWritable(publishedAddress)) {
      return false;
    }
    publishedLibrary.relocations().markGotSlotChecked(publishedAddress);
    if (relocation.type() == ElfRelocationTable.R_X86_64_DTPMOD64) {
      // A thread-local variable takes two GOT slots: its module ID, and then its offset. Compare
      // the second slot too.
      Relocation offsetRelocation =
          rebuiltLibrary.relocations().entriesByAddress.get(rebuiltAddress + 8);
      publishedLibrary.relocations().markGotSlotChecked(publishedAddress + 8);
      return offsetRelocation != null
          ? relocationMatches(offsetRelocation, publishedAddress + 8)
          : !publishedLibrary.relocations().overlaps(publishedAddress + 8, 8)
              && rebuiltImage.readUnsigned(rebuiltAddress + 8, 8)
                  == publishedImage.readUnsigned(publishedAddress + 8, 8);
    }
    return true;
  }

  boolean relocationMatches(Relocation rebuiltRelocation, long publishedAddress) {
    Relocation publishedRelocation =
        publishedLibrary.relocations().entriesByAddress.get(publishedAddress);
    return publishedRelocation != null
        && rebuiltRelocation.type() == publishedRelocation.type()
        && rebuiltRelocation
            .symbol()
            .versionedName()
            .equals(publishedRelocation.symbol().versionedName())
        && (rebuiltRelocation.type() == ElfRelocationTable.R_X86_64_RELATIVE
            ? addressesCorrespond(
                rebuiltRelocation.address(),
                rebuiltRelocation.addend(),
                publishedRelocation.addend())
            : rebuiltRelocation.addend() == publishedRelocation.addend());
  }
}
