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
import org.asaman.engine.execution.action.Command;
import org.asaman.engine.execution.action.Conditions;
import org.asaman.engine.execution.action.Directory;
import org.asaman.engine.execution.action.Executor;
import org.asaman.engine.execution.action.Tree;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.testing.FakeCas;
import org.asaman.testing.FakeServer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// A store, an action and a server that a test makes fail, and the connection between them, which
/// does not wait long.
final class World implements AutoCloseable {
  /// Tells apart what comes in time on a slow machine and what never comes.
  static final Patience QUICK =
      new Patience(
          5,
          5,
          Duration.ofMillis(1),
          Duration.ofMillis(20),
          Duration.ofSeconds(30),
          Duration.ofSeconds(60));

  static final byte[] WHEEL = "the bytes of a wheel".getBytes(UTF_8);
  static final String OUTPUT = "out/demo-1.0-py3-none-any.whl";

  final FakeServer fake;
  final Store store;
  final List<String> warnings = Collections.synchronizedList(new ArrayList<>());
  private final List<Connection> connections = new ArrayList<>();

  World(Path folder) {
    this(folder, new FakeServer());
  }

  World(Path folder, FakeServer fake) {
    this.fake = fake;
    this.store = Store.open(folder.resolve("store"));
    fake.work = _ -> wheel();
  }

  /// A result with one output, as servers of the buildbox family give it: in a folder.
  Reapi.ActionResult wheel() {
    return output(WHEEL).build();
  }

  /// The result of an action that wrote such a wheel, with its content on the server.
  Reapi.ActionResult.Builder output(byte[] wheel) {
    Digest digest = fake.cas.put(wheel);
    Directory folder =
        new Directory(
            new TreeMap<>(Map.of("demo-1.0-py3-none-any.whl", new Directory.Node.File(digest))));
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
    Tree tree = new Tree();
    tree.file("tmp/work/input.txt", store.put(input));
    Command command =
        new Command(
            List.of("/bin/true"), new TreeMap<>(Map.of("A", "b")), "tmp/work", List.of("out"));
    return new Action(
        store.put(command.toBytes()), tree.store(store), "salt", Conditions.USUAL, timeout);
  }

  static byte[] random(int size) {
    byte[] bytes = new byte[size];
    new Random(7).nextBytes(bytes);
    return bytes;
  }

  Access access() {
    return FakeServer.access(fake.address());
  }

  Connection connection(Patience patience) {
    return connection(access(), patience);
  }

  private Connection connection(Access access, Patience patience) {
    Connection connection = new Connection(access, "asaman test", patience);
    connections.add(connection);
    return connection;
  }

  Server server() throws InterruptedException {
    return server(QUICK);
  }

  Server server(Patience patience) throws InterruptedException {
    return server(connection(patience), /* executes= */ true);
  }

  private Server server(Connection connection, boolean executes) throws InterruptedException {
    return new Server(connection, ServerFacts.ask(connection, executes), store);
  }

  /// Evaluates actions on the server, without a look at its workers.
  Executor executor() throws InterruptedException {
    return executor(QUICK);
  }

  Executor executor(Patience patience) throws InterruptedException {
    return executor(server(patience), CachePolicy.USE);
  }

  Executor executor(Server server, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, Optional.empty(), requiredResults(server), cachePolicy, 1);
  }

  RemoteResults requiredResults(Server server) {
    return new RemoteResults(server, /* needed= */ true, warnings::add);
  }

  RemoteResults optionalResults(Server server) {
    return new RemoteResults(server, /* needed= */ false, warnings::add);
  }

  Cluster connectToExecute(Access access) throws InterruptedException {
    return connect(access, /* executes= */ true);
  }

  Cluster connectToCache(Access access) throws InterruptedException {
    return connect(access, /* executes= */ false);
  }

  private Cluster connect(Access access, boolean executes) throws InterruptedException {
    return new Cluster(
        server(connection(access, QUICK), executes),
        new Cluster.Use(executes, CachePolicy.USE, 2),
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
    List<String> lines = Wording.lines(((AsamanException) thrown).problem());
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
    connections.forEach(Connection::close);
    store.close();
    fake.close();
  }
}
