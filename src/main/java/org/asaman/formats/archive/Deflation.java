package org.asaman.formats.archive;

import com.jcraft.jzlib.Deflater;
import com.jcraft.jzlib.JZlib;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;

/// Deflates streams one after another, on all processors: each in pieces of one size, some ahead of
/// the one that is written next.
///
/// The result depends on the content alone, since a library in Java does it. It is part of the
/// canonical form: any change here changes the hashes of wheels.
final class Deflation {
  static final int PIECE = 1 << 19;

  private static final int LEVEL = 6;
  private static final int WINDOW_BITS = 15;

  /// The library's choices may depend on where its input ends.
  private static final int INPUT = 1 << 16;

  private static final int AHEAD = 2 * Runtime.getRuntime().availableProcessors();

  /// Takes a stream's pieces in their order, each as it was and deflated.
  interface Sink {
    void write(byte[] piece, byte[] deflated, boolean last) throws IOException;
  }

  private interface Writer {
    void write(byte[] deflated) throws IOException;
  }

  private record Piece(FutureTask<byte[]> deflated, Writer writer) {}

  private final Queue<Piece> begun = new ArrayDeque<>();

  static void deflate(InputStream in, OutputStream out) throws IOException {
    Deflation deflation = new Deflation();
    deflation.add(in, (_, deflated, _) -> out.write(deflated));
    deflation.finish();
  }

  /// Reads a stream to its end. Its last pieces may be written later, at the latest by [#finish].
  void add(InputStream in, Sink sink) throws IOException {
    byte[] before = {};
    do {
      byte[] window =
          Arrays.copyOfRange(
              before, Math.max(0, before.length - (1 << WINDOW_BITS)), before.length);
      byte[] content = in.readNBytes(PIECE);
      boolean ends = content.length < PIECE;
      FutureTask<byte[]> deflated = new FutureTask<>(() -> deflated(window, content, ends));
      ForkJoinPool.commonPool().execute(deflated);
      begun.add(new Piece(deflated, packed -> sink.write(content, packed, ends)));
      if (begun.size() > AHEAD) {
        writeNext();
      }
      before = content;
    } while (before.length == PIECE);
  }

  void finish() throws IOException {
    while (!begun.isEmpty()) {
      writeNext();
    }
  }

  /// @param window what comes before the piece, for matches that lie in it
  private static byte[] deflated(byte[] window, byte[] piece, boolean last) throws IOException {
    if (window.length + piece.length == 0) {
      return new byte[] {3, 0}; // many files are empty, and the library is made for more
    }
    Deflater deflater = new Deflater(LEVEL, WINDOW_BITS, true);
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
        int status = deflater.deflate(ends ? flush : JZlib.Z_NO_FLUSH);
        if (status == JZlib.Z_STREAM_ERROR || status == JZlib.Z_DATA_ERROR) {
          throw new IllegalStateException("deflate failed with status " + status);
        }
        out.write(output, 0, deflater.getNextOutIndex());
      } while (deflater.getAvailOut() == 0);
      from += length;
    } while (!ends);
  }

  /// While a thread of the pool is at the next piece, this one does those that come later.
  private void writeNext() throws IOException {
    Piece next = begun.element();
    for (Piece piece : begun) {
      if (!next.deflated.isDone()) {
        piece.deflated.run();
      }
    }
    begun.remove();
    try {
      next.writer.write(next.deflated.get());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(e);
    }
  }
}
