package org.asaman.testing;

import build.bazel.remote.execution.v2.ContentAddressableStorageGrpc;
import build.bazel.remote.execution.v2.Reapi;
import build.bazel.remote.execution.v2.Reapi.BatchReadBlobsRequest;
import build.bazel.remote.execution.v2.Reapi.BatchReadBlobsResponse;
import build.bazel.remote.execution.v2.Reapi.BatchUpdateBlobsRequest;
import build.bazel.remote.execution.v2.Reapi.BatchUpdateBlobsResponse;
import build.bazel.remote.execution.v2.Reapi.Compressor;
import build.bazel.remote.execution.v2.Reapi.FindMissingBlobsRequest;
import build.bazel.remote.execution.v2.Reapi.FindMissingBlobsResponse;
import com.google.bytestream.ByteStreamGrpc;
import com.google.bytestream.ReadRequest;
import com.google.bytestream.ReadResponse;
import com.google.bytestream.WriteRequest;
import com.google.bytestream.WriteResponse;
import com.google.protobuf.ByteString;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// The in-memory content-addressable storage of [FakeServer], a fake remote build server. It
/// verifies the digest of each upload. Tests inject faults by setting the public fields.
public final class FakeBlobStorage {
  private static final Pattern UPLOAD_RESOURCE_PATTERN =
      Pattern.compile("(?:.*/)?uploads/[^/]+/(blobs|compressed-blobs/zstd)/([0-9a-f]+/[0-9]+)");
  private static final Pattern DOWNLOAD_RESOURCE_PATTERN =
      Pattern.compile("(?:.*/)?(blobs|compressed-blobs/zstd)/([0-9a-f]+/[0-9]+)");
  private static final int CHUNK_BYTES = 64 << 10;

  public final Map<Digest, byte[]> blobs = new ConcurrentHashMap<>();

  /// Every digest that a client asked about in a `FindMissingBlobs` gRPC call, including
  /// duplicates.
  public final List<Digest> queriedDigests = new CopyOnWriteArrayList<>();

  /// The digests of the blobs that clients uploaded successfully, including duplicates.
  public final List<Digest> uploadedDigests = new CopyOnWriteArrayList<>();

  /// The direction and starting byte offset of each streamed transfer, such as `read 0` or `write
  /// 65536`.
  public final List<String> streamStartOffsets = new CopyOnWriteArrayList<>();

  /// The resource name, such as `uploads/ID/blobs/HASH/SIZE`, that the client sent with each
  /// streamed upload.
  public final List<String> uploadResourceNames = new CopyOnWriteArrayList<>();

  /// The total size, in bytes, of the blob data in each batch upload or batch download.
  public final List<Integer> batchSizes = new CopyOnWriteArrayList<>();

  /// Tests set this function to corrupt downloads. The server applies it to the blob data just
  /// before sending, after any compression.
  public volatile UnaryOperator<byte[]> downloadTransform = content -> content;

  /// If true, batch downloads are compressed with zstd for clients that accept it.
  public volatile boolean compressesBatchReads;

  /// The number of bytes after which the next streamed upload fails, or 0 for no failure.
  public volatile int failUploadAfterBytes;

  /// The number of bytes after which the next streamed download fails, or 0 for no failure.
  public volatile int failDownloadAfterBytes;

  /// If true, every streamed download is cut off after [#failDownloadAfterBytes] bytes. If false,
  /// only the next download is.
  public volatile boolean failsEveryDownload;

  /// The gRPC error that the client receives when the server cuts off a download to simulate a
  /// failure.
  public volatile Status downloadFailureStatus =
      Status.UNAVAILABLE.withDescription("the line broke");

  /// If true, streamed uploads and downloads hang instead of completing or failing.
  public volatile boolean stallsStreams;

  /// Controls what happens when a client uploads a blob that the server already has. If 0, the
  /// upload proceeds normally. Otherwise the server ends it at once, and reports this value as
  /// `committed_size`.
  public volatile long committedSizeForExistingBlob;

  private final Map<String, ByteArrayOutputStream> uploadBuffersByResource =
      new ConcurrentHashMap<>();

  public Digest put(byte[] content) {
    Digest digest = Digest.of(content);
    blobs.put(digest, content);
    return digest;
  }

  public static Digest fromProto(Reapi.Digest message) {
    return new Digest(message.getHash(), message.getSizeBytes());
  }

