package org.asaman.formats.archive;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/// Reads small header fields from a byte range of a file, buffering them to save system calls.
final class ZipHeaderBuffer {
  private final FileChannel channel;
  private final long end;
  private final int readAheadBytes;
  private long position;
  private byte[] buffer = {};
  private int bufferOffset;

  ZipHeaderBuffer(FileChannel channel, long start, long end, int readAheadBytes) {
    this.channel = channel;
    this.position = start;
    this.end = Math.max(start, end);
    this.readAheadBytes = readAheadBytes;
  }

  long position() {
    return position;
  }

  /// Reads the next `maxBytes` bytes, or fewer if the range ends first.
  byte[] read(int maxBytes) throws IOException {
    int length = (int) Math.min(maxBytes, end - position);
    if (length > buffer.length - bufferOffset) {
      buffer =
          FileRangeInputStream.readFully(
                  channel,
                  position,
                  (int) Math.min(Math.max(length, readAheadBytes), end - position))
              .array();
      bufferOffset = 0;
    }
    position += length;
    bufferOffset += length;
    return Arrays.copyOfRange(buffer, bufferOffset - length, bufferOffset);
  }
}
