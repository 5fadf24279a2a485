package org.asaman.engine.execution.remote;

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
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.FakeServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers that only share results, and what a server has to be able to do.
final class SharedResultsTest {
  @TempDir Path folder;
  private World world;
  private FakeServer fake;

  @BeforeEach
  void open() {
    world = new World(folder);
    fake = world.fake;
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aResultThatOneSharesAnotherOneHas() throws Exception {
    Action action = world.action();
    ActionResult built = built();
    new ActionCache(world.store, Optional.of(world.optionalResults(world.server())))
        .put(action, built);
    assertThat(fake.cas.blobs).containsKeys(action.digest(), action.command(), built.log());
    try (CacheStore other = CacheStore.open(folder.resolve("other"))) {
      RemoteServer server = new RemoteServer(world.connection(World.QUICK), world.server().facts, other);
      ActionCache cache =
          new ActionCache(
              other,
              Optional.of(new RemoteActionCache(server, /* needed= */ false, world.warnings::add)));
      ActionResult got = cache.get(action).orElseThrow();
      assertThat(got.outputs()).isEqualTo(built.outputs());
      assertThat(other.read(got.outputs().getFirst().digest())).isEqualTo(World.WHEEL);
      long asked = fake.count("GetActionResult");
      assertThat(cache.get(action)).contains(got); // its own now
      assertThat(fake.count("GetActionResult")).isEqualTo(asked);
    }
    assertThat(world.warnings).isEmpty();
  }

  @Test
  void aSharedResultWhoseContentIsGoneIsNone() throws Exception {
    Action action = world.action();
    fake.results.put(action.digest(), World.file("out/a", Digest.ofUtf8("gone")));
    assertThat(world.optionalResults(world.server()).get(action)).isEmpty();
    assertThat(world.warnings).isEmpty();
  }

  @Test
  void aSharedFailureIsNone() throws Exception {
    Action action = world.action();
    fake.results.put(action.digest(), world.wheel().toBuilder().setExitCode(1).build());
    assertThat(world.optionalResults(world.server()).get(action)).isEmpty();
  }

  @Test
  void aServerThatFailsInARunIsToldOnceAndTheRunGoesOn() throws Exception {
    RemoteActionCache results = world.optionalResults(world.server());
    fake.stop();
    for (int i = 0; i < 3; i++) {
      assertThat(results.get(world.action().withSalt("" + i))).isEmpty();
      results.put(world.action().withSalt("" + i), built());
    }
    assertThat(world.warnings)
        .singleElement()
        .asString()
        .startsWith("building without shared results: " + fake.address() + ": does not answer");
  }

  @Test
  void aServerWhoseContentIsWrongIsToldOnceAndTheRunGoesOn() throws Exception {
    Action action = world.action();
    fake.results.put(action.digest(), world.wheel());
    fake.cas.altered = content -> new byte[content.length];
    assertThat(world.optionalResults(world.server()).get(action)).isEmpty();
    assertThat(world.warnings).singleElement().asString().contains("it sends other bytes");
    assertThat(world.store.has(Digest.of(World.WHEEL))).isFalse();
  }

  @Test
  void aServerThatIsNeededIsNotDoneWithout() throws Exception {
    RemoteActionCache results = world.requiredResults(world.server());
    fake.fail("GetActionResult", Status.UNAVAILABLE);
    assertThat(world.refusal(() -> results.get(world.action()))).contains("does not answer");
    assertThat(fake.count("GetActionResult")).isEqualTo(5);
  }

  @Test
  void anUpdateThatIsRefusedIsToldOnce() throws Exception {
    RemoteActionCache results = world.optionalResults(world.server());
    fake.fail("UpdateActionResult", Status.PERMISSION_DENIED.withDescription("read only"));
    for (int i = 0; i < 3; i++) {
      results.put(world.action().withSalt("" + i), built());
    }
    assertThat(world.warnings)
        .singleElement()
        .asString()
        .startsWith("results are not shared: ")
        .contains("does not allow this", "(read only)");
    assertThat(fake.count("UpdateActionResult")).isEqualTo(1);
    assertThat(results.get(world.action())).isEmpty(); // reading goes on
    assertThat(fake.count("GetActionResult")).isEqualTo(1);
  }

  @Test
  void aServerThatTakesNoResultsIsSentNone() throws Exception {
    fake.capabilities =
        cache(
            FakeServer.usual().getCacheCapabilities().toBuilder()
                .setActionCacheUpdateCapabilities(
                    ActionCacheUpdateCapabilities.getDefaultInstance()));
    world.optionalResults(world.server()).put(world.action(), built());
    assertThat(fake.calls).containsExactly("GetCapabilities");
  }

  @Test
  void aFailureIsNotShared() throws Exception {
    ActionResult failed =
        new ActionResult(List.of(), 1, world.store.put("log".getBytes(UTF_8)), "bwrap", 1);
    world.optionalResults(world.server()).put(world.action(), failed);
    assertThat(fake.calls).containsExactly("GetCapabilities");
  }

  @Test
  void aServerThatCannotServeIsRefusedInOneLine() {
    refused(
        cache(CacheCapabilities.newBuilder().addDigestFunctions(DigestFunction.Value.UNKNOWN)),
        "does not support SHA-256");
    refused(
        FakeServer.usual().toBuilder().clearExecutionCapabilities().build(),
        "cannot build, it only shares results; use it with --remote-cache instead");
    refused(
        FakeServer.usual().toBuilder()
            .setExecutionCapabilities(ExecutionCapabilities.newBuilder().setExecEnabled(true))
            .build(),
        "cannot build with SHA-256");
    refused(
        FakeServer.usual().toBuilder().setLowApiVersion(SemVer.newBuilder().setMajor(3)).build(),
        "does not support version 2 of the Remote Execution API");
  }

  @Test
  void aServerThatOnlySharesNeedsNotExecute() throws Exception {
    fake.capabilities = FakeServer.usual().toBuilder().clearExecutionCapabilities().build();
    try (RemoteCluster cluster = world.connectToCache(world.access())) {
      assertThat(cluster.executes()).isFalse();
      assertThat(cluster.results().get(world.action())).isEmpty();
    }
  }

  private void refused(ServerCapabilities capabilities, String why) {
    fake.capabilities = capabilities;
    fake.calls.clear();
    assertThat(world.refusal(() -> world.connectToExecute(world.access()).close())).contains(why);
    assertThat(fake.calls).containsExactly("GetCapabilities");
  }

  private static ServerCapabilities cache(CacheCapabilities.Builder cache) {
    return FakeServer.usual().toBuilder().setCacheCapabilities(cache).build();
  }

  private ActionResult built() {
    return new ActionResult(
        List.of(
            new ActionResult.OutputFile(
                World.OUTPUT, world.store.put(World.WHEEL), /* executable= */ false)),
        0,
        world.store.put("log".getBytes(UTF_8)),
        "bwrap",
        3);
  }
}
