package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNWIND_TABLES;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.proof.machine.ElfMemoryImage.Segment;

/// Reads the unwind tables as the unwinder finds them. Their rules are programs, so they count.
final class ElfUnwindTableReader {
  /// What several frames share. An address of 0 means none.
  record Common(String rules, long personality, boolean handlers) {}

  record Frame(long start, long size, Common common, long handlers, String rules) {}

  private static final int RELATIVE = 0x1b;
  private static final int INDIRECT = 0x9b;

  private final ElfMemoryImage image;
  private final Set<Long> entries = new HashSet<>();
  private long total;
  private long at;

  private ElfUnwindTableReader(ElfMemoryImage image) {
    this.image = image;
  }

  /// The frames, by address.
  static List<Frame> read(ElfMemoryImage image) {
    Segment index = image.segment(ElfMemoryImage.EH_FRAME);
    return index == null ? List.of() : new ElfUnwindTableReader(image).frames(index);
  }

  private List<Frame> frames(Segment index) {
    at = index.start();
    check(next(4) == 0x3b031b01);
    long first = pointer();
    long count = next(4);
    check(index.size() == 12 + 8 * count && count > 0);
    image.explain(index.start(), index.size());
    check(
        !image.has(index.start(), 1, ElfMemoryImage.WRITE)
            && !image.has(first, 1, ElfMemoryImage.WRITE));
    NavigableMap<Long, Common> commons = new TreeMap<>();
    List<Frame> frames = new ArrayList<>();
    for (long row = index.start() + 12; row < index.end(); row += 8) {
      long address = index.start() + image.signed(row + 4, 4);
      Common common =
          commons.computeIfAbsent(address + 4 - image.signed(address + 4, 4), this::common);
      Frame frame = frame(address, common);
      check(
          frame.start == index.start() + image.signed(row, 4)
              && (frames.isEmpty()
                  || frames.getLast().start + frames.getLast().size <= frame.start));
      frames.add(frame);
    }
    // An unwinder may also walk the entries. It must meet the same ones.
    check(commons.firstKey() == first);
    long end = first;
    for (int i = 0; i < commons.size() + frames.size(); i++) {
      check(entries.remove(end));
      end += 4 + image.read(end, 4);
    }
    check(image.read(end, 4) == 0);
    image.explain(first, end + 4 - first);
    return frames;
  }

  private long open(long address) {
    at = address;
    long size = next(4);
    total += size;
    check(entries.add(address) && total <= image.file.length);
    return at + size;
  }

  private Common common(long address) {
    long end = open(address);
    check(next(4) == 0 && next(1) == 1);
    String letters = image.rawText(image.offset(at, 1));
    check(letters.matches("zP?L?RS?"));
    at += letters.length() + 1;
    check((next(3) & 0x808080) == 0);
    String factors = image.hex(at - 3, 3);
    long length = next(1);
    long rules = at + length;
    long personality = 0;
    if (letters.contains("P")) {
      check(next(1) == INDIRECT);
      personality = pointer();
    }
    check(!letters.contains("L") || next(1) == RELATIVE);
    check(next(1) == RELATIVE && at == rules);
    return new Common(
        letters + " " + factors + " " + rules(end), personality, letters.contains("L"));
  }

  private Frame frame(long address, Common common) {
    long end = open(address);
    at += 4;
    long start = pointer();
    long size = next(4);
    check(next(1) == (common.handlers ? 4 : 0));
    long handlers = common.handlers ? pointer() : 0;
    return new Frame(start, size, common, handlers, rules(end));
  }

  /// The call frame instructions of DWARF, without the padding at their end.
  private String rules(long end) {
    long start = at;
    long last = at;
    while (at < end) {
      int operation = (int) next(1);
      switch (operation < 0x40 ? operation : operation & 0xc0) {
        case 0, 0x0a, 0x0b, 0x40, 0xc0 -> {}
        case 2, 3, 4 -> at += 1L << (operation - 2);
        case 6, 7, 8, 0x0d, 0x0e, 0x13, 0x2e, 0x80 -> operands(1, false);
        case 5, 9, 0x0c, 0x11, 0x12, 0x14, 0x15 -> operands(2, false);
        case 0x0f -> operands(1, true);
        case 0x10, 0x16 -> operands(2, true);
        default -> check(false);
      }
      if (operation != 0) {
        last = at;
      }
    }
    check(at == end);
    return image.hex(start, last - start);
  }

  private void operands(int count, boolean lastIsLength) {
    long value = 0;
    for (int i = 0; i < count; i++) {
      value = 0;
      long part = 128;
      for (int shift = 0; part >= 128; shift += 7) {
        check(shift < 42);
        part = next(1);
        value |= (part & 127) << shift;
      }
    }
    if (lastIsLength) {
      at += value;
    }
  }

  private long next(int width) {
    at += width;
    return image.read(at - width, width);
  }

  private long pointer() {
    int distance = (int) next(4);
    check(distance == 0 || at - 4 + distance > 0);
    return distance == 0 ? 0 : at - 4 + distance;
  }

  private static void check(boolean holds) {
    require(holds, UNWIND_TABLES, ".eh_frame");
  }
}
