package org.asaman.formats.deflate;

/// A prefix code, which its lengths determine (RFC 1951, 3.2.2).
final class HuffmanCode {
  static final int LONGEST = 15;

  /// The bits of each symbol's code; 0 if it has none.
  final int[] lengths;

  /// The code of each symbol, in the order in which its bits are written.
  final int[] codes;

  HuffmanCode(int[] lengths) {
    this.lengths = lengths;
    this.codes = new int[lengths.length];
    int[] counts = new int[LONGEST + 1];
    for (int length : lengths) {
      counts[length]++;
    }
    int[] next = new int[LONGEST + 1];
    for (int length = 2; length <= LONGEST; length++) {
      next[length] = (next[length - 1] + counts[length - 1]) << 1;
    }
    for (int symbol = 0; symbol < lengths.length; symbol++) {
      int length = lengths[symbol];
      if (length > 0) {
        codes[symbol] = Integer.reverse(next[length]++) >>> (Integer.SIZE - length);
      }
    }
  }

  /// The number of symbols up to the last one that has a code.
  int used() {
    int used = lengths.length;
    while (lengths[used - 1] == 0) {
      used--;
    }
    return used;
  }

  /// The bits that the symbols take, if each occurs so often.
  int cost(int[] counts) {
    int bits = 0;
    for (int symbol = 0; symbol < counts.length; symbol++) {
      bits += counts[symbol] * lengths[symbol];
    }
    return bits;
  }

  void write(int symbol, BitOutput out) {
    out.write(codes[symbol], lengths[symbol]);
  }
}
