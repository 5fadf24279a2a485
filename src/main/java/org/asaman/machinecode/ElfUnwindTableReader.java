package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNWIND_TABLES;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.machinecode.ElfMemoryImage.Segment;

/// Parses the stack unwind tables (`.eh_frame`) of an ELF file. These tables hold instructions that
/// run when an exception is thrown, so they must be verified like code.
final class ElfUnwindTableReader {
  /// A DWARF Common Information Entry (CIE), which holds the stack unwinding rules that several
  /// functions share.
  ///
  /// @param rules the rules, encoded as a string for comparison
  /// @param personalityAddress the address of the pointer to the language's exception handling
  ///   routine, or 0 if there is none
  record CommonInfoEntry(String rules, long personalityAddress, boolean hasExceptionTable) {}

  /// A DWARF Frame Description Entry (FDE), which describes how to unwind the stack of one
  /// function.
  ///
  /// @param exceptionTableAddress 0 if the function has no exception table
  /// @param rules the call frame instructions as a hex string
  record UnwindEntry(
      long start,
      long size,
      CommonInfoEntry commonInfo,
      long exceptionTableAddress,
      String rules) {}

  private static final int PC_RELATIVE_ENCODING = 0x1b;
  private static final int INDIRECT_PC_RELATIVE_ENCODING = 0x9b;

  private final ElfMemoryImage image;
  private final Set<Long> entryAddresses = new HashSet<>();
  private long totalEntryBytes;
  private long position;

  private ElfUnwindTableReader(ElfMemoryImage image) {
    this.image = image;
  }

  /// Returns the unwind entry of each function, sorted by start address.
  static List<UnwindEntry> read(ElfMemoryImage image) {
    Segment headerSegment = image.findSegment(ElfMemoryImage.PT_GNU_EH_FRAME);
    return headerSegment == null
        ? List.of()
        : new ElfUnwindTableReader(image).readEntries(headerSegment);
  }

  private List<UnwindEntry> readEntries(Segment headerSegment) {
    position = headerSegment.start();
    requireValid(readUnsigned(4) == 0x3b031b01);
    long firstEntryAddress = readRelativePointer();
    long count = readUnsigned(4);
    requireValid(headerSegment.memorySize() == 12 + 8 * count && count > 0);
    image.markAccounted(headerSegment.start(), headerSegment.memorySize());
    requireValid(
        !image.isMapped(headerSegment.start(), 1, ElfMemoryImage.WRITE)
            && !image.isMapped(firstEntryAddress, 1, ElfMemoryImage.WRITE));
    NavigableMap<Long, CommonInfoEntry> commonInfoByAddress = new TreeMap<>();
    List<UnwindEntry> unwindEntries = new ArrayList<>();
    for (long slot = headerSegment.start() + 12; slot < headerSegment.end(); slot += 8) {
      long address = headerSegment.start() + image.readSigned(slot + 4, 4);
      CommonInfoEntry commonInfo =
          commonInfoByAddress.computeIfAbsent(
              address + 4 - image.readSigned(address + 4, 4), this::readCommonInfoEntry);
      UnwindEntry unwindEntry = readUnwindEntry(address, commonInfo);
      requireValid(
          unwindEntry.start == headerSegment.start() + image.readSigned(slot, 4)
              && (unwindEntries.isEmpty()
                  || unwindEntries.getLast().start + unwindEntries.getLast().size
                      <= unwindEntry.start));
      unwindEntries.add(unwindEntry);
    }
    // An unwinder may scan `.eh_frame` sequentially instead of using the lookup table. Check that a
    // scan finds exactly the same entries.
    requireValid(commonInfoByAddress.firstKey() == firstEntryAddress);
    long end = firstEntryAddress;
    for (int i = 0; i < commonInfoByAddress.size() + unwindEntries.size(); i++) {
      requireValid(entryAddresses.remove(end));
      end += 4 + image.readUnsigned(end, 4);
    }
    requireValid(image.readUnsigned(end, 4) == 0);
    image.markAccounted(firstEntryAddress, end + 4 - firstEntryAddress);
    return unwindEntries;
  }

