package org.asaman.cluster;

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
import org.asaman.formats.archive.BulkReadInputStream;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;

/// Transfers large blobs through the gRPC ByteStream API, and resumes interrupted downloads.
record ByteStreamClient(
    GrpcConnection connection, RemoteServerCapabilities capabilities, DiskCacheStore store) {
  /// A download that times out after receiving this many bytes is slow, not stalled. It is resumed
  /// without using up a retry.
  private static final long MIN_PROGRESS_BYTES = 1_000_000;

  private String resourcePrefix() {
    return connection.instance().isEmpty() ? "" : connection.instance() + "/";
  }

  /// Uploads a blob, compressed with zstd if the server supports that. Retries are sent
  /// uncompressed.
  void upload(UploadableBlob blob) throws InterruptedException {
    for (int failures = 0; ; ) {
      try {
        uploadOnce(blob, capabilities.supportsZstd() && failures == 0);
        connection.bytesSent.add(blob.digest().size());
        connection.retrier.markReachable();
        return;
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.ALREADY_EXISTS) {
          return;
        }
        connection.retrier.backOffOrThrow("upload the build's input files", e, ++failures);
      } catch (IOException e) {
        throw ContentAddressableStorageClient.cacheReadError(e);
      }
    }
  }

  private void uploadOnce(UploadableBlob blob, boolean compressed) throws IOException {
    String pathSegment = compressed ? "/compressed-blobs/zstd/" : "/blobs/";
    String resourceName =
        resourcePrefix() + "uploads/" + UUID.randomUUID() + pathSegment + blob.digest();
    WriteCall call = new WriteCall(connection, resourceName);
    try (InputStream in = blob.content().get()) {
      OutputStream out = compressed ? new ZstdOutputStream(call) : call;
      in.transferTo(out);
      out.close();
      // Check that the server stored every byte; -1 means that it already had the blob. Skip the
      // check for compressed uploads, because servers differ in which size they report.
      long size = blob.digest().size();
      if (!compressed && call.committedSize != size && call.committedSize != -1) {
        throw GrpcRetrier.statusException(
            Status.DATA_LOSS,
            "the server stored only " + call.committedSize + " of " + size + " bytes");
      }
    } finally {
      call.cancel();
    }
  }

  /// Downloads a blob into the local cache and verifies its digest.
  ///
  /// Each request has a fixed timeout, to detect a stalled server quickly. A large blob may hit
  /// that timeout. If data was still arriving, a new request continues where the last one stopped.
  void download(Digest digest) throws InterruptedException {
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path file = folder.resolve("content");
      boolean compressed = capabilities.supportsZstd();
      for (int failures = 0; ; ) {
        long offset = Files.exists(file) ? Files.size(file) : 0;
        try {
          resumeDownload(digest, compressed, offset, file);
          if (store.putFile(file).equals(digest)) {
            connection.bytesReceived.add(digest.size());
            connection.retrier.markReachable();
            return;
          }
          Files.delete(file);
          throw ContentAddressableStorageClient.digestMismatch(digest);
        } catch (StatusRuntimeException e) {
          Status.Code code = e.getStatus().getCode();
          if (code == Status.Code.NOT_FOUND) {
            throw new MissingBlobException(digest.toString());
          }
          compressed = false;
          if (code != Status.Code.DEADLINE_EXCEEDED
              || Files.size(file) - offset < MIN_PROGRESS_BYTES) {
            connection.retrier.backOffOrThrow("download a file", e, ++failures);
          }
        }
      }
    } catch (IOException e) {
      throw ContentAddressableStorageClient.cacheReadError(e);
    }
  }

  /// Appends the rest of a blob to a partly downloaded file. If the server sends too much data,
  /// reading stops one byte past the expected size. That byte makes the later digest check fail.
  private void resumeDownload(Digest digest, boolean compressed, long offset, Path file)
      throws IOException {
    String resourceName =
        resourcePrefix() + (compressed ? "compressed-blobs/zstd/" : "blobs/") + digest;
    byte[] buffer = new byte[64 << 10];
    try (OutputStream out =
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        ReadCall call = new ReadCall(connection, resourceName, offset, 0);
        InputStream in = compressed ? new ZstdInputStream(call) : call) {
      for (long remaining = digest.size() + 1 - offset; remaining > 0; ) {
        int count = read(in, buffer, (int) Math.min(buffer.length, remaining));
        if (count < 0 && remaining > 1) {
          throw GrpcRetrier.statusException(Status.DATA_LOSS, "the download ended too early");
        }
        if (count < 0) {
          return;
        }
        out.write(buffer, 0, count);
        remaining -= count;
      }
    }
  }

  private static int read(InputStream in, byte[] buffer, int maxBytes) {
    try {
      return in.read(buffer, 0, maxBytes);
    } catch (IOException | MalformedInputException _) {
      throw GrpcRetrier.statusException(Status.DATA_LOSS, "the server sent invalid zstd data");
    }
  }

  /// Returns the last `maxBytes` bytes of a blob. They are not verified against the digest, so use
  /// this only for text to display, such as a log.
  byte[] readTail(Digest digest, int maxBytes) throws InterruptedException {
    long offset = Math.max(0, digest.size() - maxBytes);
    return connection.retrier.execute(
        "download the build log",
        () -> {
          try (ReadCall call =
              new ReadCall(connection, resourcePrefix() + "blobs/" + digest, offset, maxBytes)) {
            return call.readNBytes(maxBytes);
          } catch (IOException e) {
            throw new IllegalStateException(e);
          } catch (StatusRuntimeException e) {
            throw e.getStatus().getCode() == Status.Code.NOT_FOUND
                ? new MissingBlobException(digest.toString())
                : e;
          }
        });
  }

  /// Adapts one `ByteStream.Read` call to an input stream. Reading throws [StatusRuntimeException]
  /// if the call fails.
  private static final class ReadCall extends BulkReadInputStream {
    private final BlockingClientCall<?, ReadResponse> call;
    private InputStream chunk = InputStream.nullInputStream();

    /// Starts downloading a blob at `offset`.
    ///
    /// @param expectedBytes the expected download size; a larger value gives a longer timeout
    ReadCall(GrpcConnection connection, String resourceName, long offset, long expectedBytes) {
      ReadRequest request =
          ReadRequest.newBuilder().setResourceName(resourceName).setReadOffset(offset).build();
      this.call = connection.stub(ByteStreamGrpc::newBlockingV2Stub, expectedBytes).read(request);
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = chunk.read(buffer, offset, length);
      while (count < 0) {
        ReadResponse response = WriteCall.await(call::read);
        if (response == null) {
          return -1;
        }
        chunk = response.getData().newInput();
        count = chunk.read(buffer, offset, length);
      }
      return count;
    }

    @Override
    public void close() {
      call.cancel("not needed any more", null);
    }
  }

  /// Adapts one `ByteStream.Write` call to an output stream. Writing throws
  /// [StatusRuntimeException] if the call fails.
  ///
  /// Writes block while the server is not ready. The call timeout applies separately to each chunk
  /// and to the response.
  private static final class WriteCall extends OutputStream {
    private static final int CHUNK_BYTES = 1 << 20;

    private final String resourceName;
    private final long timeoutMillis;
    private final BlockingClientCall<WriteRequest, WriteResponse> call;
    private final ByteString.Output chunk = ByteString.newOutput(CHUNK_BYTES);
    private long offset;

    /// The number of bytes that the server reports having stored. Set by [#close].
    long committedSize;

    WriteCall(GrpcConnection connection, String resourceName) {
      this.resourceName = resourceName;
      this.timeoutMillis = connection.retryPolicy.callTimeout().toMillis();
      this.call = connection.stub(ByteStreamGrpc::newBlockingV2Stub).write();
    }

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int start, int count) {
      for (int position = start; position < start + count; ) {
        if (chunk.size() == CHUNK_BYTES) {
          sendChunk(/* last= */ false);
        }
        int length = Math.min(start + count - position, CHUNK_BYTES - chunk.size());
        chunk.write(bytes, position, length);
        position += length;
      }
    }

    /// Sends the buffered chunk. The chunk is dropped if the server has responded early because it
    /// already has the blob.
    private void sendChunk(boolean last) {
      WriteRequest request =
          WriteRequest.newBuilder()
              .setResourceName(resourceName)
              .setWriteOffset(offset)
              .setFinishWrite(last)
              .setData(chunk.toByteString())
              .build();
      offset += chunk.size();
      chunk.reset();
      boolean _ = await(() -> call.write(request, timeoutMillis, TimeUnit.MILLISECONDS));
    }

    /// Sends the last chunk and waits for the server's response.
    @Override
    public void close() {
      sendChunk(/* last= */ true);
      call.halfClose();
      committedSize =
          await(() -> {
            WriteResponse response = call.read(timeoutMillis, TimeUnit.MILLISECONDS);
            return response == null ? 0 : response.getCommittedSize();
          });
    }

    interface BlockingOperation<T> {
      T run() throws InterruptedException, TimeoutException, StatusException;
    }

    /// Runs a blocking gRPC operation and converts its checked exceptions to
    /// [StatusRuntimeException].
    static <T> T await(BlockingOperation<T> operation) {
      try {
        return operation.run();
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
