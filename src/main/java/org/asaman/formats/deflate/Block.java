package org.asaman.formats.deflate;

import java.util.Arrays;

/// The literals and matches of one block, until it is written in its shortest form (RFC 1951,
/// 3.2.3).
final class Block {
  private static final int MOST_SYMBOLS = (1 << 14) - 1;

  /// With so many symbols, a block ends early if it has few matches and still packs well.
  private static final int HALF = 1 << 13;

  private static final int END = 256;
  private static final int LITERAL_CODES = 286;
  private static final int DISTANCE_CODES = 30;

  private static final int STORED = 0;
  private static final int FIXED = 1;
  private static final int DYNAMIC = 2;

  private static final HuffmanCode FIXED_LITERALS = fixedLiterals();
  private static final HuffmanCode FIXED_DISTANCES = fixedDistances();

  private static final byte[] LENGTH_CODES = codes(2);
  private static final byte[] NEAR_CODES = codes(1);

  /// A literal is its byte. A match has its distance above the lowest byte, and its length less 3
  /// in it.
  private final int[] symbols = new int[MOST_SYMBOLS];

  private final int[] literalCounts = new int[LITERAL_CODES];
  private final int[] distanceCounts = new int[DISTANCE_CODES];
  private int size;

  void addLiteral(int literal) {
    symbols[size++] = literal;
    literalCounts[literal]++;
  }

  void addMatch(int length, int distance) {
    int more = length - Matches.SHORTEST;
    symbols[size++] = distance << Byte.SIZE | more;
    literalCounts[END + 1 + lengthCode(more)]++;
    distanceCounts[distanceCode(distance - 1)]++;
  }

  /// Whether the block ends here, after so many bytes of input.
  boolean isFull(int bytes) {
    return size == MOST_SYMBOLS || (size == HALF && endsEarly(bytes));
  }

  private boolean endsEarly(int bytes) {
    int matches = 0;
    int bits = Byte.SIZE * size;
    for (int code = 0; code < DISTANCE_CODES; code++) {
      matches += distanceCounts[code];
      bits += distanceCounts[code] * (5 + distanceBits(code));
    }
    return matches < size / 2 && bits / Byte.SIZE < bytes / 2;
  }

  /// Writes the block, whose input reaches from `start` to `end`, and begins the next one.
  ///
  /// Storing wins only for fewer than two bytes a symbol, so a stored block is always short enough.
  void write(byte[] input, int start, int end, boolean last, BitOutput out) {
    literalCounts[END] = 1;
    BlockCodes own = new BlockCodes(literalCounts, distanceCounts);
    int fixed = bytes(FIXED_LITERALS, FIXED_DISTANCES, 0);
    int shortest = Math.min(fixed, bytes(own.literals, own.distances, own.headerBits()));
    out.reserve(shortest + 1);
    if (end - start + 4 <= shortest) {
      writeStored(input, start, end - start, last, out);
    } else if (fixed == shortest) {
      writeKind(FIXED, last, out);
      writeSymbols(FIXED_LITERALS, FIXED_DISTANCES, out);
    } else {
      writeKind(DYNAMIC, last, out);
      own.writeHeader(out);
      writeSymbols(own.literals, own.distances, out);
    }
    size = 0;
    Arrays.fill(literalCounts, 0);
    Arrays.fill(distanceCounts, 0);
  }

  static void writeStored(byte[] input, int start, int length, boolean last, BitOutput out) {
    out.reserve(length + 5);
    writeKind(STORED, last, out);
    out.align();
    out.write(~length << Short.SIZE | length, Integer.SIZE);
    out.copy(input, start, length);
  }

  private static void writeKind(int kind, boolean last, BitOutput out) {
    out.write(kind << 1 | (last ? 1 : 0), 3);
  }

  /// The size of the block with these codes.
  private int bytes(HuffmanCode literals, HuffmanCode distances, int headerBits) {
    int bits = 3 + headerBits + literals.cost(literalCounts) + distances.cost(distanceCounts);
    for (int code = 0; END + 1 + code < LITERAL_CODES; code++) {
      bits += literalCounts[END + 1 + code] * lengthBits(code);
    }
    for (int code = 0; code < DISTANCE_CODES; code++) {
      bits += distanceCounts[code] * distanceBits(code);
    }
    return Math.ceilDiv(bits, Byte.SIZE);
  }

  private void writeSymbols(HuffmanCode literals, HuffmanCode distances, BitOutput out) {
    for (int i = 0; i < size; i++) {
      int low = symbols[i] & 0xff;
      int distance = symbols[i] >>> Byte.SIZE;
      if (distance == 0) {
        literals.write(low, out);
      } else {
        int code = lengthCode(low);
        write(literals, END + 1 + code, low, lengthBits(code), out);
        code = distanceCode(distance - 1);
        write(distances, code, distance - 1, distanceBits(code), out);
      }
    }
    literals.write(END, out);
  }

  /// Writes a symbol, and then the lowest bits of the value that it stands for.
  private static void write(HuffmanCode code, int symbol, int value, int bits, BitOutput out) {
    int length = code.lengths[symbol];
    out.write(code.codes[symbol] | (value & ((1 << bits) - 1)) << length, length + bits);
  }

  private static int lengthBits(int code) {
    return code < 4 || code == 28 ? 0 : code / 4 - 1;
  }

  private static int distanceCode(int more) {
    return more < 256 ? NEAR_CODES[more] : NEAR_CODES[more >>> 7] + 2 * 7;
  }

  /// The code for each value below 256, where each power of two has `1 << bits` codes (3.2.5).
  private static byte[] codes(int bits) {
    byte[] codes = new byte[256];
    for (int value = 0; value < codes.length; value++) {
      int extra = Math.max(0, 31 - Integer.numberOfLeadingZeros(value) - bits);
      codes[value] = (byte) ((extra << bits) + (value >>> extra));
    }
    return codes;
  }

  private static int lengthCode(int more) {
    return more == 0xff ? 28 : LENGTH_CODES[more];
  }

  private static int distanceBits(int code) {
    return code < 2 ? 0 : code / 2 - 1;
  }

  private static HuffmanCode fixedLiterals() {
    int[] lengths = new int[288];
    Arrays.fill(lengths, 8);
    Arrays.fill(lengths, 144, 256, 9);
    Arrays.fill(lengths, 256, 280, 7);
    return new HuffmanCode(lengths);
  }

  private static HuffmanCode fixedDistances() {
    int[] lengths = new int[DISTANCE_CODES];
    Arrays.fill(lengths, 5);
    return new HuffmanCode(lengths);
  }
}
