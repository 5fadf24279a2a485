package org.asaman.formats.deflate;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds the earlier text that is most like the text at a position.
///
/// The candidates are the nearest positions whose first three bytes have the same hash. A match is
/// one number: its distance, and below that [#LENGTH_BITS] bits for its length. 0 is no match.
final class Matches {
  static final int SHORTEST = 3;
  static final int LONGEST = 258;
  static final int WINDOW = 1 << 15;

  /// JZlib keeps so many bytes ahead of the position in its buffer of two windows.
  static final int AHEAD = LONGEST + SHORTEST + 1;

  static final int FARTHEST = WINDOW - AHEAD;

  /// The search reads so many bytes beyond the end of the text. They make no difference.
  static final int PADDING = Long.BYTES;

  private static final int LENGTH_BITS = 9;

  /// The shortest matches are not worth a longer distance.
  private static final int FARTHEST_SHORT = 4096;

  private static final int TRIES = 128;

  /// With a known match of this length, the search gets a quarter of the tries.
  private static final int GOOD = 8;

  /// A match of this length ends the search.
  private static final int LONG_ENOUGH = 128;

  private static final int HASHES = 1 << 15;
  private static final int HASH_SHIFT = 5;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// Copying is quick with every compiler of the JVM, and `Arrays.fill` is not.
  private static final int[] NONE = new int[HASHES];

  /// The last position of each hash. Position 0 is never a candidate, so it stands for none.
  private final int[] latest = new int[HASHES];

  /// For each position, how far back the previous one with its hash is.
  private char[] steps = {};

  private byte[] text = {};
  private int end;

  static int length(int match) {
    return match & ((1 << LENGTH_BITS) - 1);
  }

  static int distance(int match) {
    return match >>> LENGTH_BITS;
  }

  /// Links the positions of a text. The two before `start` are left out.
  void index(byte[] text, int start, int end) {
    this.text = text;
    this.end = end;
    if (steps.length < end) {
      steps = new char[Math.max(end, 2 * steps.length)];
    }
    System.arraycopy(NONE, 0, latest, 0, HASHES);
    link(0, start - 2);
    link(start, end - 2);
  }

  private void link(int from, int to) {
    byte[] text = this.text;
    int[] latest = this.latest;
    char[] steps = this.steps;
    int hash = (text[from] & 0xff) << HASH_SHIFT ^ (text[from + 1] & 0xff);
    for (int position = from; position < to; position++) {
      hash = (hash << HASH_SHIFT ^ (text[position + 2] & 0xff)) & (HASHES - 1);
      steps[position] = (char) Math.min(position - latest[hash], WINDOW);
      latest[hash] = position;
    }
  }

  /// The longest match at a position; 0 if none is longer than `known` bytes.
  ///
  /// @param dropped no candidate at or before it counts
  int longest(int position, int known, int dropped) {
    int best = Math.max(known, SHORTEST - 1);
    int most = Math.min(LONGEST, end - position);
    if (most <= best) {
      return 0;
    }
    byte[] text = this.text;
    char[] steps = this.steps;
    int candidate = position - steps[position];
    // Only the nearest candidate may be as far away as FARTHEST itself.
    int limit = Math.max(dropped, position - FARTHEST);
    if (candidate <= dropped || candidate < limit) {
      return 0;
    }
    // A longer match also has the four bytes that end one byte after the best one so far.
    int tail = Math.max(best - 3, 0);
    int mask = best < SHORTEST ? 0xff_ffff : -1;
    int wanted = (int) INTS.get(text, position + tail);
    int distance = 0;
    int tries = known < GOOD ? TRIES : TRIES / 4;
    do {
      if ((((int) INTS.get(text, candidate + tail) ^ wanted) & mask) == 0) {
        int length = 0;
        long difference;
        do {
          difference =
              (long) LONGS.get(text, candidate + length)
                  ^ (long) LONGS.get(text, position + length);
          length += Long.numberOfTrailingZeros(difference) >>> 3;
        } while (difference == 0 && length < most);
        length = Math.min(length, most);
        if (length > best) {
          best = length;
          distance = position - candidate;
          if (length >= Math.min(LONG_ENOUGH, most)) {
            break;
          }
          tail = length - 3;
          mask = -1;
          wanted = (int) INTS.get(text, position + tail);
        }
      }
      candidate -= steps[candidate];
    } while (candidate > limit && --tries > 0);
    boolean poor = distance == 0 || (best == SHORTEST && distance > FARTHEST_SHORT);
    return poor ? 0 : distance << LENGTH_BITS | best;
  }
}
