package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.DATA;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfRelocationTable.Relocation;

/// Checks that a data section is the same in the published and the rebuilt ELF file. Pointers may
/// have different values, as long as they point to the same function or data.
final class ElfDataSectionComparer {
  private final PublishedToRebuiltAddressMap addressMap;
  private final ElfMemoryImage publishedImage;
  private final ElfMemoryImage rebuiltImage;

  ElfDataSectionComparer(PublishedToRebuiltAddressMap addressMap) {
    this.addressMap = addressMap;
    publishedImage = addressMap.publishedImage;
    rebuiltImage = addressMap.rebuiltImage;
  }

  void checkSection(Block block) {
    Long shift = addressMap.addressShifts.get(block);
    if (shift == null) {
      // An all-zero section need not be located in the published file. Any reference to it fails
      // its own check.
      require(addressMap.rebuiltBlocks.isAllZeros(block.start(), block.end()), DATA, block.name());
      return;
    }
    long publishedStart = block.start() + shift;
    require(
        publishedImage.isMapped(publishedStart, block.size(), ElfMemoryImage.READ)
            && shift % block.alignment() == 0
            && publishedImage.requireLoadSegment(publishedStart, block.size()).flags()
                == rebuiltImage.requireLoadSegment(block.start(), block.size()).flags()
            && publishedImage.staysWritable(publishedStart)
                == rebuiltImage.staysWritable(block.start())
            && publishedImage.staysWritable(publishedStart + block.size() - 1)
                == rebuiltImage.staysWritable(block.end() - 1),
        DATA,
        block.name());
    var checkedBytes = new BitSet();
    for (Relocation relocation : addressMap.rebuiltRelocationsIn(block)) {
      requireDataMatch(
          relocation.address() + 8 <= block.end()
              && addressMap.relocationMatches(relocation, relocation.address() + shift),
          block,
          relocation.address());
      addressMap.publishedLibrary.relocations().markChecked(relocation.address() + shift);
      int offset = (int) (relocation.address() - block.start());
      checkedBytes.set(offset, offset + 8);
    }
    checkRelativeOffsets(block, shift, checkedBytes);
    for (int i = checkedBytes.nextClearBit(0);
        i < block.size();
        i = checkedBytes.nextClearBit(i + 1)) {
      requireDataMatch(
          rebuiltImage.readUnsigned(block.start() + i, 1)
              == publishedImage.readUnsigned(publishedStart + i, 1),
          block,
          block.start() + i);
    }
    publishedImage.markAccounted(publishedStart, block.size());
  }

  /// Checks that each relative offset in a data section, such as a jump table entry, has the same
  /// target in the published and the rebuilt file.
  ///
  /// @param shift the section's published address minus its rebuilt address
  /// @param checkedBytes collects the positions of the checked bytes within the section
  private void checkRelativeOffsets(Block section, long shift, BitSet checkedBytes) {
    // Entries are relative to the table's start, which is inferred from the addresses that code
    // refers to. But an expression such as `nextArray - 1` can point into the middle of a table. So
    // unless a known `switch` confirms the start, each entry is also checked against the earlier
    // possible starts.
    long tableStart = -1;
    long previousEntryAddress = -1;
    List<Long> earlierTableStarts = new ArrayList<>();
    var relocations = addressMap.rebuiltBlocks.linkTimeRelocations;
    for (var entry : relocations.subMap(section.start(), section.end()).entrySet()) {
      if (!entry.getValue().isRelative()) {
        continue;
      }
      long entryAddress = entry.getKey();
      if (entryAddress != previousEntryAddress + 4
          || addressMap.switchTableAddresses.contains(entryAddress)) {
        earlierTableStarts.clear();
      } else if (tableStart >= 0 && addressMap.referencedAddresses.contains(entryAddress)) {
        earlierTableStarts.add(tableStart);
      }
      tableStart =
          addressMap.referencedAddresses.contains(entryAddress)
              ? entryAddress
              : entryAddress == previousEntryAddress + 4 ? tableStart : -1;
      previousEntryAddress = entryAddress;
      requireDataMatch(
          entryAddress + 4 <= section.end()
              && (addressMap.verifiedJumpTableEntries.contains(entryAddress)
                  || hasCorrespondingTarget(
                      entryAddress, tableStart < 0 ? entryAddress : tableStart, shift))
              && earlierTableStarts.stream()
                  .filter(start ->
                      rebuiltImage.isMapped(
                          start + rebuiltImage.readSigned(entryAddress, 4),
                          1,
                          ElfMemoryImage.EXECUTE))
                  .allMatch(start -> hasCorrespondingTarget(entryAddress, start, shift)),
          section,
          entryAddress);
      int offset = (int) (entryAddress - section.start());
      checkedBytes.set(offset, offset + 4);
    }
  }

  private boolean hasCorrespondingTarget(long entryAddress, long base, long shift) {
    return addressMap.addressesCorrespond(
        entryAddress,
        base + rebuiltImage.readSigned(entryAddress, 4),
        base + shift + publishedImage.readSigned(entryAddress + shift, 4));
  }

  private static void requireDataMatch(boolean condition, Block block, long address) {
    if (!condition) {
      throw new ElfEquivalenceNotProvenException(
          DATA, block.name() + "+0x" + Long.toHexString(address - block.start()));
    }
  }
}
