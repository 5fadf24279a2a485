package org.asaman.formats.archive;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;

/// Reads a byte range of a file without changing the channel's position.
final class FileRangeInputStream extends BulkReadInputStream {
  private final FileChannel channel;
  private final long end;
  private long position;

  FileRangeInputStream(FileChannel channel, long start, long end) {
    this.channel = channel;
    this.position = start;
    this.end = end;
  }

  /// Reads exactly `length` bytes at `position` into a little-endian buffer. The buffer is
  /// allocated up front, so `length` must be small.
  static ByteBuffer readFully(FileChannel channel, long position, int length) throws IOException {
    byte[] bytes = new byte[length];
    int _ =
        new FileRangeInputStream(channel, position, position + length).readNBytes(bytes, 0, length);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (position >= end) {
      return -1;
    }
    int bytesToRead = (int) Math.min(length, end - position);
    int n = channel.read(ByteBuffer.wrap(bytes, offset, bytesToRead), position);
    if (n < 0) {
      throw new EOFException("the file became shorter while it was read");
    }
    position += n;
    return n;
  }
}
