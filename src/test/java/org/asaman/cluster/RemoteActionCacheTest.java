package org.asaman.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import build.bazel.remote.execution.v2.Reapi.ActionCacheUpdateCapabilities;
import build.bazel.remote.execution.v2.Reapi.CacheCapabilities;
import build.bazel.remote.execution.v2.Reapi.DigestFunction;
import build.bazel.remote.execution.v2.Reapi.ExecutionCapabilities;
import build.bazel.remote.execution.v2.Reapi.ServerCapabilities;
import build.bazel.semver.SemVer;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.remote.ActionResultCache;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.testing.FakeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests remote caching and the capabilities that a server must have.
final class RemoteActionCacheTest {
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
  void sharesResultBetweenClients() throws Exception {
    BuildAction action = fixture.action();
    BuildActionResult localResult = successfulResult();
    new ActionResultCache(fixture.store, Optional.of(fixture.optionalCache(fixture.server())))
        .put(action, localResult);
    assertThat(fakeServer.cas.blobs)
        .containsKeys(action.digest(), action.command(), localResult.log());
    try (DiskCacheStore otherStore = DiskCacheStore.open(folder.resolve("other"))) {
      RemoteServerSession server =
          new RemoteServerSession(
              fixture.openConnection(RemoteServerFixture.FAST_RETRIES),
              fixture.server().capabilities,
              otherStore);
      ActionResultCache cache =
          new ActionResultCache(
              otherStore,
              Optional.of(
                  new RemoteActionCache(
                      server,
                      /* failOnError= */ false,
                      warning -> fixture.warnings.add(warning.oneLine()))));
      BuildActionResult downloadedResult = cache.get(action).orElseThrow();
      assertThat(downloadedResult.outputs()).isEqualTo(localResult.outputs());
      assertThat(otherStore.read(downloadedResult.outputs().getFirst().digest()))
          .isEqualTo(RemoteServerFixture.WHEEL_BYTES);
      long lookupCount = fakeServer.countCalls("GetActionResult");
      assertThat(cache.get(action)).contains(downloadedResult); // The result is now cached locally.
      assertThat(fakeServer.countCalls("GetActionResult")).isEqualTo(lookupCount);
    }
    assertThat(fixture.warnings).isEmpty();
  }

  @Test
  void treatsEvictedOutputAsCacheMiss() throws Exception {
    BuildAction action = fixture.action();
    fakeServer.actionCache.put(
        action.digest(), RemoteServerFixture.resultWithFile("out/a", Digest.ofUtf8("gone")));
    assertThat(fixture.optionalCache(fixture.server()).get(action)).isEmpty();
    assertThat(fixture.warnings).isEmpty();
  }

  @Test
  void treatsCachedFailureAsCacheMiss() throws Exception {
    BuildAction action = fixture.action();
    fakeServer.actionCache.put(
        action.digest(), fixture.wheelResult().toBuilder().setExitCode(1).build());
    assertThat(fixture.optionalCache(fixture.server()).get(action)).isEmpty();
  }

  @Test
  void warnsOnceAndContinuesWhenServerGoesDown() throws Exception {
    RemoteActionCache remoteCache = fixture.optionalCache(fixture.server());
    fakeServer.stop();
    for (int i = 0; i < 3; i++) {
      assertThat(remoteCache.get(fixture.action().withSalt("" + i))).isEmpty();
      remoteCache.put(fixture.action().withSalt("" + i), successfulResult());
    }
    assertThat(fixture.warnings)
        .singleElement()
        .asString()
        .startsWith(
            "building without the remote cache: "
                + fakeServer.address()
                + ": the server does not answer");
  }

  @Test
  void warnsAndContinuesOnCorruptBlob() throws Exception {
    BuildAction action = fixture.action();
    fakeServer.actionCache.put(action.digest(), fixture.wheelResult());
    fakeServer.cas.downloadTransform = content -> new byte[content.length];
    assertThat(fixture.optionalCache(fixture.server()).get(action)).isEmpty();
    assertThat(fixture.warnings).singleElement().asString().contains("hash mismatch");
    assertThat(fixture.store.has(Digest.of(RemoteServerFixture.WHEEL_BYTES))).isFalse();
  }

  @Test
  void failsWhenRequiredServerIsUnavailable() throws Exception {
    RemoteActionCache remoteCache = fixture.requiredCache(fixture.server());
    fakeServer.failCalls("GetActionResult", Status.UNAVAILABLE);
    assertThat(fixture.expectServerError(() -> remoteCache.get(fixture.action())))
        .contains("does not answer");
    assertThat(fakeServer.countCalls("GetActionResult")).isEqualTo(5);
  }

