package org.asaman.formats.archive;

import com.jcraft.jzlib.Deflater;
import com.jcraft.jzlib.GZIPException;
import com.jcraft.jzlib.JZlib;
import java.io.ByteArrayOutputStream;

/// Deflates one piece of a stream. What JZlib writes for exactly these calls is part of the
/// canonical form.
final class ChunkDeflater {
  /// The bytes before a piece that it can refer to.
  static final int WINDOW = 1 << 15;

  private static final int INPUT = 1 << 16;

  private ChunkDeflater() {}

  /// Unless the piece is the last one, it ends with an empty stored block.
  ///
  /// @param window the [#WINDOW] bytes before the piece; empty for the first piece
  static byte[] deflate(byte[] window, byte[] piece, boolean last) {
    try {
      Deflater deflater = new Deflater(6, 15, true);
      if (window.length > 0) {
        byte[] _ = deflate(deflater, window, JZlib.Z_SYNC_FLUSH);
      }
      return deflate(deflater, piece, last ? JZlib.Z_FINISH : JZlib.Z_SYNC_FLUSH);
    } catch (GZIPException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] deflate(Deflater deflater, byte[] input, int flush) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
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
    return out.toByteArray();
  }
}
