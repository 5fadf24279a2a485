package org.asaman.formats.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/// The content of an archive member whose size is known from its header. Most members are small, so
/// this stream uses the size to avoid oversized buffers.
abstract class FixedSizeInputStream extends BulkReadInputStream {
  private static final int MAX_BUFFER_BYTES = 1 << 16;

  /// The size in a member's header is untrusted, so at most this much is allocated before the data
  /// is read.
  private static final int MAX_PREALLOCATED_BYTES = 1 << 20;

  /// The number of unread bytes, according to the archive member's header. If the archive is
  /// truncated, a later read throws.
  long remainingBytes;

  FixedSizeInputStream(long size) {
    this.remainingBytes = size;
  }

  @Override
  public final byte[] readNBytes(int maxBytes) throws IOException {
    if (remainingBytes == 0 || Math.min(maxBytes, remainingBytes) > MAX_PREALLOCATED_BYTES) {
      return super.readNBytes(remainingBytes == 0 ? Math.min(maxBytes, 1) : maxBytes);
    }
    byte[] bytes = new byte[(int) Math.min(maxBytes, remainingBytes)];
    int length = readNBytes(bytes, 0, bytes.length);
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  @Override
  public final long transferTo(OutputStream out) throws IOException {
    byte[] buffer = new byte[Math.clamp(remainingBytes, 1, MAX_BUFFER_BYTES)];
    long totalBytes = 0;
    for (int n = read(buffer); n >= 0; n = read(buffer)) {
      out.write(buffer, 0, n);
      totalBytes += n;
    }
    return totalBytes;
  }
}
