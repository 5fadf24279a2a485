package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;

/// Deflates streams one after another, on all processors: each in pieces of one size, some ahead of
/// the one that is written next.
///
/// The result depends on the content alone. The size of a piece is part of the canonical form, so
/// another one would change the hashes of wheels.
final class ParallelDeflater {
  static final int PIECE = 1 << 19;

  /// Small files go to another thread together, because waking it costs as much as deflating one.
  private static final int BATCH = 1 << 18;

  /// Each piece counts as this many more bytes, so that empty files fill a batch too.
  private static final int EACH = 1 << 10;

  private static final int AHEAD = 2 * Runtime.getRuntime().availableProcessors();

  /// Takes a stream's pieces in their order, each as it was and deflated.
  interface Sink {
    void write(byte[] piece, byte[] deflated, boolean last) throws IOException;
  }

  /// @param window what comes before the content, for matches that lie in it
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Piece(byte[] window, byte[] content, boolean last, Sink sink) {}

  private record Batch(List<Piece> pieces, FutureTask<List<byte[]>> deflated) {}

  private final Queue<Batch> begun = new ArrayDeque<>();

  private final List<Piece> waiting = new ArrayList<>();
  private int waitingBytes;

  static void deflate(InputStream in, OutputStream out) throws IOException {
    ParallelDeflater deflation = new ParallelDeflater();
    deflation.add(in, (_, deflated, _) -> out.write(deflated));
    deflation.finish();
  }

  /// Reads a stream to its end. Its last pieces may be written later, at the latest by [#finish].
  void add(InputStream in, Sink sink) throws IOException {
    byte[] before = {};
    do {
      byte[] window =
          Arrays.copyOfRange(
              before, Math.max(0, before.length - ChunkDeflater.WINDOW), before.length);
      byte[] content = in.readNBytes(PIECE);
      waiting.add(new Piece(window, content, content.length < PIECE, sink));
      waitingBytes += content.length + EACH;
      if (waitingBytes >= BATCH) {
        ForkJoinPool.commonPool().execute(begin().deflated);
        if (begun.size() > AHEAD) {
          writeNext();
        }
      }
      before = content;
    } while (before.length == PIECE);
  }

  void finish() throws IOException {
    Batch _ = begin();
    while (!begun.isEmpty()) {
      writeNext();
    }
  }

  /// Makes a batch of the pieces that wait.
  private Batch begin() {
    List<Piece> pieces = List.copyOf(waiting);
    waiting.clear();
    waitingBytes = 0;
    Batch batch = new Batch(pieces, new FutureTask<>(() -> deflated(pieces)));
    begun.add(batch);
    return batch;
  }

  private static List<byte[]> deflated(List<Piece> pieces) {
    return pieces.stream()
        .map(piece -> ChunkDeflater.deflate(piece.window, piece.content, piece.last))
        .toList();
  }

  /// While a thread of the pool is at the next batch, this one does those that come later.
  private void writeNext() throws IOException {
    Batch next = begun.element();
    for (Batch batch : begun) {
      if (!next.deflated.isDone()) {
        batch.deflated.run();
      }
    }
    begun.remove();
    List<byte[]> deflated = await(next);
    for (int i = 0; i < deflated.size(); i++) {
      Piece piece = next.pieces.get(i);
      piece.sink.write(piece.content, deflated.get(i), piece.last);
    }
  }

  private static List<byte[]> await(Batch batch) throws InterruptedIOException {
    try {
      return batch.deflated.get();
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
