package org.asaman.engine.execution.remote;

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
import org.asaman.engine.execution.action.DigestProtos;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// The content-addressed storage of a server: what it lacks, sending that, fetching; small content
/// in batches, large content as streams.
///
/// Everything that comes from it is checked against its digest.
record CasClient(GrpcConnection connection, RemoteCapabilities facts, CacheStore store) {
  /// As many digests as one question holds: 1.5 MB.
  private static final int ASKED_AT_ONCE = 20_000;

  /// What a digest and its frames take in a batch beside its content.
  private static final long FRAME = 160;

  private static final int CALLS_AT_ONCE = 8;

  /// Below this size nothing is gained by compression.
  private static final long WORTH_COMPRESSING = 512;

  ByteStreamClient streams() {
    return new ByteStreamClient(connection, facts, store);
  }

  /// What of this the server does not have.
  List<UploadBlob> missing(Collection<UploadBlob> blobs) throws InterruptedException {
    Set<Reapi.Digest> missing = new HashSet<>();
    for (List<UploadBlob> some : blobs.stream().gather(Gatherers.windowFixed(ASKED_AT_ONCE)).toList()) {
      List<Reapi.Digest> digests =
          some.stream().map(blob -> DigestProtos.message(blob.digest())).toList();
      Reapi.FindMissingBlobsRequest request =
          Reapi.FindMissingBlobsRequest.newBuilder()
              .setInstanceName(connection.instance())
              .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
              .addAllBlobDigests(digests)
              .build();
      Reapi.FindMissingBlobsResponse answer =
          connection.retry.of(
              "what content it has",
              () -> stub(request.getSerializedSize()).findMissingBlobs(request));
      missing.addAll(answer.getMissingBlobDigestsList());
    }
    return blobs.stream()
        .filter(blob -> missing.contains(DigestProtos.message(blob.digest())))
        .toList();
  }

  void send(Collection<UploadBlob> blobs) throws InterruptedException {
    for (UploadBlob blob : blobs) {
      long size = blob.digest().size();
      if (facts.largestBlob() > 0 && size > facts.largestBlob()) {
        throw connection.retry.problem(
            "takes no content of " + size + " bytes, only up to " + facts.largestBlob(),
            "ask who runs it");
      }
    }
    move(blobs, UploadBlob::digest, streams()::send, this::sendBatch);
  }

