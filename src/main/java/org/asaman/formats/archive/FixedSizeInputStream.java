package org.asaman.formats.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/// The content of a member, whose header states its size. Most members are small, so buffers are no
/// larger than needed.
abstract class FixedSizeInputStream extends BulkInputStream {
  private static final int BUFFER = 1 << 16;

  /// The header is untrusted, so no more than this is allocated before it is read.
  private static final int MOST_AHEAD = 1 << 20;

  /// The bytes that are still to come. If they are not there, reading fails.
  abstract long left();

  @Override
  public final byte[] readNBytes(int most) throws IOException {
    if (left() == 0 || Math.min(most, left()) > MOST_AHEAD) {
      return super.readNBytes(left() == 0 ? Math.min(most, 1) : most);
    }
    byte[] bytes = new byte[(int) Math.min(most, left())];
    int length = readNBytes(bytes, 0, bytes.length);
    return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
  }

  @Override
  public final long transferTo(OutputStream out) throws IOException {
    byte[] buffer = new byte[Math.clamp(left(), 1, BUFFER)];
    long sum = 0;
    for (int n = read(buffer); n >= 0; n = read(buffer)) {
      out.write(buffer, 0, n);
      sum += n;
    }
    return sum;
  }
}
