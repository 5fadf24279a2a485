package org.asaman.cluster;

import build.bazel.remote.execution.v2.ContentAddressableStorageGrpc;
import build.bazel.remote.execution.v2.ContentAddressableStorageGrpc.ContentAddressableStorageBlockingStub;
import build.bazel.remote.execution.v2.Reapi;
import com.google.protobuf.ByteString;
import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.asaman.build.execution.action.DigestProtobufConverter;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.DiskCacheStore;

/// A client for a server's content-addressable storage (CAS). Transfers small blobs in batches and
/// streams large ones.
///
/// Every downloaded blob is verified against its digest.
record ContentAddressableStorageClient(
    GrpcConnection connection, RemoteServerCapabilities capabilities, DiskCacheStore store) {
  /// Limits a `FindMissingBlobs` request to about 1.5 MB.
  private static final int MAX_DIGESTS_PER_REQUEST = 20_000;

  /// The space that a blob's digest and protobuf framing take in a batch.
  private static final long BATCH_ENTRY_OVERHEAD_BYTES = 160;

  private static final int MAX_CONCURRENT_CALLS = 8;

  /// Smaller blobs gain nothing from compression.
  private static final long MIN_BYTES_TO_COMPRESS = 512;

  ByteStreamClient byteStreamClient() {
    return new ByteStreamClient(connection, capabilities, store);
  }

  List<UploadableBlob> findMissing(Collection<UploadableBlob> blobs) throws InterruptedException {
    Set<Reapi.Digest> missingDigests = new HashSet<>();
    for (List<UploadableBlob> batch :
        blobs.stream().gather(Gatherers.windowFixed(MAX_DIGESTS_PER_REQUEST)).toList()) {
      List<Reapi.Digest> digests =
          batch.stream().map(blob -> DigestProtobufConverter.toProto(blob.digest())).toList();
      Reapi.FindMissingBlobsRequest request =
          Reapi.FindMissingBlobsRequest.newBuilder()
              .setInstanceName(connection.instance())
              .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
              .addAllBlobDigests(digests)
              .build();
      Reapi.FindMissingBlobsResponse response =
          connection.retrier.execute(
              "check which files the server has",
              () -> stub(request.getSerializedSize()).findMissingBlobs(request));
      missingDigests.addAll(response.getMissingBlobDigestsList());
    }
    return blobs.stream()
        .filter(blob -> missingDigests.contains(DigestProtobufConverter.toProto(blob.digest())))
        .toList();
  }

  void upload(Collection<UploadableBlob> blobs) throws InterruptedException {
    for (UploadableBlob blob : blobs) {
      long size = blob.digest().size();
      if (capabilities.maxBlobBytes() > 0 && size > capabilities.maxBlobBytes()) {
        throw connection.retrier.serverError(
            Message.of("a build input is too large for the server")
                .withCause(
                    "the file has %d bytes, and the limit is %d"
                        .formatted(size, capabilities.maxBlobBytes()))
                .withHints(Hint.of("ask the server's administrator to raise the limit")));
      }
    }
    transferAll(blobs, UploadableBlob::digest, byteStreamClient()::upload, this::uploadBatch);
  }

  private void uploadBatch(List<UploadableBlob> blobs) throws InterruptedException {
    Reapi.BatchUpdateBlobsRequest.Builder request =
        Reapi.BatchUpdateBlobsRequest.newBuilder()
            .setInstanceName(connection.instance())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256);
    for (UploadableBlob blob : blobs) {
      request.addRequests(toBatchEntry(blob));
    }
    long totalBytes = blobs.stream().mapToLong(blob -> blob.digest().size()).sum();
    var _ =
        connection.retrier.execute(
            "upload the build's input files",
            () -> {
              var response = stub(totalBytes).batchUpdateBlobs(request.build());
              response.getResponsesList().forEach(entry -> requireOk(entry.getStatus()));
              return response;
            });
    connection.bytesSent.add(totalBytes);
  }

  private Reapi.BatchUpdateBlobsRequest.Request toBatchEntry(UploadableBlob blob) {
    boolean compressed =
        capabilities.supportsZstdBatchUploads() && blob.digest().size() >= MIN_BYTES_TO_COMPRESS;
    ByteString.Output data = ByteString.newOutput();
    try (InputStream in = blob.content().get();
        OutputStream out = compressed ? new ZstdOutputStream(data) : data) {
      in.transferTo(out);
    } catch (IOException e) {
      throw cacheReadError(e);
    }
    return Reapi.BatchUpdateBlobsRequest.Request.newBuilder()
        .setDigest(DigestProtobufConverter.toProto(blob.digest()))
        .setCompressor(compressed ? Reapi.Compressor.Value.ZSTD : Reapi.Compressor.Value.IDENTITY)
        .setData(data.toByteString())
        .build();
  }

  private static void requireOk(com.google.rpc.Status status) {
    if (status.getCode() != 0) {
      throw GrpcRetrier.statusException(
          Status.fromCodeValue(status.getCode()), status.getMessage());
    }
  }

  /// Downloads the blobs that are not yet in the local cache.
  ///
  /// @throws MissingBlobException if the server lacks one of the blobs
  void download(Collection<Digest> digests) throws InterruptedException {
    // Create the empty blob locally, because servers are not required to store it.
    Digest _ = store.put(new byte[0]);
    List<Digest> uncachedDigests =
        digests.stream().distinct().filter(digest -> !store.has(digest)).toList();
    transferAll(
        uncachedDigests, digest -> digest, byteStreamClient()::download, this::downloadBatch);
  }

  private void downloadBatch(List<Digest> digests) throws InterruptedException {
    Map<Reapi.Digest, Digest> pendingDigests = new HashMap<>();
    digests.forEach(digest -> pendingDigests.put(DigestProtobufConverter.toProto(digest), digest));
    Reapi.BatchReadBlobsRequest.Builder request =
        Reapi.BatchReadBlobsRequest.newBuilder()
            .setInstanceName(connection.instance())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .addAllDigests(pendingDigests.keySet());
    if (capabilities.supportsZstd()) {
      request.addAcceptableCompressors(Reapi.Compressor.Value.ZSTD);
    }
    long totalBytes = digests.stream().mapToLong(Digest::size).sum();
    var _ =
        connection.retrier.execute(
            "download files",
            () -> {
              var response = stub(totalBytes).batchReadBlobs(request.build());
              response.getResponsesList().forEach(entry -> verifyAndStore(entry, pendingDigests));
              return response;
            });
    if (!pendingDigests.isEmpty()) {
      throw new MissingBlobException(pendingDigests.values().iterator().next().toString());
    }
    connection.bytesReceived.add(totalBytes);
  }

  /// Verifies a downloaded blob, stores it in the local cache, and removes its digest from
  /// `pendingDigests`. Throws a retryable error if the blob is corrupt.
  private void verifyAndStore(
      Reapi.BatchReadBlobsResponse.Response entry, Map<Reapi.Digest, Digest> pendingDigests) {
    Digest digest = pendingDigests.get(entry.getDigest());
    if (digest == null) {
      return;
    }
    if (entry.getStatus().getCode() == Status.Code.NOT_FOUND.value()) {
      throw new MissingBlobException(digest.toString());
    }
    requireOk(entry.getStatus());
    boolean compressed = entry.getCompressor() == Reapi.Compressor.Value.ZSTD;
    InputStream data = entry.getData().newInput();
    try (InputStream in = compressed ? new ZstdInputStream(data) : data) {
      // Read one extra byte, so that an oversized blob fails the digest check.
      byte[] content = in.readNBytes((int) digest.size() + 1);
      if (!Digest.of(content).equals(digest)) {
        throw digestMismatch(digest);
      }
      Digest _ = store.put(content);
    } catch (IOException | MalformedInputException _) {
      throw digestMismatch(digest);
    }
    pendingDigests.remove(entry.getDigest());
  }

  /// Returns a retryable error for a download that does not match its digest.
  static StatusRuntimeException digestMismatch(Digest digest) {
    return GrpcRetrier.statusException(
        Status.DATA_LOSS, "hash mismatch for sha256:" + digest.hash());
  }

  private interface Transfer<T> {
    void run(T item) throws InterruptedException;
  }

  /// Groups small blobs into batches, streams each large one, and runs these calls concurrently.
  /// The first failure cancels the remaining calls.
  private <T> void transferAll(
      Collection<T> blobs,
      Function<T, Digest> digestOf,
      Transfer<T> streamTransfer,
      Transfer<List<T>> batchTransfer)
      throws InterruptedException {
    List<Callable<Boolean>> calls = new ArrayList<>();
    List<T> currentBatch = new ArrayList<>();
    long freeBytes = capabilities.maxBatchBytes();
    for (T blob : blobs) {
      long size = digestOf.apply(blob).size() + BATCH_ENTRY_OVERHEAD_BYTES;
      if (size > capabilities.maxBatchBytes()) {
        calls.add(toCallable(streamTransfer, blob));
        continue;
      }
      if (size > freeBytes) {
        calls.add(toCallable(batchTransfer, List.copyOf(currentBatch)));
        currentBatch.clear();
        freeBytes = capabilities.maxBatchBytes();
      }
      currentBatch.add(blob);
      freeBytes -= size;
    }
    if (!currentBatch.isEmpty()) {
      calls.add(toCallable(batchTransfer, currentBatch));
    }
    ExecutorService executor =
        Executors.newFixedThreadPool(MAX_CONCURRENT_CALLS, Thread.ofPlatform().daemon().factory());
    try {
      CompletionService<Boolean> completionService = new ExecutorCompletionService<>(executor);
      for (Callable<Boolean> call : calls) {
        var _ = completionService.submit(call);
      }
      for (var _ : calls) {
        boolean _ = completionService.take().get();
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case RuntimeException failure -> throw failure;
        case InterruptedException interrupted -> throw interrupted;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    } finally {
      var _ = executor.shutdownNow();
      executor.close();
    }
  }

  private static <T> Callable<Boolean> toCallable(Transfer<T> transfer, T item) {
    return () -> {
      transfer.run(item);
      return true;
    };
  }

  private ContentAddressableStorageBlockingStub stub(long expectedBytes) {
    return connection.stub(ContentAddressableStorageGrpc::newBlockingStub, expectedBytes);
  }

  static AsamanException cacheReadError(IOException e) {
    return AsamanException.badFile(
        "the cache", "failed to read a file for upload", e, Hint.of("run the command again"));
  }
}
