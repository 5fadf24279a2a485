package org.asaman.formats.archive;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Removes the skippable frames from a zstd stream (RFC 8878), because the decoder rejects them.
/// Container image layers in the `zstd:chunked` format store their index in such frames.
final class ZstdSkippableFrameFilter extends BulkReadInputStream {
  private static final int FRAME_MAGIC = 0xfd2fb528;
  private static final int MAX_BLOCK_BYTES = 128 << 10;
  private static final int RUN_LENGTH_BLOCK = 1;

  /// The largest zstd window size that the decoder supports. It is enough for files compressed with
  /// `zstd -19`.
  private static final long MAX_WINDOW_BYTES = 8 << 20;

  private final InputStream in;
  private final ArchiveValidationRules rules;

  /// The bytes that `read` returns next. Holds either a zstd frame header or one block. The
  /// capacity allows for a 3-byte block header and a 4-byte checksum.
  private final ByteBuffer buffer = ByteBuffer.allocate(3 + MAX_BLOCK_BYTES + 4).limit(0);

  private boolean inFrame;
  private int checksumSize;

  ZstdSkippableFrameFilter(InputStream in, ArchiveValidationRules rules) {
    this.in = in;
    this.rules = rules;
  }

  static boolean hasZstdMagic(ByteBuffer firstBytes) {
    if (firstBytes.remaining() < Integer.BYTES) {
      return false;
    }
    int magic = firstBytes.duplicate().order(ByteOrder.LITTLE_ENDIAN).getInt();
    return magic == FRAME_MAGIC || isSkippable(magic);
  }

  private static boolean isSkippable(int magic) {
    return (magic & ~0xf) == 0x184d2a50;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (!buffer.hasRemaining()) {
      buffer.clear();
      if (inFrame) {
        copyBlock();
      } else {
        startNextFrame();
      }
      if (!buffer.flip().hasRemaining()) {
        return -1;
      }
    }
    int n = Math.min(length, buffer.remaining());
    buffer.get(bytes, offset, n);
    return n;
  }

  private void startNextFrame() throws IOException {
    for (int firstByte = in.read(); firstByte >= 0; firstByte = in.read()) {
      buffer.put((byte) firstByte);
      int magic = firstByte | ((int) copyNumber(3) << 8);
      if (magic == FRAME_MAGIC) {
        copyFrameHeader();
        return;
      }
      if (!isSkippable(magic)) {
        throw new IOException("there are bytes after the compressed stream");
      }
      in.skipNBytes(copyNumber(4));
      buffer.clear();
    }
  }

  private void copyFrameHeader() throws IOException {
    int flags = (int) copyNumber(1);
    boolean isSingleSegment = (flags & 0x20) != 0;
    int windowDescriptor = (int) copyNumber(isSingleSegment ? 0 : 1);
    copyBytes((1 << (flags & 3)) / 2); // the frame's dictionary ID: 0, 1, 2 or 4 bytes
    int sizeFlag = flags >> 6;
    long contentSize = copyNumber(sizeFlag == 0 && !isSingleSegment ? 0 : 1 << sizeFlag);
    long windowSize =
        isSingleSegment
            ? contentSize
            : (8L + (windowDescriptor & 7)) << (7 + (windowDescriptor >> 3));
    if (Long.compareUnsigned(windowSize, MAX_WINDOW_BYTES) > 0) {
      throw rules.badArchive(
          "",
          "needs a zstd window above the limit of 8 MiB; compress it without --long and --ultra",
          Message.of("cannot use " + rules.archiveName())
              .withCause("its zstd compression window is larger than the supported 8 MiB")
              .withHints(Hint.of("compress it again with gzip, or with zstd's default settings")));
    }
    checksumSize = (flags & 4) == 0 ? 0 : 4;
    inFrame = true;
  }

  private void copyBlock() throws IOException {
    int header = (int) copyNumber(3);
    int size = header >> 3;
    if (size > MAX_BLOCK_BYTES) {
      throw new IOException("a zstd block is too large");
    }
    copyBytes(((header >> 1) & 3) == RUN_LENGTH_BLOCK ? 1 : size);
    inFrame = (header & 1) == 0;
    copyBytes(inFrame ? 0 : checksumSize);
  }

  /// Copies a little-endian integer of `size` bytes from the input to the buffer, and returns its
  /// value.
  private long copyNumber(int size) throws IOException {
    copyBytes(size);
    long number = 0;
    for (int i = 1; i <= size; i++) {
      number = (number << 8) | Byte.toUnsignedLong(buffer.get(buffer.position() - i));
    }
    return number;
  }

  private void copyBytes(int size) throws IOException {
    byte[] bytes = in.readNBytes(size);
    if (bytes.length < size) {
      throw new EOFException();
    }
    buffer.put(bytes);
  }
}
