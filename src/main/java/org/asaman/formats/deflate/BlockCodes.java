package org.asaman.formats.deflate;

/// A block's own codes, and the header that describes them (RFC 1951, 3.2.7).
final class BlockCodes {
  /// The order in which the header lists the lengths of its own code.
  private static final int[] ORDER = {
    16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15
  };

  private static final int REPEAT = 16;
  private static final int FEW_ZEROS = 17;
  private static final int MANY_ZEROS = 18;

  /// The extra bits of these three symbols.
  private static final int[] EXTRA_BITS = {2, 3, 7};

  private static final int LONGEST_IN_HEADER = 7;

  final HuffmanCode literals;
  final HuffmanCode distances;

  /// The code lengths as symbols of the header, each with its extra value above the lowest byte.
  private final int[] runs;

  private int runCount;
  private final int[] runCounts = new int[ORDER.length];
  private final HuffmanCode header;

  BlockCodes(int[] literalCounts, int[] distanceCounts) {
    literals = HuffmanTree.code(literalCounts, HuffmanCode.LONGEST);
    distances = HuffmanTree.code(distanceCounts, HuffmanCode.LONGEST);
    runs = new int[literalCounts.length + distanceCounts.length];
    addRuns(literals);
    addRuns(distances);
    header = HuffmanTree.code(runCounts, LONGEST_IN_HEADER);
  }

  private void addRuns(HuffmanCode code) {
    int used = code.used();
    int previous = -1;
    for (int start = 0; start < used; ) {
      int length = code.lengths[start];
      // A new length is written once, and then repeated.
      int plain = length == 0 || length == previous ? 0 : 1;
      int limit = Math.min(used, start + plain + (length == 0 ? 138 : 6));
      int end = start + 1;
      while (end < limit && code.lengths[end] == length) {
        end++;
      }
      addRun(length, plain, end - start - plain);
      previous = length;
      start = end;
    }
  }

  private void addRun(int length, int plain, int repeats) {
    for (int i = repeats < 3 ? plain + repeats : plain; i > 0; i--) {
      add(length, 0);
    }
    if (repeats >= 11) {
      add(MANY_ZEROS, repeats - 11);
    } else if (repeats >= 3) {
      add(length == 0 ? FEW_ZEROS : REPEAT, repeats - 3);
    }
  }

  private void add(int symbol, int extra) {
    runs[runCount++] = symbol | extra << Byte.SIZE;
    runCounts[symbol]++;
  }

  /// How many lengths of the header's own code are written.
  private int listed() {
    int listed = ORDER.length;
    while (listed > 4 && header.lengths[ORDER[listed - 1]] == 0) {
      listed--;
    }
    return listed;
  }

  int headerBits() {
    int bits = 5 + 5 + 4 + 3 * listed() + header.cost(runCounts);
    for (int i = 0; i < EXTRA_BITS.length; i++) {
      bits += EXTRA_BITS[i] * runCounts[REPEAT + i];
    }
    return bits;
  }

  void writeHeader(BitOutput out) {
    int listed = listed();
    out.write(literals.used() - 257, 5);
    out.write(distances.used() - 1, 5);
    out.write(listed - 4, 4);
    for (int i = 0; i < listed; i++) {
      out.write(header.lengths[ORDER[i]], 3);
    }
    for (int i = 0; i < runCount; i++) {
      int symbol = runs[i] & 0xff;
      header.write(symbol, out);
      if (symbol >= REPEAT) {
        out.write(runs[i] >>> Byte.SIZE, EXTRA_BITS[symbol - REPEAT]);
      }
    }
  }
}
