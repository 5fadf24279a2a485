package org.asaman.engine.execution.remote;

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
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionCommand;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.testing.FakeCas;
import org.asaman.testing.FakeServer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// A store, an action and a server that a test makes fail, and the connection between them, which
/// does not wait long.
final class World implements AutoCloseable {
  /// Tells apart what comes in time on a slow machine and what never comes.
  static final RetryPolicy QUICK =
      new RetryPolicy(
          5,
          5,
          Duration.ofMillis(1),
          Duration.ofMillis(20),
          Duration.ofSeconds(30),
          Duration.ofSeconds(60));

  static final byte[] WHEEL = "the bytes of a wheel".getBytes(UTF_8);
  static final String OUTPUT = "out/demo-1.0-py3-none-any.whl";

  final FakeServer fake;
  final CacheStore store;
  final List<String> warnings = Collections.synchronizedList(new ArrayList<>());
  private final List<GrpcConnection> connections = new ArrayList<>();

  World(Path folder) {
    this(folder, new FakeServer());
  }

  World(Path folder, FakeServer fake) {
    this.fake = fake;
    this.store = CacheStore.open(folder.resolve("store"));
    fake.work = _ -> wheel();
  }

  /// A result with one output, as servers of the buildbox family give it: in a folder.
  Reapi.ActionResult wheel() {
    return output(WHEEL).build();
  }

  /// The result of an action that wrote such a wheel, with its content on the server.
  Reapi.ActionResult.Builder output(byte[] wheel) {
    Digest digest = fake.cas.put(wheel);
    MerkleDirectory folder =
        new MerkleDirectory(
            new TreeMap<>(Map.of("demo-1.0-py3-none-any.whl", new MerkleDirectory.Node.File(digest))));
    return Reapi.ActionResult.newBuilder()
        .addOutputDirectories(
            OutputDirectory.newBuilder()
                .setPath("out")
                .setTreeDigest(FakeCas.message(fake.cas.put(tree(folder.toBytes())))));
  }

  /// A Tree whose root is such bytes, whatever they are: its first field, as that of a BytesValue.
  static byte[] tree(byte[] root) {
    return BytesValue.of(ByteString.copyFrom(root)).toByteArray();
  }

  /// A result that names one output file, whose content need not be there.
  static Reapi.ActionResult file(String path, Digest digest) {
    return Reapi.ActionResult.newBuilder()
        .addOutputFiles(OutputFile.newBuilder().setPath(path).setDigest(FakeCas.message(digest)))
        .build();
  }

  Action action() {
    return action(Duration.ofMinutes(5));
  }

  Action action(Duration timeout) {
    return action(timeout, "input".getBytes(UTF_8));
  }

  Action action(Duration timeout, byte[] input) {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    tree.file("tmp/work/input.txt", store.put(input));
    ActionCommand command =
        new ActionCommand(
            List.of("/bin/true"), new TreeMap<>(Map.of("A", "b")), "tmp/work", List.of("out"));
    return new Action(
        store.put(command.toBytes()), tree.store(store), "salt", ExecutionProperties.USUAL, timeout);
  }

  static byte[] random(int size) {
    byte[] bytes = new byte[size];
    new Random(7).nextBytes(bytes);
    return bytes;
  }

  RemoteConnectionOptions access() {
    return FakeServer.access(fake.address());
  }

  GrpcConnection connection(RetryPolicy patience) {
    return connection(access(), patience);
  }

  private GrpcConnection connection(RemoteConnectionOptions access, RetryPolicy patience) {
    GrpcConnection connection = new GrpcConnection(access, "asaman test", patience);
    connections.add(connection);
    return connection;
  }

  RemoteServer server() throws InterruptedException {
    return server(QUICK);
  }

  RemoteServer server(RetryPolicy patience) throws InterruptedException {
    return server(connection(patience), /* executes= */ true);
  }

  private RemoteServer server(GrpcConnection connection, boolean executes) throws InterruptedException {
    return new RemoteServer(connection, RemoteCapabilities.ask(connection, executes), store);
  }

  /// Evaluates actions on the server, without a look at its workers.
  ActionExecutor executor() throws InterruptedException {
    return executor(QUICK);
  }

  ActionExecutor executor(RetryPolicy patience) throws InterruptedException {
    return executor(server(patience), CachePolicy.USE);
  }

  ActionExecutor executor(RemoteServer server, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, Optional.empty(), requiredResults(server), cachePolicy, 1);
  }

  RemoteActionCache requiredResults(RemoteServer server) {
    return new RemoteActionCache(server, /* needed= */ true, warnings::add);
  }

  RemoteActionCache optionalResults(RemoteServer server) {
    return new RemoteActionCache(server, /* needed= */ false, warnings::add);
  }

  RemoteCluster connectToExecute(RemoteConnectionOptions access) throws InterruptedException {
    return connect(access, /* executes= */ true);
  }

  RemoteCluster connectToCache(RemoteConnectionOptions access) throws InterruptedException {
    return connect(access, /* executes= */ false);
  }

  private RemoteCluster connect(RemoteConnectionOptions access, boolean executes) throws InterruptedException {
    return new RemoteCluster(
        server(connection(access, QUICK), executes),
        new RemoteCluster.Use(executes, CachePolicy.USE, 2),
        warnings::add);
  }

  ActionResult execute() throws InterruptedException {
    return executor().execute(action(), _ -> {});
  }

  /// Asserts that the result is the wheel that an honest server gives, whole in the store.
  void requireWheel(ActionResult result) {
    assertThat(result.exitCode()).isZero();
    Optional<Digest> wheel = result.output(OUTPUT).map(ActionResult.OutputFile::digest);
    assertThat(wheel).contains(Digest.of(WHEEL));
    assertThat(store.read(wheel.orElseThrow())).isEqualTo(WHEEL);
  }

  /// Asserts that it fails with one line that names the server, which is returned.
  String refusal(ThrowingCallable call) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).isInstanceOf(AsamanException.class);
    List<String> lines = ProblemFormatter.lines(((AsamanException) thrown).problem());
    assertThat(lines).hasSize(1);
    assertThat(lines.getFirst()).matches("grpcs?://[^ ]+: .*");
    assertThat(store.has(Digest.of(WHEEL))).as("a wheel of a failed call").isFalse();
    return lines.getFirst();
  }

  String text(Digest digest) {
    return new String(store.read(digest), UTF_8);
  }

  @Override
  public void close() {
    connections.forEach(GrpcConnection::close);
    store.close();
    fake.close();
  }
}
