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

/// Deflates a sequence of streams on all processors. Each stream is split into fixed-size chunks,
/// which are compressed concurrently and written in order.
///
/// The output does not depend on the number of threads. It does depend on [#CHUNK_SIZE], so
/// changing that would change the hashes of built wheels.
final class ParallelDeflater {
  static final int CHUNK_SIZE = 1 << 19;

  /// Small files are compressed in batches of at least this size. Waking a worker thread for each
  /// small file would take as long as compressing the file.
  private static final int MIN_BATCH_BYTES = 1 << 18;

  /// Each chunk counts this many extra bytes toward [#MIN_BATCH_BYTES]. Otherwise a batch could
  /// collect an unlimited number of empty files.
  private static final int CHUNK_OVERHEAD_BYTES = 1 << 10;

  private static final int MAX_BATCHES_IN_FLIGHT = 2 * Runtime.getRuntime().availableProcessors();

  /// Receives the chunks of a stream in order, both uncompressed and deflated.
  interface ChunkSink {
    void write(byte[] chunk, byte[] deflated, boolean isLast) throws IOException;
  }

  /// A chunk to compress.
  ///
  /// @param window the bytes that precede `content`, which deflate can refer back to
  @SuppressWarnings("ArrayRecordComponent") // The record's equals() is never used.
  private record Chunk(byte[] window, byte[] content, boolean isLast, ChunkSink sink) {}

  private record Batch(List<Chunk> chunks, FutureTask<List<byte[]>> task) {}

  private final Queue<Batch> batchesInFlight = new ArrayDeque<>();

  private final List<Chunk> pendingChunks = new ArrayList<>();
  private int pendingBytes;

  static void deflate(InputStream in, OutputStream out) throws IOException {
    ParallelDeflater deflater = new ParallelDeflater();
    deflater.add(in, (_, deflated, _) -> out.write(deflated));
    deflater.finish();
  }

  /// Reads all of `in` and queues it for compression. Some chunks may not reach `sink` until
  /// [#finish] is called.
  void add(InputStream in, ChunkSink sink) throws IOException {
    byte[] previousContent = {};
    do {
      byte[] window =
          Arrays.copyOfRange(
              previousContent,
              Math.max(0, previousContent.length - ChunkDeflater.WINDOW_SIZE),
              previousContent.length);
      byte[] content = in.readNBytes(CHUNK_SIZE);
      pendingChunks.add(new Chunk(window, content, content.length < CHUNK_SIZE, sink));
      pendingBytes += content.length + CHUNK_OVERHEAD_BYTES;
      if (pendingBytes >= MIN_BATCH_BYTES) {
        ForkJoinPool.commonPool().execute(enqueueBatch().task);
        if (batchesInFlight.size() > MAX_BATCHES_IN_FLIGHT) {
          writeOldestBatch();
        }
      }
      previousContent = content;
    } while (previousContent.length == CHUNK_SIZE);
  }

  void finish() throws IOException {
    Batch _ = enqueueBatch();
    while (!batchesInFlight.isEmpty()) {
      writeOldestBatch();
    }
  }

  /// Moves the pending chunks into a new batch at the end of `batchesInFlight`. Does not start
  /// compressing them.
  private Batch enqueueBatch() {
    List<Chunk> chunks = List.copyOf(pendingChunks);
    pendingChunks.clear();
    pendingBytes = 0;
    Batch batch = new Batch(chunks, new FutureTask<>(() -> deflateChunks(chunks)));
    batchesInFlight.add(batch);
    return batch;
  }

  private static List<byte[]> deflateChunks(List<Chunk> chunks) {
    return chunks.stream()
        .map(chunk -> ChunkDeflater.deflate(chunk.window, chunk.content, chunk.isLast))
        .toList();
  }

  /// Writes the oldest batch once it is compressed. Until then, the calling thread helps by
  /// compressing batches that no pool thread has started.
  private void writeOldestBatch() throws IOException {
    Batch oldestBatch = batchesInFlight.element();
    for (Batch batch : batchesInFlight) {
      if (!oldestBatch.task.isDone()) {
        batch.task.run();
      }
    }
    batchesInFlight.remove();
    List<byte[]> deflatedChunks = await(oldestBatch);
    for (int i = 0; i < deflatedChunks.size(); i++) {
      Chunk chunk = oldestBatch.chunks.get(i);
      chunk.sink.write(chunk.content, deflatedChunks.get(i), chunk.isLast);
    }
  }

  private static List<byte[]> await(Batch batch) throws InterruptedIOException {
    try {
      return batch.task.get();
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
