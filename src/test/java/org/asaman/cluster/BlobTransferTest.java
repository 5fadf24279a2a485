package org.asaman.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import build.bazel.remote.execution.v2.Reapi.CacheCapabilities;
import build.bazel.remote.execution.v2.Reapi.Compressor;
import build.bazel.remote.execution.v2.Reapi.ServerCapabilities;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.CachePolicy;
import org.asaman.testing.FakeBlobStorage;
import org.asaman.testing.FakeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests blob uploads and downloads against a faulty server. Bytes that do not match their digest
/// must never be accepted.
final class BlobTransferTest {
  /// A blob that is too large for a batch, and so is streamed.
  private static final byte[] LARGE_BLOB = RemoteServerFixture.randomBytes(5_000_000);

  @TempDir Path folder;
  private RemoteServerFixture fixture;
  private FakeServer fakeServer;

  @BeforeEach
  void setUp() {
    fixture = new RemoteServerFixture(folder);
    fakeServer = fixture.fakeServer;
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  @Test
  void reportsServerOutOfSpace() throws Exception {
    fakeServer.failCalls(
        "BatchUpdateBlobs", Status.RESOURCE_EXHAUSTED.withDescription("disk full"));
    RemoteServerSession server = fixture.server();
    assertThat(
            fixture.expectServerError(
                () -> fixture.executor(server, CachePolicy.USE).execute(fixture.action(), _ -> {})))
        .contains("out of capacity", ": disk full;", "try again later");
    assertThat(fakeServer.countCalls("BatchUpdateBlobs")).isEqualTo(5);
    assertThat(fakeServer.countCalls("Execute")).isZero();
  }

  @Test
  void retriesUploadAfterResourceExhausted() throws Exception {
    fakeServer.failCalls("BatchUpdateBlobs", 4, Status.RESOURCE_EXHAUSTED);
    fixture.assertHasWheel(fixture.execute());
    assertThat(fakeServer.countCalls("BatchUpdateBlobs")).isEqualTo(5);
  }

  @ParameterizedTest
  @EnumSource
  void rejectsCorruptBatchDownload(Corruption corruption) throws Exception {
    Digest digest = fakeServer.cas.put(RemoteServerFixture.WHEEL_BYTES);
    fakeServer.cas.downloadTransform = corruption.transform;
    ContentAddressableStorageClient cas = newCasClient();
    assertThat(fixture.expectServerError(() -> cas.download(List.of(digest))))
        .contains("hash mismatch for sha256:" + digest.hash());
    assertThat(fakeServer.countCalls("BatchReadBlobs")).isEqualTo(5);
    assertThat(fixture.store.has(digest)).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void rejectsCorruptStreamedDownload(Corruption corruption) throws Exception {
    Digest digest = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.downloadTransform = corruption.transform;
    ContentAddressableStorageClient cas = newCasClient();
    assertThat(fixture.expectServerError(() -> cas.download(List.of(digest))))
        .contains("failed to download a file");
    assertThat(fakeServer.countCalls("Read")).isBetween(1L, 5L);
    assertThat(fixture.store.has(digest)).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  void retriesCorruptDownload(Corruption corruption) throws Exception {
    Digest smallDigest = fakeServer.cas.put(RemoteServerFixture.WHEEL_BYTES);
    Digest largeDigest = fakeServer.cas.put(LARGE_BLOB);
    java.util.concurrent.atomic.AtomicInteger remainingCorruptions =
        new java.util.concurrent.atomic.AtomicInteger(2);
    fakeServer.cas.downloadTransform =
        content ->
            remainingCorruptions.getAndDecrement() > 0
                ? corruption.transform.apply(content)
                : content;
    newCasClient().download(List.of(smallDigest, largeDigest));
    assertThat(fixture.store.read(smallDigest)).isEqualTo(RemoteServerFixture.WHEEL_BYTES);
    assertThat(fixture.store.read(largeDigest)).isEqualTo(LARGE_BLOB);
  }

  /// Ways in which the fake server corrupts a downloaded blob.
  enum Corruption {
    FLIPPED_BIT(content -> {
      byte[] copy = content.clone();
      copy[copy.length / 2] ^= 1;
      return copy;
    }),
    TOO_SHORT(content -> Arrays.copyOf(content, content.length - 1)),
    EMPTY(_ -> new byte[0]),
    TOO_LONG(content -> Arrays.copyOf(content, content.length + 1)),
    MUCH_TOO_LONG(content -> Arrays.copyOf(content, content.length + 30_000_000));

    private final UnaryOperator<byte[]> transform;

    Corruption(UnaryOperator<byte[]> transform) {
      this.transform = transform;
    }
  }

  @Test
  void reportsMissingBlobWithoutRetry() throws Exception {
    ContentAddressableStorageClient cas = newCasClient();
    for (Digest missingDigest : List.of(Digest.ofUtf8("gone"), Digest.of(LARGE_BLOB))) {
      assertThatThrownBy(() -> cas.download(List.of(missingDigest)))
          .isInstanceOf(MissingBlobException.class);
    }
    assertThat(fakeServer.countCalls("BatchReadBlobs") + fakeServer.countCalls("Read"))
        .isEqualTo(2);
  }

  @Test
  void restartsInterruptedUpload() throws Exception {
    fakeServer.cas.failUploadAfterBytes = 3_500_000;
    Digest digest = upload(LARGE_BLOB);
    assertThat(fakeServer.cas.blobs.get(digest)).isEqualTo(LARGE_BLOB);
    assertThat(fakeServer.cas.streamStartOffsets).containsExactly("write 0", "write 0");
  }

  @Test
  void givesUpOnUploadAfterFiveAttempts() throws Exception {
    fakeServer.failCalls("Write", Status.UNAVAILABLE.withDescription("no"));
    assertThat(fixture.expectServerError(() -> upload(LARGE_BLOB)))
        .contains("does not answer: no;");
    assertThat(fakeServer.countCalls("Write")).isEqualTo(5);
  }

  @Test
  void resumesInterruptedDownload() throws Exception {
    Digest digest = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.failDownloadAfterBytes = 3_000_000;
    newCasClient().download(List.of(digest));
    assertThat(fixture.store.read(digest)).isEqualTo(LARGE_BLOB);
    assertThat(fakeServer.cas.streamStartOffsets).first().isEqualTo("read 0");
    assertThat(fakeServer.cas.streamStartOffsets).hasSize(2);
    assertThat(Long.parseLong(fakeServer.cas.streamStartOffsets.getLast().substring(5)))
        .isBetween(1L, 3_000_000L);
  }

  @Test
  void givesUpOnStalledDownloadAfterTwoAttempts() throws Exception {
    Digest digest = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.failDownloadAfterBytes = 12;
    fakeServer.cas.stallsStreams = true;
    ContentAddressableStorageClient cas =
        new ContentAddressableStorageClient(
            connectWithShortTimeout(), fixture.server().capabilities, fixture.store);
    assertThat(fixture.expectServerError(() -> cas.download(List.of(digest))))
        .contains("failed to download a file: the request timed out");
    assertThat(fakeServer.countCalls("Read")).isLessThanOrEqualTo(2);
  }

  @Test
  void givesUpOnStalledUploadAfterTwoAttempts() throws Exception {
    fakeServer.cas.stallsStreams = true;
    ContentAddressableStorageClient cas =
        new ContentAddressableStorageClient(
            connectWithShortTimeout(), fixture.server().capabilities, fixture.store);
    assertThat(fixture.expectServerError(() -> cas.upload(List.of(blob(LARGE_BLOB)))))
        .contains("the request timed out");
    assertThat(fakeServer.countCalls("Write")).isLessThanOrEqualTo(2);
  }

  @Test
  void warnsAndContinuesWhenRemoteCacheStalls() throws Exception {
    BuildAction action = fixture.action();
    fakeServer.actionCache.put(action.digest(), fixture.resultWithWheel(LARGE_BLOB).build());
    fakeServer.cas.failDownloadAfterBytes = 12;
    fakeServer.cas.stallsStreams = true;
    RemoteServerSession server =
        new RemoteServerSession(
            connectWithShortTimeout(), fixture.server().capabilities, fixture.store);
    assertThat(fixture.optionalCache(server).get(action)).isEmpty();
    assertThat(fixture.warnings)
        .singleElement()
        .asString()
        .startsWith("building without the remote cache: ");
  }

  /// The client resumes a timed-out download as long as each attempt receives at least 1 MB.
  ///
  /// About 1 MB may still be in transit when an attempt times out, and is then lost. The fake
  /// server therefore sends 2.2 MB per attempt, so that more than 1 MB arrives.
  @Test
  void continuesSlowDownloadWhileItMakesProgress() throws Exception {
    Digest digest = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.downloadFailureStatus = Status.DEADLINE_EXCEEDED;
    fakeServer.cas.failDownloadAfterBytes = 2_200_000;
    fakeServer.cas.failsEveryDownload = true;
    newCasClient().download(List.of(digest));
    assertThat(fixture.store.read(digest)).isEqualTo(LARGE_BLOB);
    assertThat(fakeServer.countCalls("Read")).isBetween(3L, 5L);
  }

  private GrpcConnection connectWithShortTimeout() {
    return fixture.openConnection(
        new RetryPolicy(
            5,
            5,
            Duration.ofMillis(1),
            Duration.ofMillis(1),
            Duration.ofSeconds(1),
            Duration.ZERO));
  }

  @Test
  void uploadSucceedsIfServerAlreadyHasBlob() throws Exception {
    for (long committedSize : new long[] {-1, LARGE_BLOB.length}) {
      Digest digest = fakeServer.cas.put(LARGE_BLOB);
      fakeServer.cas.committedSizeForExistingBlob = committedSize;
      assertThat(upload(LARGE_BLOB)).isEqualTo(digest);
    }
    assertThat(fakeServer.cas.uploadedDigests).isEmpty();
    assertThat(fakeServer.countCalls("Write")).isEqualTo(2);
  }

  @Test
  void retriesUploadIfServerStoredOnlyPartOfBlob() throws Exception {
    Digest _ = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.committedSizeForExistingBlob = 17;
    assertThat(fixture.expectServerError(() -> upload(LARGE_BLOB)))
        .contains("the server stored only 17 of 5000000 bytes");
    assertThat(fakeServer.countCalls("Write")).isEqualTo(5);
  }

  @Test
  void deduplicatesConcurrentUploads() throws Exception {
    RemoteServerSession server = fixture.server();
    List<UploadableBlob> blobs =
        IntStream.range(0, 300)
            .mapToObj(i -> UploadableBlob.of(("content " + i).getBytes(UTF_8)))
            .toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      List<Future<?>> futures =
          IntStream.range(0, 8)
              .<Future<?>>mapToObj(i ->
                  threads.submit(() -> {
                    server.uploader.uploadMissing(blobs.subList(i * 20, 300 - (7 - i) * 20));
                    return true;
                  }))
              .toList();
      for (Future<?> future : futures) {
        Object _ = future.get();
      }
    }
    var digests = blobs.stream().map(UploadableBlob::digest).collect(Collectors.toSet());
    assertThat(fakeServer.cas.blobs.keySet()).isEqualTo(digests);
    assertThat(fakeServer.cas.queriedDigests).doesNotHaveDuplicates().hasSize(300);
    assertThat(fakeServer.cas.uploadedDigests).doesNotHaveDuplicates().hasSize(300);
    server.uploader.uploadMissing(blobs);
    assertThat(fakeServer.cas.queriedDigests).hasSize(300);
  }

  @Test
  void doesNotMarkBlobAsUploadedAfterFailure() throws Exception {
    RemoteServerSession server = fixture.server();
    fakeServer.failCalls("BatchUpdateBlobs", 1, Status.PERMISSION_DENIED);
    UploadableBlob blob = UploadableBlob.of("content".getBytes(UTF_8));
    assertThat(fixture.expectServerError(() -> server.uploader.uploadMissing(List.of(blob))))
        .contains("permission denied");
    server.uploader.uploadMissing(List.of(blob));
    assertThat(fakeServer.cas.blobs).containsKey(blob.digest());
  }

  @Test
  void respectsServerBatchSizeLimit() throws Exception {
    fakeServer.capabilities =
        capabilitiesWith(
            FakeServer.defaultCapabilities().getCacheCapabilities().toBuilder()
                .setMaxBatchTotalSizeBytes(1000));
    ContentAddressableStorageClient cas = newCasClient();
    List<UploadableBlob> blobs =
        IntStream.of(10, 20, 300, 400, 500, 990, 2000)
            .mapToObj(length -> UploadableBlob.of(RemoteServerFixture.randomBytes(length)))
            .toList();
    cas.upload(blobs);
    assertThat(fakeServer.cas.blobs).hasSize(7);
    assertThat(fakeServer.cas.batchSizes).allMatch(size -> size <= 1000).hasSizeGreaterThan(1);
    assertThat(fakeServer.countCalls("Write")).isEqualTo(2);
    fakeServer.cas.batchSizes.clear();
    cas.download(blobs.stream().map(UploadableBlob::digest).toList());
    assertThat(fakeServer.cas.batchSizes).allMatch(size -> size <= 1000);
    blobs.forEach(blob -> assertThat(fixture.store.has(blob.digest())).isTrue());
  }

  @Test
  void rejectsOversizedBlobBeforeUpload() throws Exception {
    fakeServer.capabilities =
        capabilitiesWith(
            FakeServer.defaultCapabilities().getCacheCapabilities().toBuilder()
                .setMaxCasBlobSizeBytes(1000));
    assertThat(fixture.expectServerError(() -> upload(LARGE_BLOB)))
        .contains("too large for the server", "has 5000000 bytes, and the limit is 1000");
    assertThat(fakeServer.countCalls("Write")).isZero();
  }

  @Test
  void usesZstdWhenServerSupportsIt() throws Exception {
    enableZstd();
    byte[] largeText = "many of the same words ".repeat(400_000).getBytes(UTF_8);
    byte[] smallText = "few of the same words ".repeat(100).getBytes(UTF_8);
    ContentAddressableStorageClient cas = newCasClient();
    cas.upload(List.of(blob(largeText), blob(smallText)));
    assertThat(fakeServer.cas.blobs.get(Digest.of(largeText))).isEqualTo(largeText);
    assertThat(fakeServer.cas.blobs.get(Digest.of(smallText))).isEqualTo(smallText);
    Files.delete(fixture.store.verifiedPath(Digest.of(largeText)));
    Files.delete(fixture.store.verifiedPath(Digest.of(smallText)));
    cas.download(List.of(Digest.of(largeText), Digest.of(smallText)));
    assertThat(fixture.store.read(Digest.of(largeText))).isEqualTo(largeText);
    assertThat(fixture.store.read(Digest.of(smallText))).isEqualTo(smallText);
    assertThat(fakeServer.cas.uploadResourceNames)
        .hasSize(1)
        .allMatch(name -> name.contains("compressed-blobs/zstd/"));
  }

  @Test
  void retriesInterruptedUploadWithoutCompression() throws Exception {
    enableZstd();
    fakeServer.cas.failUploadAfterBytes = 1_500_000;
    Digest digest = upload(LARGE_BLOB);
    assertThat(fakeServer.cas.blobs.get(digest)).isEqualTo(LARGE_BLOB);
    assertThat(fakeServer.cas.uploadResourceNames).last().asString().contains("/blobs/");
  }

  @Test
  void resumesInterruptedDownloadWithoutCompression() throws Exception {
    enableZstd();
    Digest digest = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.failDownloadAfterBytes = 3_000_000;
    newCasClient().download(List.of(digest));
    assertThat(fixture.store.read(digest)).isEqualTo(LARGE_BLOB);
  }

  @ParameterizedTest
  @EnumSource
  void rejectsInvalidZstdAndDecompressionBombs(BadZstd badZstd) throws Exception {
    enableZstd();
    ContentAddressableStorageClient cas = newCasClient();
    Digest smallDigest = fakeServer.cas.put(RemoteServerFixture.WHEEL_BYTES);
    Digest largeDigest = fakeServer.cas.put(LARGE_BLOB);
    fakeServer.cas.downloadTransform = _ -> badZstd.bytes;
    assertThat(fixture.expectServerError(() -> cas.download(List.of(smallDigest))))
        .contains("hash mismatch for sha256:" + smallDigest.hash());
    assertThat(fixture.expectServerError(() -> cas.download(List.of(largeDigest))))
        .contains("failed to download a file");
    assertThat(fakeServer.countCalls("BatchReadBlobs")).isEqualTo(5);
    assertThat(fakeServer.countCalls("Read")).isBetween(2L, 5L);
    assertThat(fixture.store.has(largeDigest)).isFalse();
  }

  /// Invalid or malicious zstd data.
  enum BadZstd {
    PLAIN_TEXT("not zstd at all, but some text".getBytes(UTF_8)),
    EMPTY(new byte[0]),
    TRUNCATED(
        Arrays.copyOf(FakeBlobStorage.compress(RemoteServerFixture.randomBytes(100_000)), 50_000)),
    CORRUPTED(corruptedFrame()),
    BOMB(FakeBlobStorage.compress(new byte[300_000_000])),
    HUGE_WINDOW(new byte[] {0x28, (byte) 0xb5, 0x2f, (byte) 0xfd, 0, (byte) 0xff, 1, 0, 0});

    private final byte[] bytes;

    BadZstd(byte[] bytes) {
      this.bytes = bytes;
    }

    private static byte[] corruptedFrame() {
      byte[] bytes =
          FakeBlobStorage.compress("many of the same words ".repeat(10_000).getBytes(UTF_8));
      for (int i = 8; i < bytes.length; i += 3) {
        bytes[i] ^= 0x55;
      }
      return bytes;
    }
  }

  private UploadableBlob blob(byte[] content) {
    return UploadableBlob.of(fixture.store.put(content), fixture.store);
  }

  private Digest upload(byte[] content) throws InterruptedException {
    UploadableBlob blob = blob(content);
    newCasClient().upload(List.of(blob));
    return blob.digest();
  }

  private ContentAddressableStorageClient newCasClient() throws InterruptedException {
    RemoteServerSession server = fixture.server();
    return new ContentAddressableStorageClient(
        server.connection, server.capabilities, fixture.store);
  }

  private void enableZstd() {
    fakeServer.cas.compressesBatchReads = true;
    fakeServer.capabilities =
        capabilitiesWith(
            FakeServer.defaultCapabilities().getCacheCapabilities().toBuilder()
                .addSupportedCompressors(Compressor.Value.ZSTD)
                .addSupportedBatchUpdateCompressors(Compressor.Value.ZSTD));
  }

  private static ServerCapabilities capabilitiesWith(CacheCapabilities.Builder cache) {
    return FakeServer.defaultCapabilities().toBuilder().setCacheCapabilities(cache).build();
  }
}
