package org.asaman.formats.archive;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/// Reads the small fields in a range of a file with few system calls.
final class BufferedHeaderReader {
  private final FileChannel channel;
  private final long end;
  private final int ahead;
  private long position;
  private byte[] buffer = {};
  private int used;

  /// @param ahead how many bytes to read at once
  BufferedHeaderReader(FileChannel channel, long start, long end, int ahead) {
    this.channel = channel;
    this.position = start;
    this.end = Math.max(start, end);
    this.ahead = ahead;
  }

  long position() {
    return position;
  }

  /// The next bytes. They are fewer only at the end of the range.
  byte[] take(int wanted) throws IOException {
    int length = (int) Math.min(wanted, end - position);
    if (length > buffer.length - used) {
      buffer =
          FileRangeInputStream.readFully(
                  channel, position, (int) Math.min(Math.max(length, ahead), end - position))
              .array();
      used = 0;
    }
    position += length;
    used += length;
    return Arrays.copyOfRange(buffer, used - length, used);
  }
}
