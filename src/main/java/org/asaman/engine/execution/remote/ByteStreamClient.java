package org.asaman.engine.execution.remote;

import com.google.bytestream.ByteStreamGrpc;
import com.google.bytestream.ReadRequest;
import com.google.bytestream.ReadResponse;
import com.google.bytestream.WriteRequest;
import com.google.bytestream.WriteResponse;
import com.google.protobuf.ByteString;
import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.BulkInputStream;
import org.asaman.formats.digest.Digest;

/// Large content, over the byte streams of a server; a download that breaks goes on where it was.
record ByteStreamClient(GrpcConnection connection, RemoteCapabilities facts, CacheStore store) {
  /// The least that a call brings in its time.
  private static final long ENOUGH = 1_000_000;

  /// What the name of content begins with.
  private String prefix() {
    return connection.instance().isEmpty() ? "" : connection.instance() + "/";
  }

  /// Sends content, compressed where the server takes that and nothing went wrong before.
  void send(UploadBlob blob) throws InterruptedException {
    for (int failures = 0; ; ) {
      try {
        send(blob, facts.zstdStreams() && failures == 0);
        connection.sent.add(blob.digest().size());
        connection.retry.answered();
        return;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.ALREADY_EXISTS) {
          return;
        }
        connection.retry.failed("the content that a build needs", e, ++failures);
      } catch (IOException e) {
        throw CasClient.unreadable(e);
      }
    }
  }

  private void send(UploadBlob blob, boolean compressed) throws IOException {
    String form = compressed ? "/compressed-blobs/zstd/" : "/blobs/";
    String resource = prefix() + "uploads/" + UUID.randomUUID() + form + blob.digest();
    WriteCall call = new WriteCall(connection, resource);
    try (InputStream in = blob.content().get()) {
      OutputStream out = compressed ? new ZstdOutputStream(call) : call;
      in.transferTo(out);
      out.close();
      // Who has the content already answers -1, and of what was compressed the size of either form.
      long size = blob.digest().size();
      if (!compressed && call.committed != size && call.committed != -1) {
        throw GrpcRetrier.failure(
            Status.DATA_LOSS, "it kept " + call.committed + " of " + size + " bytes");
      }
    } finally {
      call.cancel();
    }
  }

  /// Brings content into the store.
  ///
  /// No call may last longer than a small answer does. One that brought enough by then is followed
  /// by the next, and any other has failed: so a server that sends next to nothing is left soon.
  void fetch(Digest digest) throws InterruptedException {
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path file = folder.resolve("content");
      boolean compressed = facts.zstdStreams();
      for (int failures = 0; ; ) {
        long before = Files.exists(file) ? Files.size(file) : 0;
        try {
          append(digest, compressed, before, file);
          if (store.putFile(file).equals(digest)) {
            connection.received.add(digest.size());
            connection.retry.answered();
            return;
          }
          Files.delete(file);
          throw CasClient.otherBytes(digest);
        } catch (StatusRuntimeException e) {
          Status.Code code = e.getStatus().getCode();
          if (code == Status.Code.NOT_FOUND) {
            throw new MissingBlobException(digest.toString());
          }
          compressed = false;
          if (code != Status.Code.DEADLINE_EXCEEDED || Files.size(file) - before < ENOUGH) {
            connection.retry.failed("content", e, ++failures);
          }
        }
      }
    } catch (IOException e) {
      throw CasClient.unreadable(e);
    }
  }

  /// Appends to a file what it lacks of some content, and at most one byte more, so that too much
  /// shows.
  private void append(Digest digest, boolean compressed, long offset, Path file)
      throws IOException {
    String resource = prefix() + (compressed ? "compressed-blobs/zstd/" : "blobs/") + digest;
    byte[] piece = new byte[64 << 10];
    try (OutputStream out =
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        ReadCall call = new ReadCall(connection, resource, offset, 0);
        InputStream in = compressed ? new ZstdInputStream(call) : call) {
      for (long left = digest.size() + 1 - offset; left > 0; ) {
        int count = read(in, piece, (int) Math.min(piece.length, left));
        if (count < 0 && left > 1) {
          throw GrpcRetrier.failure(Status.DATA_LOSS, "a stream of it ended too early");
        }
        if (count < 0) {
          return;
        }
        out.write(piece, 0, count);
        left -= count;
      }
    }
  }

  private static int read(InputStream in, byte[] piece, int most) {
    try {
      return in.read(piece, 0, most);
    } catch (IOException | MalformedInputException _) {
      throw GrpcRetrier.failure(Status.DATA_LOSS, "it sends what is not zstd");
    }
  }

  /// The end of content that only a reader looks at, such as a log: at most so many bytes, which
  /// are not checked.
  byte[] end(Digest digest, int most) throws InterruptedException {
    long from = Math.max(0, digest.size() - most);
    return connection.retry.of(
        "a log",
        () -> {
          try (ReadCall call = new ReadCall(connection, prefix() + "blobs/" + digest, from, most)) {
            return call.readNBytes(most);
          } catch (IOException e) {
            throw new IllegalStateException(e);
          } catch (StatusRuntimeException e) {
            throw e.getStatus().getCode() == Status.Code.NOT_FOUND
                ? new MissingBlobException(digest.toString())
                : e;
          }
        });
  }

  /// What one ByteStream.Read call sends; a failed call is a status that reading throws.
  private static final class ReadCall extends BulkInputStream {
    private final BlockingClientCall<?, ReadResponse> call;
    private InputStream piece = InputStream.nullInputStream();

    /// @param bytes as many as the call is given time for
    ReadCall(GrpcConnection connection, String resource, long offset, long bytes) {
      ReadRequest request =
          ReadRequest.newBuilder().setResourceName(resource).setReadOffset(offset).build();
      this.call = connection.stub(ByteStreamGrpc::newBlockingV2Stub, bytes).read(request);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count = piece.read(target, offset, length);
      while (count < 0) {
        ReadResponse answer = WriteCall.await(call::read);
        if (answer == null) {
          return -1;
        }
        piece = answer.getData().newInput();
        count = piece.read(target, offset, length);
      }
      return count;
    }

    @Override
    public void close() {
      call.cancel("not needed any more", null);
    }
  }

  /// What is written goes over one ByteStream.Write call. It waits where the server is slower, but
  /// for each piece and for the answer no longer than for a small answer.
  ///
  /// A failed call is a status that writing throws.
  private static final class WriteCall extends OutputStream {
    private static final int PIECE = 1 << 20;

    private final String resource;
    private final long limitMillis;
    private final BlockingClientCall<WriteRequest, WriteResponse> call;
    private final ByteString.Output piece = ByteString.newOutput(PIECE);
    private long offset;

    /// How many bytes the server said that it has.
    long committed;

    WriteCall(GrpcConnection connection, String resource) {
      this.resource = resource;
      this.limitMillis = connection.patience.answer().toMillis();
      this.call = connection.stub(ByteStreamGrpc::newBlockingV2Stub).write();
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) {
      for (int at = from; at < from + count; ) {
        if (piece.size() == PIECE) {
          send(/* last= */ false);
        }
        int some = Math.min(from + count - at, PIECE - piece.size());
        piece.write(bytes, at, some);
        at += some;
      }
    }

    /// Sends the piece, or nothing if the server has answered already: it has the content then.
    private void send(boolean last) {
      WriteRequest request =
          WriteRequest.newBuilder()
              .setResourceName(resource)
              .setWriteOffset(offset)
              .setFinishWrite(last)
              .setData(piece.toByteString())
              .build();
      offset += piece.size();
      piece.reset();
      boolean _ = await(() -> call.write(request, limitMillis, TimeUnit.MILLISECONDS));
    }

    /// Sends the rest, and waits for the answer.
    @Override
    public void close() {
      send(/* last= */ true);
      call.halfClose();
      committed =
          await(() -> {
            WriteResponse answer = call.read(limitMillis, TimeUnit.MILLISECONDS);
            return answer == null ? 0 : answer.getCommittedSize();
          });
    }

    interface Step<T> {
      T make() throws InterruptedException, TimeoutException, StatusException;
    }

    /// What a step of a call gives; a failure is a status without a check.
    static <T> T await(Step<T> step) {
      try {
        return step.make();
      } catch (StatusException e) {
        throw e.getStatus().asRuntimeException();
      } catch (TimeoutException _) {
        throw Status.DEADLINE_EXCEEDED.asRuntimeException();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.asRuntimeException();
      }
    }

    void cancel() {
      call.cancel("not needed any more", null);
    }
  }
}
