package org.asaman.formats.deflate;

import com.jcraft.jzlib.Deflater;
import com.jcraft.jzlib.JZlib;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/// Defines the canonical bytes of a piece: what JZlib writes for exactly these calls.
final class Reference {
  private static final int INPUT = 1 << 16;

  private Reference() {}

  static byte[] deflate(byte[] window, byte[] piece, boolean last) throws IOException {
    Deflater deflater = new Deflater(6, 15, true);
    if (window.length > 0) {
      deflate(deflater, window, JZlib.Z_SYNC_FLUSH, OutputStream.nullOutputStream());
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    deflate(deflater, piece, last ? JZlib.Z_FINISH : JZlib.Z_SYNC_FLUSH, out);
    return out.toByteArray();
  }

  private static void deflate(Deflater deflater, byte[] input, int flush, OutputStream out)
      throws IOException {
    byte[] output = new byte[Math.min(INPUT, 2 * input.length + 64)];
    int from = 0;
    boolean ends;
    do {
      int length = Math.min(INPUT, input.length - from);
      ends = length < INPUT;
      deflater.setInput(input, from, length, false);
      do {
        deflater.setOutput(output);
        deflater.deflate(ends ? flush : JZlib.Z_NO_FLUSH);
        out.write(output, 0, deflater.getNextOutIndex());
      } while (deflater.getAvailOut() == 0);
      from += length;
    } while (!ends);
  }
}
