package org.asaman.formats.archive;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A zstd stream (RFC 8878) without its skippable frames, which the decoder rejects. Layers in the
/// format `zstd:chunked` keep their index in such frames.
final class ZstdSkippableFrameFilter extends BulkInputStream {
  private static final int FRAME = 0xfd2fb528;
  private static final int LARGEST_BLOCK = 128 << 10;
  private static final int RUN_LENGTH_BLOCK = 1;

  /// The decoder's limit, and enough for `zstd -19`.
  private static final long LARGEST_WINDOW = 8 << 20;

  private final InputStream in;
  private final ArchiveReadContext reading;

  /// One frame header, or one block with its header and the checksum after it.
  private final ByteBuffer piece = ByteBuffer.allocate(3 + LARGEST_BLOCK + 4).limit(0);

  private boolean inFrame;
  private int checksumSize;

  ZstdSkippableFrameFilter(InputStream in, ArchiveReadContext reading) {
    this.in = in;
    this.reading = reading;
  }

  static boolean begins(ByteBuffer start) {
    if (start.remaining() < Integer.BYTES) {
      return false;
    }
    int magic = start.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt();
    return magic == FRAME || isSkippable(magic);
  }

  private static boolean isSkippable(int magic) {
    return (magic & ~0xf) == 0x184d2a50;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!piece.hasRemaining()) {
      piece.clear();
      if (inFrame) {
        block();
      } else {
        nextFrame();
      }
      if (!piece.flip().hasRemaining()) {
        return -1;
      }
    }
    int n = Math.min(length, piece.remaining());
    piece.get(bytes, offset, n);
    return n;
  }

  private void nextFrame() throws IOException {
    for (int first = in.read(); first >= 0; first = in.read()) {
      piece.put((byte) first);
      int magic = first | ((int) number(3) << 8);
      if (magic == FRAME) {
        header();
        return;
      }
      if (!isSkippable(magic)) {
        throw new IOException("there are bytes after the compressed stream");
      }
      in.skipNBytes(number(4));
      piece.clear();
    }
  }

  private void header() throws IOException {
    int flags = (int) number(1);
    boolean oneSegment = (flags & 0x20) != 0;
    int descriptor = (int) number(oneSegment ? 0 : 1);
    copy((1 << (flags & 3)) / 2); // the ID of a dictionary
    int sizeFlag = flags >> 6;
    long contentSize = number(sizeFlag == 0 && !oneSegment ? 0 : 1 << sizeFlag);
    long window = oneSegment ? contentSize : (8L + (descriptor & 7)) << (7 + (descriptor >> 3));
    reading.refuseIf(
        Long.compareUnsigned(window, LARGEST_WINDOW) > 0,
        "",
        "needs a zstd window above the limit of 8 MiB; compress it without --long and --ultra");
    checksumSize = (flags & 4) == 0 ? 0 : 4;
    inFrame = true;
  }

  private void block() throws IOException {
    int header = (int) number(3);
    int size = header >> 3;
    if (size > LARGEST_BLOCK) {
      throw new IOException("a zstd block is too large");
    }
    copy(((header >> 1) & 3) == RUN_LENGTH_BLOCK ? 1 : size);
    inFrame = (header & 1) == 0;
    copy(inFrame ? 0 : checksumSize);
  }

  /// Copies a little-endian number, and returns it.
  private long number(int size) throws IOException {
    copy(size);
    long number = 0;
    for (int i = 1; i <= size; i++) {
      number = (number << 8) | Byte.toUnsignedLong(piece.get(piece.position() - i));
    }
    return number;
  }

  private void copy(int size) throws IOException {
    byte[] bytes = in.readNBytes(size);
    if (bytes.length < size) {
      throw new EOFException();
    }
    piece.put(bytes);
  }
}
