package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CancellationException;

/// A stream within a limit of size; its failures become refusals.
final class SizeLimitedInputStream extends BulkInputStream {
  private final InputStream in;
  private final ArchiveReadContext reading;
  private long left;

  SizeLimitedInputStream(InputStream in, long limit, ArchiveReadContext reading) {
    this.in = in;
    this.left = limit;
    this.reading = reading;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) {
    int n;
    try {
      n = in.read(bytes, offset, length);
    } catch (IOException e) {
      throw damaged(reading, e);
    }
    left -= Math.max(n, 0);
    reading.refuseIf(left < 0, "", "expands past the limit for an archive of this size");
    return n;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  static RuntimeException damaged(ArchiveReadContext reading, IOException e) {
    if (Thread.currentThread().isInterrupted()) {
      return new CancellationException("interrupted while reading an archive");
    }
    String why = e.getMessage();
    return reading.refused(
        "is damaged or cut short" + (why == null || why.isBlank() ? "" : ": " + why));
  }
}