  public static Reapi.Digest toProto(Digest digest) {
    return Reapi.Digest.newBuilder().setHash(digest.hash()).setSizeBytes(digest.size()).build();
  }

  BindableService newStorageService() {
    return new StorageService();
  }

  BindableService newByteStreamService() {
    return new ByteStreamService();
  }

  public static byte[] compress(byte[] content) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ZstdOutputStream compressor = new ZstdOutputStream(out)) {
      compressor.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private static byte[] decompress(byte[] compressed) {
    try (ZstdInputStream in = new ZstdInputStream(new ByteArrayInputStream(compressed))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean storeIfDigestMatches(Digest digest, byte[] content) {
    if (!Digest.of(content).equals(digest)) {
      return false;
    }
    blobs.put(digest, content);
    uploadedDigests.add(digest);
    return true;
  }

  private final class StorageService
      extends ContentAddressableStorageGrpc.ContentAddressableStorageImplBase {
    @Override
    public void findMissingBlobs(
        FindMissingBlobsRequest request,
        StreamObserver<FindMissingBlobsResponse> responseObserver) {
      FindMissingBlobsResponse.Builder missing = FindMissingBlobsResponse.newBuilder();
      for (var blob : request.getBlobDigestsList()) {
        queriedDigests.add(fromProto(blob));
        if (!blobs.containsKey(fromProto(blob))) {
          missing.addMissingBlobDigests(blob);
        }
      }
      responseObserver.onNext(missing.build());
      responseObserver.onCompleted();
    }

    @Override
    public void batchUpdateBlobs(
        BatchUpdateBlobsRequest request,
        StreamObserver<BatchUpdateBlobsResponse> responseObserver) {
      batchSizes.add(
          request.getRequestsList().stream().mapToInt(entry -> entry.getData().size()).sum());
      BatchUpdateBlobsResponse.Builder response = BatchUpdateBlobsResponse.newBuilder();
      for (var blob : request.getRequestsList()) {
        byte[] data = blob.getData().toByteArray();
        byte[] content = blob.getCompressor() == Compressor.Value.ZSTD ? decompress(data) : data;
        int statusCode =
            storeIfDigestMatches(fromProto(blob.getDigest()), content)
                ? 0
                : Status.Code.INVALID_ARGUMENT.value();
        response.addResponses(
            BatchUpdateBlobsResponse.Response.newBuilder()
                .setDigest(blob.getDigest())
                .setStatus(com.google.rpc.Status.newBuilder().setCode(statusCode)));
      }
      responseObserver.onNext(response.build());
      responseObserver.onCompleted();
    }

    @Override
    public void batchReadBlobs(
        BatchReadBlobsRequest request, StreamObserver<BatchReadBlobsResponse> responseObserver) {
      boolean compressed =
          compressesBatchReads
              && request.getAcceptableCompressorsList().contains(Compressor.Value.ZSTD);
      BatchReadBlobsResponse.Builder response = BatchReadBlobsResponse.newBuilder();
      for (var blob : request.getDigestsList()) {
        byte[] content = blobs.get(fromProto(blob));
        BatchReadBlobsResponse.Response.Builder blobResponse =
            BatchReadBlobsResponse.Response.newBuilder().setDigest(blob);
        if (content == null) {
          blobResponse.setStatus(
              com.google.rpc.Status.newBuilder().setCode(Status.Code.NOT_FOUND.value()));
        } else {
          byte[] payload = downloadTransform.apply(compressed ? compress(content) : content);
          blobResponse
              .setData(ByteString.copyFrom(payload))
              .setCompressor(compressed ? Compressor.Value.ZSTD : Compressor.Value.IDENTITY);
        }
        response.addResponses(blobResponse);
      }
      batchSizes.add(
          response.getResponsesList().stream().mapToInt(entry -> entry.getData().size()).sum());
      responseObserver.onNext(response.build());
      responseObserver.onCompleted();
    }
  }

  private final class ByteStreamService extends ByteStreamGrpc.ByteStreamImplBase {
    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> responseObserver) {
      streamStartOffsets.add("read " + request.getReadOffset());
      Matcher resourceMatcher = DOWNLOAD_RESOURCE_PATTERN.matcher(request.getResourceName());
      Digest digest =
          resourceMatcher.matches()
              ? Digest.tryParse(resourceMatcher.group(2)).orElseThrow()
              : Digest.ofUtf8("");
      byte[] content = blobs.get(digest);
      if (content == null) {
        responseObserver.onError(Status.NOT_FOUND.asException());
        return;
      }
      int offset = (int) request.getReadOffset();
      byte[] remainingBytes = java.util.Arrays.copyOfRange(content, offset, content.length);
      byte[] payload =
          downloadTransform.apply(
              resourceMatcher.group(1).startsWith("c") ? compress(remainingBytes) : remainingBytes);
      int maxBytes = failDownloadAfterBytes;
      failDownloadAfterBytes = failsEveryDownload || stallsStreams ? maxBytes : 0;
      int end = maxBytes > 0 ? Math.min(maxBytes, payload.length) : payload.length;
      ServerCallStreamObserver<ReadResponse> stream =
          (ServerCallStreamObserver<ReadResponse>) responseObserver;
      for (int position = 0; position < end && !stream.isCancelled(); position += CHUNK_BYTES) {
        ByteString chunk =
            ByteString.copyFrom(payload, position, Math.min(CHUNK_BYTES, end - position));
        responseObserver.onNext(ReadResponse.newBuilder().setData(chunk).build());
      }
      if (stream.isCancelled() || stallsStreams) {
        return;
      }
      if (end < payload.length) {
        responseObserver.onError(downloadFailureStatus.asException());
      } else {
        responseObserver.onCompleted();
      }
    }

    @Override
    public StreamObserver<WriteRequest> write(StreamObserver<WriteResponse> responseObserver) {
      if (stallsStreams) {
        ((ServerCallStreamObserver<WriteResponse>) responseObserver).disableAutoRequest();
      }
      return new UploadObserver(responseObserver);
    }
  }

  private final class UploadObserver implements StreamObserver<WriteRequest> {
    private final StreamObserver<WriteResponse> responseObserver;
    private String resource = "";
    private boolean isFinished;

    UploadObserver(StreamObserver<WriteResponse> responseObserver) {
      this.responseObserver = responseObserver;
    }

    @Override
    public void onNext(WriteRequest request) {
      if (isFinished) {
        return;
      }
      boolean isFirstRequest = resource.isEmpty();
      if (isFirstRequest) {
        resource = request.getResourceName();
        uploadResourceNames.add(resource);
        streamStartOffsets.add("write " + request.getWriteOffset());
      }
      Matcher resourceMatcher = UPLOAD_RESOURCE_PATTERN.matcher(resource);
      if (!resourceMatcher.matches()) {
        fail(Status.INVALID_ARGUMENT.withDescription(resource));
        return;
      }
      Digest digest = Digest.tryParse(resourceMatcher.group(2)).orElseThrow();
      if (isFirstRequest && committedSizeForExistingBlob != 0 && blobs.containsKey(digest)) {
        completeUpload(committedSizeForExistingBlob);
        return;
      }
      ByteArrayOutputStream buffer =
          uploadBuffersByResource.computeIfAbsent(resource, _ -> new ByteArrayOutputStream());
      if (request.getWriteOffset() != buffer.size()) {
        fail(Status.INVALID_ARGUMENT.withDescription("offset " + request.getWriteOffset()));
        return;
      }
      byte[] data = request.getData().toByteArray();
      int failureOffset = failUploadAfterBytes;
      if (failureOffset > 0 && buffer.size() + data.length >= failureOffset) {
        failUploadAfterBytes = 0;
        buffer.write(data, 0, failureOffset - buffer.size());
        fail(Status.UNAVAILABLE.withDescription("the line broke"));
        return;
      }
      buffer.write(data, 0, data.length);
      if (request.getFinishWrite()) {
        byte[] receivedBytes = buffer.toByteArray();
        byte[] content =
            resourceMatcher.group(1).startsWith("c") ? decompress(receivedBytes) : receivedBytes;
        if (storeIfDigestMatches(digest, content)) {
          completeUpload(receivedBytes.length);
        } else {
          fail(Status.INVALID_ARGUMENT.withDescription("other bytes than the digest's"));
        }
      }
    }

    private void completeUpload(long size) {
      isFinished = true;
      responseObserver.onNext(WriteResponse.newBuilder().setCommittedSize(size).build());
      responseObserver.onCompleted();
    }

    private void fail(Status status) {
      isFinished = true;
      responseObserver.onError(status.asException());
    }

    @Override
    public void onError(Throwable cause) {
      isFinished = true;
    }

    @Override
    public void onCompleted() {
      if (!isFinished) {
        fail(Status.INVALID_ARGUMENT.withDescription("the content was not finished"));
      }
    }
  }
}
