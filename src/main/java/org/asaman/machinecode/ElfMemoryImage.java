package org.asaman.machinecode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.NOT_X86_64;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNEXPLAINED_BYTES;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.jspecify.annotations.Nullable;

/// An ELF file as the dynamic loader maps it into memory. Also tracks which bytes belong to a known
/// function, table or data section, so that content hidden elsewhere can be detected.
final class ElfMemoryImage {
  static final int PT_LOAD = 1;
  static final int PT_DYNAMIC = 2;
  static final int PT_NOTE = 4;
  static final int PT_TLS = 7;
  static final int PT_PHDR = 6;
  static final int PT_GNU_EH_FRAME = 0x6474e550;
  static final int PT_GNU_STACK = 0x6474e551;
  static final int PT_GNU_RELRO = 0x6474e552;
  static final int PT_GNU_PROPERTY = 0x6474e553;
  static final int EXECUTE = 1;
  static final int WRITE = 2;
  static final int READ = 4;
  static final int PAGE_BYTES = 4096;
  private static final long MAX_ADDRESS = 1 << 29;

  record Segment(
      int type,
      int flags,
      long fileOffset,
      long start,
      long fileSize,
      long memorySize,
      long alignment) {
    long end() {
      return start + memorySize;
    }

    boolean contains(long address, long length) {
      return address >= start && length >= 0 && length <= end() - address;
    }
  }

  final byte[] fileBytes;
  final List<Segment> segments = new ArrayList<>();
  final List<Segment> loadSegments = new ArrayList<>();
  final BitSet accountedBytes = new BitSet();
  private final ElfComparisonSide side;
  private long remainingStringBytes;

  ElfMemoryImage(byte[] fileBytes, ElfComparisonSide side) {
    this.side = side;
    this.fileBytes = fileBytes;
    remainingStringBytes = 4L * fileBytes.length;
    require(
        fileBytes.length >= 64
            && readAtOffset(0, 6) == 0x0102464c457fL
            && readAtOffset(18, 2) == 62,
        NOT_X86_64,
        "");
    require(
        readAtOffset(6, 1) == 1
            && (readAtOffset(7, 1) == 0 || readAtOffset(7, 1) == 3)
            && readAtOffset(8, 8) == 0
            && readAtOffset(16, 2) == 3
            && readAtOffset(20, 4) == 1
            && readAtOffset(48, 4) == 0
            && readAtOffset(52, 2) == 64
            && readAtOffset(54, 2) == 56
            && readAtOffset(56, 2) <= 32,
        UNSUPPORTED,
        "ELF header");
    for (int i = 0; i < readAtOffset(56, 2); i++) {
      readSegment(readAtOffset(32, 8) + 56L * i);
    }
    require(
        !loadSegments.isEmpty()
            && loadSegments.getFirst().start == 0
            && loadSegments.getFirst().fileOffset == 0,
        UNSUPPORTED,
        "first segment");
  }

  private void readSegment(long headerOffset) {
    var segment =
        new Segment(
            (int) readAtOffset(headerOffset, 4),
            (int) readAtOffset(headerOffset + 4, 4),
            readBoundedField(headerOffset + 8),
            readBoundedField(headerOffset + 16),
            readBoundedField(headerOffset + 32),
            readBoundedField(headerOffset + 40),
            readBoundedField(headerOffset + 48));
    require(
        segment.start == readAtOffset(headerOffset + 24, 8)
            && segment.fileSize <= segment.memorySize
            && segment.end() <= MAX_ADDRESS
            && Long.bitCount(segment.alignment) <= 1,
        MALFORMED,
        "program header");
    require(
        segment.type == PT_LOAD || segment.type == PT_NOTE || findSegment(segment.type) == null,
        MALFORMED,
        "repeated program header");
    segments.add(segment);
    if (segment.type == PT_LOAD) {
      // Load segments must not share a memory page, because mapping the later segment would replace
      // bytes of the earlier one.
      require(
          segment.fileOffset + segment.fileSize <= fileBytes.length
              && segment.alignment >= PAGE_BYTES
              && (segment.start - segment.fileOffset) % PAGE_BYTES == 0
              && (loadSegments.isEmpty()
                  || segment.start >= roundUpToPage(loadSegments.getLast().end())),
          MALFORMED,
          "PT_LOAD");
      require(
          segment.flags == (READ | WRITE)
              || ((segment.flags & ~EXECUTE) == READ && segment.fileSize == segment.memorySize),
          UNSUPPORTED,
          "permissions of a segment");
      loadSegments.add(segment);
    }
  }