  @Test
  void warnsOnceWhenServerDeniesUploads() throws Exception {
    RemoteActionCache remoteCache = fixture.optionalCache(fixture.server());
    fakeServer.failCalls(
        "UpdateActionResult", Status.PERMISSION_DENIED.withDescription("read only"));
    for (int i = 0; i < 3; i++) {
      remoteCache.put(fixture.action().withSalt("" + i), successfulResult());
    }
    assertThat(fixture.warnings)
        .singleElement()
        .asString()
        .startsWith("build results will not be uploaded to the remote cache: ")
        .contains("permission denied: read only");
    assertThat(fakeServer.countCalls("UpdateActionResult")).isEqualTo(1);
    // Uploads are now disabled, but lookups still reach the server.
    assertThat(remoteCache.get(fixture.action())).isEmpty();
    assertThat(fakeServer.countCalls("GetActionResult")).isEqualTo(1);
  }

  @Test
  void skipsUploadToReadOnlyCache() throws Exception {
    fakeServer.capabilities =
        capabilitiesWith(
            FakeServer.defaultCapabilities().getCacheCapabilities().toBuilder()
                .setActionCacheUpdateCapabilities(
                    ActionCacheUpdateCapabilities.getDefaultInstance()));
    fixture.optionalCache(fixture.server()).put(fixture.action(), successfulResult());
    assertThat(fakeServer.calledMethods).containsExactly("GetCapabilities");
  }

  @Test
  void doesNotUploadFailedResult() throws Exception {
    BuildActionResult failedResult =
        new BuildActionResult(List.of(), 1, fixture.store.put("log".getBytes(UTF_8)), "bwrap", 1);
    fixture.optionalCache(fixture.server()).put(fixture.action(), failedResult);
    assertThat(fakeServer.calledMethods).containsExactly("GetCapabilities");
  }

  @Test
  void rejectsServerWithoutRequiredCapabilities() {
    assertRejected(
        capabilitiesWith(
            CacheCapabilities.newBuilder().addDigestFunctions(DigestFunction.Value.UNKNOWN)),
        "does not support SHA-256;");
    assertRejected(
        FakeServer.defaultCapabilities().toBuilder().clearExecutionCapabilities().build(),
        "is only a cache, and cannot run builds; pass its URL to `--remote-cache` instead");
    assertRejected(
        FakeServer.defaultCapabilities().toBuilder()
            .setExecutionCapabilities(ExecutionCapabilities.newBuilder().setExecEnabled(true))
            .build(),
        "does not support SHA-256 for remote builds");
    assertRejected(
        FakeServer.defaultCapabilities().toBuilder()
            .setLowApiVersion(SemVer.newBuilder().setMajor(3))
            .build(),
        "does not support version 2 of the Remote Execution API");
  }

  @Test
  void acceptsCacheServerWithoutExecutionSupport() throws Exception {
    fakeServer.capabilities =
        FakeServer.defaultCapabilities().toBuilder().clearExecutionCapabilities().build();
    try (RemoteBuildClient client = fixture.connectForCaching(fixture.connectionOptions())) {
      assertThat(client.executesActions()).isFalse();
      assertThat(client.actionCache().get(fixture.action())).isEmpty();
    }
  }

  private void assertRejected(ServerCapabilities capabilities, String reason) {
    fakeServer.capabilities = capabilities;
    fakeServer.calledMethods.clear();
    assertThat(
            fixture.expectServerError(
                () -> fixture.connectForExecution(fixture.connectionOptions()).close()))
        .contains(reason);
    assertThat(fakeServer.calledMethods).containsExactly("GetCapabilities");
  }

  private static ServerCapabilities capabilitiesWith(CacheCapabilities.Builder cache) {
    return FakeServer.defaultCapabilities().toBuilder().setCacheCapabilities(cache).build();
  }

  private BuildActionResult successfulResult() {
    return new BuildActionResult(
        List.of(
            new BuildActionResult.OutputFile(
                RemoteServerFixture.WHEEL_PATH,
                fixture.store.put(RemoteServerFixture.WHEEL_BYTES),
                /* executable= */ false)),
        0,
        fixture.store.put("log".getBytes(UTF_8)),
        "bwrap",
        3);
  }
}