  private void sendBatch(List<UploadBlob> blobs) throws InterruptedException {
    Reapi.BatchUpdateBlobsRequest.Builder request =
        Reapi.BatchUpdateBlobsRequest.newBuilder()
            .setInstanceName(connection.instance())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256);
    for (UploadBlob blob : blobs) {
      request.addRequests(request(blob));
    }
    long size = blobs.stream().mapToLong(blob -> blob.digest().size()).sum();
    var _ =
        connection.retry.of(
            "the content that a build needs",
            () -> {
              var answer = stub(size).batchUpdateBlobs(request.build());
              answer.getResponsesList().forEach(one -> requireOk(one.getStatus()));
              return answer;
            });
    connection.sent.add(size);
  }

  private Reapi.BatchUpdateBlobsRequest.Request request(UploadBlob blob) {
    boolean compressed = facts.zstdBatches() && blob.digest().size() >= WORTH_COMPRESSING;
    ByteString.Output data = ByteString.newOutput();
    try (InputStream in = blob.content().get();
        OutputStream out = compressed ? new ZstdOutputStream(data) : data) {
      in.transferTo(out);
    } catch (IOException e) {
      throw unreadable(e);
    }
    return Reapi.BatchUpdateBlobsRequest.Request.newBuilder()
        .setDigest(DigestProtos.message(blob.digest()))
        .setCompressor(compressed ? Reapi.Compressor.Value.ZSTD : Reapi.Compressor.Value.IDENTITY)
        .setData(data.toByteString())
        .build();
  }

  private static void requireOk(com.google.rpc.Status status) {
    if (status.getCode() != 0) {
      throw GrpcRetrier.failure(Status.fromCodeValue(status.getCode()), status.getMessage());
    }
  }

  /// Brings content into the store, unless it is there.
  ///
  /// @throws MissingBlob when the server does not have some of it
  void fetch(Collection<Digest> digests) throws InterruptedException {
    Digest _ = store.put(new byte[0]); // which no server need have
    List<Digest> needed = digests.stream().distinct().filter(each -> !store.has(each)).toList();
    move(needed, digest -> digest, streams()::fetch, this::fetchBatch);
  }

  private void fetchBatch(List<Digest> digests) throws InterruptedException {
    Map<Reapi.Digest, Digest> left = new HashMap<>();
    digests.forEach(digest -> left.put(DigestProtos.message(digest), digest));
    Reapi.BatchReadBlobsRequest.Builder request =
        Reapi.BatchReadBlobsRequest.newBuilder()
            .setInstanceName(connection.instance())
            .setDigestFunction(Reapi.DigestFunction.Value.SHA256)
            .addAllDigests(left.keySet());
    if (facts.zstdStreams()) {
      request.addAcceptableCompressors(Reapi.Compressor.Value.ZSTD);
    }
    long size = digests.stream().mapToLong(Digest::size).sum();
    var _ =
        connection.retry.of(
            "content",
            () -> {
              var answer = stub(size).batchReadBlobs(request.build());
              answer.getResponsesList().forEach(one -> keep(one, left));
              return answer;
            });
    if (!left.isEmpty()) {
      throw new MissingBlobException(left.values().iterator().next().toString());
    }
    connection.received.add(size);
  }

  /// Content that is not what its digest promises is asked for again, like any failed call.
  private void keep(Reapi.BatchReadBlobsResponse.Response one, Map<Reapi.Digest, Digest> left) {
    Digest digest = left.get(one.getDigest());
    if (digest == null) {
      return;
    }
    if (one.getStatus().getCode() == Status.Code.NOT_FOUND.value()) {
      throw new MissingBlobException(digest.toString());
    }
    requireOk(one.getStatus());
    boolean compressed = one.getCompressor() == Reapi.Compressor.Value.ZSTD;
    InputStream data = one.getData().newInput();
    try (InputStream in = compressed ? new ZstdInputStream(data) : data) {
      // One byte more than was promised shows that it is something else.
      byte[] content = in.readNBytes((int) digest.size() + 1);
      if (!Digest.of(content).equals(digest)) {
        throw otherBytes(digest);
      }
      Digest _ = store.put(content);
    } catch (IOException | MalformedInputException _) {
      throw otherBytes(digest);
    }
    left.remove(one.getDigest());
  }

  /// What a call fails with that brought other bytes than it should: it is made again.
  static StatusRuntimeException otherBytes(Digest digest) {
    return GrpcRetrier.failure(Status.DATA_LOSS, "it sends other bytes than those of " + digest.hash());
  }

  private interface Move<T> {
    void of(T content) throws InterruptedException;
  }

  /// Moves content in many calls at once, each a stream or a batch; the first failure ends all.
  private <T> void move(
      Collection<T> all, Function<T, Digest> digest, Move<T> stream, Move<List<T>> batch)
      throws InterruptedException {
    List<Callable<Boolean>> calls = new ArrayList<>();
    List<T> small = new ArrayList<>();
    long room = facts.batchBytes();
    for (T each : all) {
      long size = digest.apply(each).size() + FRAME;
      if (size > facts.batchBytes()) {
        calls.add(call(stream, each));
        continue;
      }
      if (size > room) {
        calls.add(call(batch, List.copyOf(small)));
        small.clear();
        room = facts.batchBytes();
      }
      small.add(each);
      room -= size;
    }
    if (!small.isEmpty()) {
      calls.add(call(batch, small));
    }
    ExecutorService threads =
        Executors.newFixedThreadPool(CALLS_AT_ONCE, Thread.ofVirtual().factory());
    try {
      CompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
      for (Callable<Boolean> call : calls) {
        var _ = ended.submit(call);
      }
      for (var _ : calls) {
        boolean _ = ended.take().get();
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case RuntimeException failure -> throw failure;
        case InterruptedException interrupted -> throw interrupted;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    } finally {
      var _ = threads.shutdownNow();
      threads.close();
    }
  }

  private static <T> Callable<Boolean> call(Move<T> move, T content) {
    return () -> {
      move.of(content);
      return true;
    };
  }

  private ContentAddressableStorageBlockingStub stub(long bytes) {
    return connection.stub(ContentAddressableStorageGrpc::newBlockingStub, bytes);
  }

  static AsamanException unreadable(IOException e) {
    return AsamanException.badFile("the cache", "cannot be read", e, "run the command again");
  }
}