  private long readBoundedField(long fileOffset) {
    long value = readAtOffset(fileOffset, 8);
    require(value >= 0 && value <= MAX_ADDRESS, UNSUPPORTED, "a segment beyond 512 MiB");
    return value;
  }

  static long roundUpToPage(long address) {
    return (address + PAGE_BYTES - 1) & -PAGE_BYTES;
  }

  @Nullable Segment findSegment(int type) {
    for (Segment segment : segments) {
      if (segment.type == type) {
        return segment;
      }
    }
    return null;
  }

  private @Nullable Segment findLoadSegment(long address, long length) {
    for (int i = 0; i < loadSegments.size(); i++) {
      if (loadSegments.get(i).contains(address, length)) {
        return loadSegments.get(i);
      }
    }
    return null;
  }

  Segment requireLoadSegment(long address, long length) {
    Segment segment = findLoadSegment(address, length);
    if (segment == null) {
      throw new ElfEquivalenceNotProvenException(
          MALFORMED, "address 0x" + Long.toHexString(address), side);
    }
    return segment;
  }

  boolean isMapped(long address, long length, int permission) {
    Segment segment = findLoadSegment(address, length);
    return segment != null && (segment.flags & permission) != 0;
  }

  /// Returns true if the byte at `address` is still writable once the library is loaded. The loader
  /// makes some initially writable memory read-only (PT_GNU_RELRO).
  boolean staysWritable(long address) {
    Segment relro = findSegment(PT_GNU_RELRO);
    return isMapped(address, 1, WRITE)
        && (relro == null
            || address < (relro.start & -PAGE_BYTES)
            || address >= (relro.end() & -PAGE_BYTES));
  }

  /// Converts a memory address to a file offset. Throws unless all `length` bytes are stored in the
  /// file.
  int toFileOffset(long address, long length) {
    Segment segment = requireLoadSegment(address, length);
    require(
        address + length <= segment.start + segment.fileSize,
        MALFORMED,
        "a table outside the file");
    return (int) (address - segment.start + segment.fileOffset);
  }

  /// Reads an unsigned little-endian integer at a file offset.
  long readAtOffset(long fileOffset, int widthBytes) {
    require(
        fileOffset >= 0 && fileOffset <= fileBytes.length - widthBytes,
        MALFORMED,
        "end of the file");
    long value = 0;
    for (int i = widthBytes - 1; i >= 0; i--) {
      value = (value << 8) | (fileBytes[(int) fileOffset + i] & 255);
    }
    return value;
  }

  /// Reads the NUL-terminated string at a file offset.
  String readStringAtOffset(long fileOffset) {
    int length = 0;
    while (readAtOffset(fileOffset + length, 1) != 0) {
      length++;
      // Limit the total length of all strings read, so that a file with many overlapping strings
      // cannot exhaust memory.
      require(--remainingStringBytes > 0, UNSUPPORTED, "length of names");
    }
    return new String(fileBytes, (int) fileOffset, length, ISO_8859_1);
  }

  /// Reads an unsigned little-endian integer at a memory address, without applying relocations.
  long readUnsigned(long address, int widthBytes) {
    Segment segment = requireLoadSegment(address, widthBytes);
    int bytesInFile = Math.clamp(segment.start + segment.fileSize - address, 0, widthBytes);
    return bytesInFile == 0
        ? 0
        : readAtOffset(address - segment.start + segment.fileOffset, bytesInFile);
  }

  long readSigned(long address, int widthBytes) {
    return (readUnsigned(address, widthBytes) << (64 - 8 * widthBytes)) >> (64 - 8 * widthBytes);
  }

  String readHex(long address, long length) {
    int startOffset = toFileOffset(address, length);
    return HexFormat.of().formatHex(fileBytes, startOffset, startOffset + (int) length);
  }

  /// Marks an address range as belonging to a known function, table or data section. Throws if any
  /// byte is already marked, because no byte may serve two purposes.
  void markAccounted(long address, long length) {
    var _ = requireLoadSegment(address, length);
    if (!accountedBytes.get((int) address, (int) (address + length)).isEmpty()) {
      throw new ElfEquivalenceNotProvenException(
          UNEXPLAINED_BYTES, "two uses of 0x" + Long.toHexString(address));
    }
    accountedBytes.set((int) address, (int) (address + length));
  }

  /// Throws an [ElfEquivalenceNotProvenException] for this ELF file if `condition` is false.
  ///
  /// @param location the part of the file being checked, such as `ELF header`
  void require(boolean condition, ElfEquivalenceResult.Cause reason, String location) {
    if (!condition) {
      throw new ElfEquivalenceNotProvenException(reason, location, side);
    }
  }
}
