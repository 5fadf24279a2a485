package org.asaman.formats.deflate;

import java.util.Arrays;

/// Collects bits into bytes, the lowest bit first.
final class BitOutput {
  private byte[] bytes;
  private int size;

  /// Fewer than 32 bits that are not in the array yet.
  private long waiting;

  private int waitingCount;

  BitOutput(int expectedBytes) {
    bytes = new byte[expectedBytes];
  }

  /// Makes room for so many more bytes. The methods that write do not.
  void reserve(int more) {
    int needed = size + more + Long.BYTES;
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * bytes.length));
    }
  }

  /// Writes at most 32 bits.
  void write(int bits, int count) {
    long all = waiting | (bits & 0xffff_ffffL) << waitingCount;
    waitingCount += count;
    if (waitingCount >= Integer.SIZE) {
      bytes[size] = (byte) all;
      bytes[size + 1] = (byte) (all >>> 8);
      bytes[size + 2] = (byte) (all >>> 16);
      bytes[size + 3] = (byte) (all >>> 24);
      size += Integer.BYTES;
      all >>>= Integer.SIZE;
      waitingCount -= Integer.SIZE;
    }
    waiting = all;
  }

  /// Fills the last byte with zeros.
  void align() {
    for (; waitingCount > 0; waitingCount -= Byte.SIZE) {
      bytes[size++] = (byte) waiting;
      waiting >>>= Byte.SIZE;
    }
    waitingCount = 0;
  }

  /// Copies bytes, starting at the next whole byte.
  void copy(byte[] from, int start, int length) {
    align();
    System.arraycopy(from, start, bytes, size, length);
    size += length;
  }

  byte[] toBytes() {
    align();
    return Arrays.copyOf(bytes, size);
  }
}
