package org.asaman.formats.archive;

import com.jcraft.jzlib.Deflater;
import com.jcraft.jzlib.GZIPException;
import com.jcraft.jzlib.JZlib;
import java.io.ByteArrayOutputStream;

/// Deflates one chunk of a stream with JZlib, a pure Java port of zlib.
///
/// Do not change the calls to JZlib. Different calls can produce different compressed bytes, which
/// would change the hashes of built wheels.
final class ChunkDeflater {
  /// The size of the deflate window: how many preceding bytes a chunk can refer back to.
  static final int WINDOW_SIZE = 1 << 15;

  private static final int BUFFER_SIZE = 1 << 16;

  private ChunkDeflater() {}

  /// Deflates `chunk`. Except for the last chunk, the output ends with an empty stored block (a
  /// sync flush), so that the next chunk can be appended.
  ///
  /// @param window the [#WINDOW_SIZE] bytes that precede the chunk, or empty for the first chunk
  static byte[] deflate(byte[] window, byte[] chunk, boolean isLast) {
    try {
      Deflater deflater = new Deflater(6, 15, true);
      if (window.length > 0) {
        byte[] _ = deflate(deflater, window, JZlib.Z_SYNC_FLUSH);
      }
      return deflate(deflater, chunk, isLast ? JZlib.Z_FINISH : JZlib.Z_SYNC_FLUSH);
    } catch (GZIPException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] deflate(Deflater deflater, byte[] input, int flushMode) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    byte[] buffer = new byte[Math.min(BUFFER_SIZE, 2 * input.length + 64)];
    int offset = 0;
    boolean isEndOfInput;
    do {
      int length = Math.min(BUFFER_SIZE, input.length - offset);
      isEndOfInput = length < BUFFER_SIZE;
      deflater.setInput(input, offset, length, false);
      do {
        deflater.setOutput(buffer);
        deflater.deflate(isEndOfInput ? flushMode : JZlib.Z_NO_FLUSH);
        out.write(buffer, 0, deflater.getNextOutIndex());
      } while (deflater.getAvailOut() == 0);
      offset += length;
    } while (!isEndOfInput);
    return out.toByteArray();
  }
}
