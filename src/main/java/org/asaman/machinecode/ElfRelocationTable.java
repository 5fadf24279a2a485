package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.machinecode.ElfDynamicSymbolReader.DynamicSymbol;

/// The dynamic relocations of an ELF file, which tell the loader which 8-byte words to fill in.
final class ElfRelocationTable {
  static final int R_X86_64_64 = 1;
  static final int R_X86_64_GLOB_DAT = 6;
  static final int R_X86_64_JUMP_SLOT = 7;
  static final int R_X86_64_RELATIVE = 8;
  static final int R_X86_64_DTPMOD64 = 16;
  private static final int R_X86_64_DTPOFF64 = 17;
  private static final int R_X86_64_TPOFF64 = 18;
  private static final Set<Integer> EAGER_TYPES =
      Set.of(
          R_X86_64_64,
          R_X86_64_GLOB_DAT,
          R_X86_64_RELATIVE,
          R_X86_64_DTPMOD64,
          R_X86_64_DTPOFF64,
          R_X86_64_TPOFF64);

  record Relocation(long address, int type, DynamicSymbol symbol, long addend) {}

  final NavigableMap<Long, Relocation> entriesByAddress = new TreeMap<>();
  final List<Relocation> pltEntries;
  private final ElfMemoryImage image;
  private final BitSet checkedAddresses = new BitSet();
  private final Set<Long> checkedGotSlots = new HashSet<>();

  ElfRelocationTable(
      ElfMemoryImage image, ElfDynamicSection dynamicSection, List<DynamicSymbol> symbols) {
    this.image = image;
    var eagerEntries =
        readEntries(
            dynamicSection.get(ElfDynamicSection.Tag.RELA),
            dynamicSection.get(ElfDynamicSection.Tag.RELASZ),
            symbols,
            EAGER_TYPES);
    pltEntries =
        readEntries(
            dynamicSection.get(ElfDynamicSection.Tag.JMPREL),
            dynamicSection.get(ElfDynamicSection.Tag.PLTRELSZ),
            symbols,
            Set.of(R_X86_64_JUMP_SLOT));
    // The loader treats the first DT_RELACOUNT entries as relative relocations without checking
    // their type, so the count must be correct.
    require(
        !dynamicSection.has(ElfDynamicSection.Tag.RELACOUNT)
            || dynamicSection.get(ElfDynamicSection.Tag.RELACOUNT)
                == eagerEntries.stream()
                    .takeWhile(entry -> entry.type == R_X86_64_RELATIVE)
                    .count(),
        MALFORMED,
        "DT_RELACOUNT");
  }

  private List<Relocation> readEntries(
      long tableAddress, long size, List<DynamicSymbol> symbols, Set<Integer> allowedTypes) {
    require(size % 24 == 0, MALFORMED, "relocations");
    image.markAccounted(tableAddress, size);
    List<Relocation> entries = new ArrayList<>();
    for (long entryAddress = tableAddress; entryAddress < tableAddress + size; entryAddress += 24) {
      long address = image.readUnsigned(entryAddress, 8);
      int type = (int) image.readUnsigned(entryAddress + 8, 4);
      long symbolIndex = image.readUnsigned(entryAddress + 12, 4);
      long addend = image.readUnsigned(entryAddress + 16, 8);

      require(
          allowedTypes.contains(type) && image.isMapped(address, 8, ElfMemoryImage.WRITE),
          UNSUPPORTED,
          "relocation of type " + type);
      require(
          symbolIndex < symbols.size()
              && (type != R_X86_64_RELATIVE || symbolIndex == 0)
              && !overlaps(address, 8)
              && (addend == 0 || (type != R_X86_64_JUMP_SLOT && type != R_X86_64_GLOB_DAT))
              && (type == R_X86_64_JUMP_SLOT
                  || image.readUnsigned(address, 8) == 0
                  || image.readUnsigned(address, 8) == addend),
          MALFORMED,
          "relocations");
      var entry = new Relocation(address, type, symbols.get((int) symbolIndex), addend);
      entriesByAddress.put(address, entry);
      entries.add(entry);
    }
    return entries;
  }

  boolean overlaps(long address, long length) {
    return !entriesByAddress.subMap(address - 7, address + length).isEmpty();
  }

  /// Returns the target of the R_X86_64_RELATIVE relocation at `address`, or -1 if there is no such
  /// relocation.
  long pointerTargetAt(long address) {
    Relocation entry = entriesByAddress.get(address);
    return entry != null && entry.type == R_X86_64_RELATIVE ? entry.addend : -1;
  }

  void markChecked(long address) {
    checkedAddresses.set((int) address);
  }

  /// Marks a global offset table (GOT) slot as checked, so that the slot and its relocation are not
  /// reported as unexpected.
  void markGotSlotChecked(long address) {
    // Many instructions can share a slot, so allow repeated calls.
    if (!checkedGotSlots.contains(address)) {
      image.markAccounted(address, 8);
      checkedGotSlots.add(address);
      markChecked(address);
    }
  }

  void requireAllChecked() {
    // A relocation that no check has visited is an extra one in the published file.
    for (long address : entriesByAddress.keySet()) {
      if (!checkedAddresses.get((int) address)) {
        throw new ElfEquivalenceNotProvenException(
            LINKING, "relocation at 0x" + Long.toHexString(address));
      }
    }
  }
}
