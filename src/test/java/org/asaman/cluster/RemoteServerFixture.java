package org.asaman.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import build.bazel.remote.execution.v2.Reapi;
import build.bazel.remote.execution.v2.Reapi.OutputDirectory;
import build.bazel.remote.execution.v2.Reapi.OutputFile;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionCommand;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeDirectory;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.testing.FakeBlobStorage;
import org.asaman.testing.FakeServer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// Sets up remote execution tests. Provides a fake server, a local cache, a sample build step, and
/// clients that retry quickly.
final class RemoteServerFixture implements AutoCloseable {
  /// Retries almost immediately, but keeps the timeouts long enough for a slow test machine.
  static final RetryPolicy FAST_RETRIES =
      new RetryPolicy(
          5,
          5,
          Duration.ofMillis(1),
          Duration.ofMillis(20),
          Duration.ofSeconds(30),
          Duration.ofSeconds(60));

  static final byte[] WHEEL_BYTES = "the bytes of a wheel".getBytes(UTF_8);
  static final String WHEEL_PATH = "out/demo-1.0-py3-none-any.whl";

  final FakeServer fakeServer;
  final DiskCacheStore store;
  final List<String> warnings = Collections.synchronizedList(new ArrayList<>());
  private final List<GrpcConnection> connections = new ArrayList<>();

  RemoteServerFixture(Path folder) {
    this(folder, new FakeServer());
  }

  RemoteServerFixture(Path folder, FakeServer fakeServer) {
    this.fakeServer = fakeServer;
    this.store = DiskCacheStore.open(folder.resolve("store"));
    fakeServer.actionRunner = _ -> wheelResult();
  }

  /// Returns the result of a successful build. The sample wheel is listed inside an output folder,
  /// as BuildBox servers report it.
  Reapi.ActionResult wheelResult() {
    return resultWithWheel(WHEEL_BYTES).build();
  }

  /// Stores a wheel on the fake server, and returns a build result with that wheel as its output.
  Reapi.ActionResult.Builder resultWithWheel(byte[] wheel) {
    Digest digest = fakeServer.cas.put(wheel);
    MerkleTreeDirectory folder =
        new MerkleTreeDirectory(
            new TreeMap<>(
                Map.of("demo-1.0-py3-none-any.whl", new MerkleTreeDirectory.Node.File(digest))));
    return Reapi.ActionResult.newBuilder()
        .addOutputDirectories(
            OutputDirectory.newBuilder()
                .setPath("out")
                .setTreeDigest(
                    FakeBlobStorage.toProto(fakeServer.cas.put(encodeTree(folder.toBytes())))));
  }

  /// Encodes a protobuf `Tree` message with arbitrary bytes as its root directory, so that tests
  /// can send malformed directories.
  ///
  /// `Tree.Builder` accepts only valid directories. `BytesValue` accepts any bytes, and has the
  /// same wire format.
  static byte[] encodeTree(byte[] root) {
    return BytesValue.of(ByteString.copyFrom(root)).toByteArray();
  }

  /// Returns a result with one output file, whose blob need not exist on the server.
  static Reapi.ActionResult resultWithFile(String path, Digest digest) {
    return Reapi.ActionResult.newBuilder()
        .addOutputFiles(
            OutputFile.newBuilder().setPath(path).setDigest(FakeBlobStorage.toProto(digest)))
        .build();
  }

  BuildAction action() {
    return action(Duration.ofMinutes(5));
  }

  BuildAction action(Duration timeout) {
    return action(timeout, "input".getBytes(UTF_8));
  }

  BuildAction action(Duration timeout, byte[] input) {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.addFile("tmp/work/input.txt", store.put(input));
    BuildActionCommand command =
        new BuildActionCommand(
            List.of("/bin/true"), new TreeMap<>(Map.of("A", "b")), "tmp/work", List.of("out"));
    return new BuildAction(
        store.put(command.toBytes()),
        tree.store(store),
        "salt",
        SandboxExecutionSettings.DEFAULT,
        timeout);
  }