  private long beginEntry(long address) {
    position = address;
    long size = readUnsigned(4);
    totalEntryBytes += size;
    requireValid(entryAddresses.add(address) && totalEntryBytes <= image.fileBytes.length);
    return position + size;
  }

  private CommonInfoEntry readCommonInfoEntry(long address) {
    long end = beginEntry(address);
    requireValid(readUnsigned(4) == 0 && readUnsigned(1) == 1);
    String augmentation = image.readStringAtOffset(image.toFileOffset(position, 1));
    requireValid(augmentation.matches("zP?L?RS?"));
    position += augmentation.length() + 1;
    requireValid((readUnsigned(3) & 0x808080) == 0);
    String factors = image.readHex(position - 3, 3);
    long augmentationLength = readUnsigned(1);
    long rulesStart = position + augmentationLength;
    long personalityAddress = 0;
    if (augmentation.contains("P")) {
      requireValid(readUnsigned(1) == INDIRECT_PC_RELATIVE_ENCODING);
      personalityAddress = readRelativePointer();
    }
    requireValid(!augmentation.contains("L") || readUnsigned(1) == PC_RELATIVE_ENCODING);
    requireValid(readUnsigned(1) == PC_RELATIVE_ENCODING && position == rulesStart);
    return new CommonInfoEntry(
        augmentation + " " + factors + " " + readCallFrameInstructions(end),
        personalityAddress,
        augmentation.contains("L"));
  }

  private UnwindEntry readUnwindEntry(long address, CommonInfoEntry commonInfo) {
    long end = beginEntry(address);
    position += 4;
    long start = readRelativePointer();
    long size = readUnsigned(4);
    requireValid(readUnsigned(1) == (commonInfo.hasExceptionTable ? 4 : 0));
    long exceptionTableAddress = commonInfo.hasExceptionTable ? readRelativePointer() : 0;
    return new UnwindEntry(
        start, size, commonInfo, exceptionTableAddress, readCallFrameInstructions(end));
  }

  /// Reads the DWARF call frame instructions up to `end`, and returns them as a hex string without
  /// trailing padding.
  private String readCallFrameInstructions(long end) {
    long start = position;
    long endWithoutPadding = position;
    while (position < end) {
      int opcode = (int) readUnsigned(1);
      switch (opcode < 0x40 ? opcode : opcode & 0xc0) {
        case 0, 0x0a, 0x0b, 0x40, 0xc0 -> {}
        case 2, 3, 4 -> position += 1L << (opcode - 2);
        case 6, 7, 8, 0x0d, 0x0e, 0x13, 0x2e, 0x80 -> skipOperands(1, false);
        case 5, 9, 0x0c, 0x11, 0x12, 0x14, 0x15 -> skipOperands(2, false);
        case 0x0f -> skipOperands(1, true);
        case 0x10, 0x16 -> skipOperands(2, true);
        default -> requireValid(false);
      }
      if (opcode != 0) {
        endWithoutPadding = position;
      }
    }
    requireValid(position == end);
    return image.readHex(start, endWithoutPadding - start);
  }

  private void skipOperands(int count, boolean lastIsLength) {
    long value = 0;
    for (int i = 0; i < count; i++) {
      value = 0;
      long nextByte = 128;
      for (int shift = 0; nextByte >= 128; shift += 7) {
        requireValid(shift < 42);
        nextByte = readUnsigned(1);
        value |= (nextByte & 127) << shift;
      }
    }
    if (lastIsLength) {
      position += value;
    }
  }

  private long readUnsigned(int widthBytes) {
    position += widthBytes;
    return image.readUnsigned(position - widthBytes, widthBytes);
  }

  private long readRelativePointer() {
    int distance = (int) readUnsigned(4);
    requireValid(distance == 0 || position - 4 + distance > 0);
    return distance == 0 ? 0 : position - 4 + distance;
  }

  private static void requireValid(boolean condition) {
    require(condition, UNWIND_TABLES, ".eh_frame");
  }
}
