package org.asaman.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import build.bazel.remote.execution.v2.Reapi;
import build.bazel.remote.execution.v2.Reapi.ActionResult;
import build.bazel.remote.execution.v2.Reapi.OutputDirectory;
import build.bazel.remote.execution.v2.Reapi.OutputFile;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.build.execution.action.MerkleTreeDirectory;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.FakeBlobStorage;
import org.asaman.testing.FakeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests downloading valid, malformed and malicious build results from a remote build server.
final class RemoteBuildResultDownloaderTest {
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

  @ParameterizedTest
  @ValueSource(
      strings = {"../../x", "/etc/x", "out/../x", "out//x", "out/./x", "", "out/", "out/a\0b"})
  void rejectsUnsafeOutputPath(String path) throws Exception {
    Digest wheel = fakeServer.cas.put("other".getBytes(UTF_8));
    fakeServer.actionRunner = _ -> RemoteServerFixture.resultWithFile(path, wheel);
    assertRejected("an output file has the unsafe path");
    MerkleTreeDirectory directory =
        new MerkleTreeDirectory(
            new TreeMap<>(Map.of(path, new MerkleTreeDirectory.Node.File(wheel))));
    if (!path.equals("out//x") && !path.startsWith("out/")) {
      fakeServer.actionRunner = _ -> resultWithDirectory(directory.toBytes());
      assertRejected("an output file has the unsafe path");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "abc", "../../../etc/passwd", "ABCDEF"})
  void rejectsMalformedDigest(String hash) throws Exception {
    var invalidDigest = Reapi.Digest.newBuilder().setHash(hash).build();
    fakeServer.actionRunner =
        _ ->
            ActionResult.newBuilder()
                .addOutputFiles(OutputFile.newBuilder().setPath("out/a").setDigest(invalidDigest))
                .build();
    assertRejected("a file's hash or size is malformed");
    fakeServer.actionRunner =
        _ ->
            ActionResult.newBuilder()
                .addOutputDirectories(
                    OutputDirectory.newBuilder().setPath("out").setTreeDigest(invalidDigest))
                .build();
    assertRejected("a file's hash or size is malformed");
    fakeServer.actionRunner = _ -> ActionResult.newBuilder().setStdoutDigest(invalidDigest).build();
    assertRejected("a file's hash or size is malformed");
  }

  @Test
  void rejectsMalformedOutputTree() throws Exception {
    byte[] garbage = {-1, -1, -1, 7};
    Digest tree = fakeServer.cas.put(garbage);
    fakeServer.actionRunner =
        _ ->
            ActionResult.newBuilder()
                .addOutputDirectories(
                    OutputDirectory.newBuilder()
                        .setPath("out")
                        .setTreeDigest(FakeBlobStorage.toProto(tree)))
                .build();
    assertRejected("the listing of the directory 'out' is malformed");
    fakeServer.actionRunner = _ -> resultWithDirectory(garbage);
    assertRejected("the listing of the directory 'out' is malformed");
  }

  @Test
  void rejectsOversizedOutputBeforeDownloading() throws Exception {
    Digest smallBlob = fakeServer.cas.put("other".getBytes(UTF_8));
    ActionResult.Builder manyOutputs = ActionResult.newBuilder();
    for (int i = 0; i < 5000; i++) {
      manyOutputs.addOutputFiles(
          OutputFile.newBuilder()
              .setPath("out/" + i)
              .setDigest(FakeBlobStorage.toProto(smallBlob)));
    }
    fakeServer.actionRunner = _ -> manyOutputs.build();
    assertRejected("the output exceeds the limit");
    for (long size : List.of(5L << 30, Long.MAX_VALUE - 3, Long.MAX_VALUE)) {
      ActionResult oversizedResult =
          RemoteServerFixture.resultWithFile("out/a", smallBlob).toBuilder()
              .addOutputFiles(
                  RemoteServerFixture.resultWithFile("out/b", new Digest(smallBlob.hash(), size))
                      .getOutputFiles(0))
              .build();
      fakeServer.actionRunner = _ -> oversizedResult;
      assertRejected("the output exceeds the limit");
      Digest tree = new Digest(smallBlob.hash(), size);
      fakeServer.actionRunner =
          _ ->
              ActionResult.newBuilder()
                  .addOutputDirectories(
                      OutputDirectory.newBuilder()
                          .setPath("out")
                          .setTreeDigest(FakeBlobStorage.toProto(tree)))
                  .build();
      assertRejected("a directory listing is larger than");
    }
    assertThat(fakeServer.countCalls("BatchReadBlobs") + fakeServer.countCalls("Read")).isZero();
  }

