package org.asaman.proof.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.NOT_X86_64;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNEXPLAINED_BYTES;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An ELF file as the loader maps it, with an account of the bytes that the proof has explained.
final class ElfMemoryImage {
  static final int LOAD = 1;
  static final int DYNAMIC = 2;
  static final int NOTE = 4;
  static final int TLS = 7;
  static final int PHDR = 6;
  static final int EH_FRAME = 0x6474e550;
  static final int STACK = 0x6474e551;
  static final int RELRO = 0x6474e552;
  static final int PROPERTY = 0x6474e553;
  static final int EXECUTE = 1;
  static final int WRITE = 2;
  static final int READ = 4;
  static final int PAGE = 4096;
  private static final long MAX_ADDRESS = 1 << 29;

  record Segment(int type, int flags, long offset, long start, long stored, long size, long align) {
    long end() {
      return start + size;
    }

    boolean holds(long address, long length) {
      return address >= start && length >= 0 && length <= end() - address;
    }
  }

  final byte[] file;
  final List<Segment> segments = new ArrayList<>();
  final List<Segment> loads = new ArrayList<>();
  final BitSet explained = new BitSet();
  private final PublishedOrRebuilt side;
  private long textBudget;

  ElfMemoryImage(byte[] file, PublishedOrRebuilt side) {
    this.side = side;
    this.file = file;
    textBudget = 4L * file.length;
    require(file.length >= 64 && raw(0, 6) == 0x0102464c457fL && raw(18, 2) == 62, NOT_X86_64, "");
    require(
        raw(6, 1) == 1
            && (raw(7, 1) == 0 || raw(7, 1) == 3)
            && raw(8, 8) == 0
            && raw(16, 2) == 3
            && raw(20, 4) == 1
            && raw(48, 4) == 0
            && raw(52, 2) == 64
            && raw(54, 2) == 56
            && raw(56, 2) <= 32,
        UNSUPPORTED,
        "ELF header");
    for (int i = 0; i < raw(56, 2); i++) {
      readSegment(raw(32, 8) + 56L * i);
    }
    require(
        !loads.isEmpty() && loads.getFirst().start == 0 && loads.getFirst().offset == 0,
        UNSUPPORTED,
        "first segment");
  }

  private void readSegment(long at) {
    var next =
        new Segment(
            (int) raw(at, 4),
            (int) raw(at + 4, 4),
            size(at + 8),
            size(at + 16),
            size(at + 32),
            size(at + 40),
            size(at + 48));
    require(
        next.start == raw(at + 24, 8)
            && next.stored <= next.size
            && next.end() <= MAX_ADDRESS
            && Long.bitCount(next.align) <= 1,
        MALFORMED,
        "program header");
    require(
        next.type == LOAD || next.type == NOTE || segment(next.type) == null,
        MALFORMED,
        "repeated program header");
    segments.add(next);
    if (next.type == LOAD) {
      // A segment that shares a page with an earlier one would replace its bytes.
      require(
          next.offset + next.stored <= file.length
              && next.align >= PAGE
              && (next.start - next.offset) % PAGE == 0
              && (loads.isEmpty() || next.start >= pageEnd(loads.getLast().end())),
          MALFORMED,
          "PT_LOAD");
      require(
          next.flags == (READ | WRITE)
              || ((next.flags & ~EXECUTE) == READ && next.stored == next.size),
          UNSUPPORTED,
          "permissions of a segment");
      loads.add(next);
    }
  }

  private long size(long offset) {
    long value = raw(offset, 8);
    require(value >= 0 && value <= MAX_ADDRESS, UNSUPPORTED, "a segment beyond 512 MiB");
    return value;
  }

  static long pageEnd(long address) {
    return (address + PAGE - 1) & -PAGE;
  }

  @Nullable Segment segment(int type) {
    for (Segment segment : segments) {
      if (segment.type == type) {
        return segment;
      }
    }
    return null;
  }

  private @Nullable Segment find(long address, long length) {
    for (int i = 0; i < loads.size(); i++) {
      if (loads.get(i).holds(address, length)) {
        return loads.get(i);
      }
    }
    return null;
  }

  Segment load(long address, long length) {
    Segment load = find(address, length);
    if (load == null) {
      throw new ElfProofFailedException(MALFORMED, "address 0x" + Long.toHexString(address), side);
    }
    return load;
  }

  boolean has(long address, long length, int permission) {
    Segment load = find(address, length);
    return load != null && (load.flags & permission) != 0;
  }

  /// Whether the byte can still be written when the loader is done.
  boolean staysWritable(long address) {
    Segment relro = segment(RELRO);
    return has(address, 1, WRITE)
        && (relro == null || address < (relro.start & -PAGE) || address >= (relro.end() & -PAGE));
  }

  /// Where these bytes are in the file.
  int offset(long address, long length) {
    Segment load = load(address, length);
    require(address + length <= load.start + load.stored, MALFORMED, "a table outside the file");
    return (int) (address - load.start + load.offset);
  }

  /// An unsigned number at an offset of the file.
  long raw(long offset, int width) {
    require(offset >= 0 && offset <= file.length - width, MALFORMED, "end of the file");
    long value = 0;
    for (int i = width - 1; i >= 0; i--) {
      value = (value << 8) | (file[(int) offset + i] & 255);
    }
    return value;
  }

  /// The string at an offset of the file. Overlapping strings cannot multiply the memory in use.
  String rawText(long offset) {
    int length = 0;
    while (raw(offset + length, 1) != 0) {
      length++;
      require(--textBudget > 0, UNSUPPORTED, "length of names");
    }
    return new String(file, (int) offset, length, ISO_8859_1);
  }

  /// An unsigned number at an address, before relocation.
  long read(long address, int width) {
    Segment load = load(address, width);
    int stored = Math.clamp(load.start + load.stored - address, 0, width);
    return stored == 0 ? 0 : raw(address - load.start + load.offset, stored);
  }

  long signed(long address, int width) {
    return (read(address, width) << (64 - 8 * width)) >> (64 - 8 * width);
  }

  String hex(long address, long length) {
    int from = offset(address, length);
    return HexFormat.of().formatHex(file, from, from + (int) length);
  }

  /// Records that the bytes have one meaning. No byte may have two.
  void explain(long address, long length) {
    var _ = load(address, length);
    if (!explained.get((int) address, (int) (address + length)).isEmpty()) {
      throw new ElfProofFailedException(
          UNEXPLAINED_BYTES, "two uses of 0x" + Long.toHexString(address));
    }
    explained.set((int) address, (int) (address + length));
  }

  /// Ends the step with a cause that is about this file.
  void require(boolean holds, ElfEquivalenceResult.Cause reason, String where) {
    if (!holds) {
      throw new ElfProofFailedException(reason, where, side);
    }
  }
}
