package org.asaman.formats.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;

/// Reads small header fields from a byte range of a file, buffering them to save system calls.
final class ZipHeaderBuffer {
  private final InputStream in;
  private long position;

  ZipHeaderBuffer(FileChannel channel, long start, long end, int readAheadBytes) {
    this.in =
        new BufferedInputStream(new FileRangeInputStream(channel, start, end), readAheadBytes);
    this.position = start;
  }

  long position() {
    return position;
  }

  /// Reads the next `maxBytes` bytes, or fewer if the range ends first.
  byte[] read(int maxBytes) throws IOException {
    byte[] bytes = in.readNBytes(maxBytes);
    position += bytes.length;
    return bytes;
  }
}