  @Test
  void readsBothInlineLogsAndLogsStoredAsBlobs() throws Exception {
    Digest logDigest = fakeServer.cas.put("said\n".getBytes(UTF_8));
    fakeServer.actionRunner =
        _ ->
            fixture.wheelResult().toBuilder()
                .setStdoutDigest(FakeBlobStorage.toProto(logDigest))
                .setStderrRaw(ByteString.copyFromUtf8("complained\n"))
                .build();
    assertThat(fixture.readText(fixture.execute().log())).isEqualTo("said\ncomplained\n");
    fakeServer.actionCache.clear();
    fakeServer.actionRunner =
        _ ->
            fixture.wheelResult().toBuilder()
                .setStdoutRaw(ByteString.copyFromUtf8("said\n"))
                .setStderrDigest(FakeBlobStorage.toProto(logDigest))
                .build();
    assertThat(fixture.readText(fixture.execute().log())).isEqualTo("said\nsaid\n");
  }

  @Test
  void downloadsOnlyTailOfHugeLog() throws Exception {
    byte[] hugeLog = new byte[(16 << 20) + 1000];
    java.util.Arrays.fill(hugeLog, (byte) 'x');
    byte[] tail = "the last words".getBytes(UTF_8);
    System.arraycopy(tail, 0, hugeLog, hugeLog.length - tail.length, tail.length);
    Digest digest = fakeServer.cas.put(hugeLog);
    fakeServer.actionRunner =
        _ ->
            fixture.wheelResult().toBuilder()
                .setStdoutDigest(FakeBlobStorage.toProto(digest))
                .build();
    String log = fixture.readText(fixture.execute().log());
    assertThat(log).hasSize(16 << 20).endsWith("xthe last words");
    assertThat(fakeServer.cas.streamStartOffsets).containsExactly("read 1000");
  }

  @Test
  void clampsNegativeOrHugeExecutionDuration() throws Exception {
    for (long seconds : List.of(-5L, 7L, Long.MAX_VALUE)) {
      fakeServer.actionCache.clear();
      ActionResult.Builder result =
          fixture.wheelResult().toBuilder()
              .setExecutionMetadata(
                  Reapi.ExecutedActionMetadata.newBuilder()
                      .setVirtualExecutionDuration(
                          com.google.protobuf.Duration.newBuilder().setSeconds(seconds)));
      fakeServer.actionRunner = _ -> result.build();
      assertThat(fixture.execute().seconds()).isBetween(0L, 31_536_000L);
    }
  }

  private ActionResult resultWithDirectory(byte[] directory) {
    Digest tree = fakeServer.cas.put(RemoteServerFixture.encodeTree(directory));
    return ActionResult.newBuilder()
        .addOutputDirectories(
            OutputDirectory.newBuilder()
                .setPath("out")
                .setTreeDigest(FakeBlobStorage.toProto(tree)))
        .build();
  }

  private void assertRejected(String reason) throws Exception {
    fakeServer.actionCache.clear();
    assertThat(fixture.expectServerError(() -> fixture.execute()))
        .contains("the server sent an invalid build result: " + reason)
        .doesNotContain("\0");
  }
}