  static byte[] randomBytes(int size) {
    byte[] bytes = new byte[size];
    new Random(7).nextBytes(bytes);
    return bytes;
  }

  RemoteConnectionOptions connectionOptions() {
    return FakeServer.createConnectionOptions(fakeServer.address());
  }

  GrpcConnection openConnection(RetryPolicy retryPolicy) {
    return openConnection(connectionOptions(), retryPolicy);
  }

  private GrpcConnection openConnection(RemoteConnectionOptions options, RetryPolicy retryPolicy) {
    GrpcConnection connection = new GrpcConnection(options, "asaman test", retryPolicy);
    connections.add(connection);
    return connection;
  }

  RemoteServerSession server() throws InterruptedException {
    return server(FAST_RETRIES);
  }

  RemoteServerSession server(RetryPolicy retryPolicy) throws InterruptedException {
    return server(openConnection(retryPolicy), /* executesActions= */ true);
  }

  private RemoteServerSession server(GrpcConnection connection, boolean executesActions)
      throws InterruptedException {
    return new RemoteServerSession(
        connection, RemoteServerCapabilities.query(connection, executesActions), store);
  }

  /// Returns an executor that runs builds on the fake server. Skips the usual check that the
  /// server's workers have the right Python.
  BuildActionExecutor executor() throws InterruptedException {
    return executor(FAST_RETRIES);
  }

  BuildActionExecutor executor(RetryPolicy retryPolicy) throws InterruptedException {
    return executor(server(retryPolicy), CachePolicy.USE);
  }

  BuildActionExecutor executor(RemoteServerSession server, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, Optional.empty(), requiredCache(server), cachePolicy, 1);
  }

  RemoteActionCache requiredCache(RemoteServerSession server) {
    return new RemoteActionCache(
        server, /* failOnError= */ true, warning -> warnings.add(warning.oneLine()));
  }

  RemoteActionCache optionalCache(RemoteServerSession server) {
    return new RemoteActionCache(
        server, /* failOnError= */ false, warning -> warnings.add(warning.oneLine()));
  }

  RemoteBuildClient connectForExecution(RemoteConnectionOptions options)
      throws InterruptedException {
    return connect(options, /* executesActions= */ true);
  }

  RemoteBuildClient connectForCaching(RemoteConnectionOptions options) throws InterruptedException {
    return connect(options, /* executesActions= */ false);
  }

  private RemoteBuildClient connect(RemoteConnectionOptions options, boolean executesActions)
      throws InterruptedException {
    return new RemoteBuildClient(
        server(openConnection(options, FAST_RETRIES), executesActions),
        new BuildServer.Usage(executesActions, CachePolicy.USE, 2),
        warning -> warnings.add(warning.oneLine()));
  }

  BuildActionResult execute() throws InterruptedException {
    return executor().execute(action(), _ -> {});
  }

  /// Asserts that the remote build succeeded, and that the expected wheel was downloaded into the
  /// local cache.
  void assertHasWheel(BuildActionResult result) {
    assertThat(result.exitCode()).isZero();
    Optional<Digest> wheel =
        result.findOutput(WHEEL_PATH).map(BuildActionResult.OutputFile::digest);
    assertThat(wheel).contains(Digest.of(WHEEL_BYTES));
    assertThat(store.read(wheel.orElseThrow())).isEqualTo(WHEEL_BYTES);
  }

  /// Asserts that the call fails with a one-line error that names the server, and returns that
  /// line. Also asserts that the sample wheel was not cached.
  String expectServerError(ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).isInstanceOf(AsamanException.class);
    List<String> lines = ProblemFormatter.lines(((AsamanException) thrown).problem());
    assertThat(lines).hasSize(1);
    assertThat(lines.getFirst()).matches("grpcs?://[^ ]+: .*");
    assertThat(store.has(Digest.of(WHEEL_BYTES))).as("a wheel of a failed call").isFalse();
    return lines.getFirst();
  }

  String readText(Digest digest) {
    return new String(store.read(digest), UTF_8);
  }

  @Override
  public void close() {
    connections.forEach(GrpcConnection::close);
    store.close();
    fakeServer.close();
  }
}
