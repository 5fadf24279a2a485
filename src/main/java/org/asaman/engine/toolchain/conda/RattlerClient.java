package org.asaman.engine.toolchain.conda;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.index.registry.CondaChannelClient;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.LoopbackServer;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.LineProtocolProcessPool;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PrintableText;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.Resource;
import tools.jackson.databind.json.JsonMapper;

/// Runs py-rattler, the conda project's client. Its wheel is pinned, and comes from the user's
/// package index.
public final class RattlerClient {
  static final String FILE =
      "py_rattler-0.30.0-cp310-abi3-manylinux2014_x86_64.manylinux_2_17_x86_64.whl";
  private static final Digest WHEEL =
      new Digest("01f325df4a174af9f7ebdc286f2c8dcda71f9719d2c3a96c8d6768aa76714a6d", 26_713_077);
  private static final String CHANNEL = "conda-forge";
  private static final int OLDEST_PYTHON = 10;

  private static final Duration LIMIT = Duration.ofMinutes(30);
  private final CacheStore store;
  private final IndexClient index;
  private final Interpreter interpreter;
  private final Supplier<SortedMap<String, String>> network;
  private final String source;
  private final Lazy<List<String>> command = new Lazy<>(this::command);

  private final Lazy<CondaChannelClient> channel;

  /// One, so that a run reads the channel's index once.
  private final LineProtocolProcessPool solver = new LineProtocolProcessPool(1, this::solver);

  private final LineProtocolProcessPool unpackers =
      new LineProtocolProcessPool(
          Runtime.getRuntime().availableProcessors(),
          () -> new LineProtocolProcessPool.Start(client(Map.of()), Optional::empty, () -> {}));

  record Answer(Outcome outcome, List<String> lines) {}

  enum Outcome {
    DONE,
    NO_SOLUTION,
    WITHDRAWN,
    FAILED
  }

  /// What `client.py` can do.
  enum Task {
    VERSIONS,
    SOLVE,
    CHOOSE,
    UPGRADE,
    LIBRARIES,
    DEPENDENCIES,
    UNMET,
    TOO_RECENT,
    ADDRESS,
    UNPACK
  }

  /// @param network the variables that name proxies and certificates, for shards on another host
  ///   than the channel
  /// @param open gives the channel at an address
  public RattlerClient(
      CacheStore store,
      IndexClient index,
      Interpreter interpreter,
      Supplier<SortedMap<String, String>> network,
      Optional<String> mirror,
      Function<String, CondaChannelClient> open) {
    this.store = store;
    this.index = index;

    this.interpreter = interpreter;
    this.network = network;
    this.source =
        mirror
            .map(text ->
                text.contains("://") ? text : Path.of(text).toAbsolutePath().toUri().toString())
            .orElse(CHANNEL);
    this.channel =
        new Lazy<>(() ->
            open.apply(
                mirror.isPresent()
                    ? source
                    : run(unpackers, Task.ADDRESS, List.of(CHANNEL), () -> {}).getFirst()));
  }

  CondaChannelClient channel() {
    return channel.get();
  }

  /// The channel or its mirror, without a password or token.
  String source() {
    return CondaChannelClient.withoutSecrets(source);
  }

  Digest wheel() {
    if (store.has(WHEEL)) {
      return WHEEL;
    }
    DistributionFile file =
        index.project(ProjectName.of("py-rattler")).stream()
            .flatMap(project -> project.files().stream())
            .filter(one -> one.filename().equals(FILE))
            .findFirst()
            .orElseThrow(() ->
                new AsamanException(
                    new Problem.BadTool(
                        FILE,
                        "is needed for toolchains, and your index does not have it",
                        "name an index that has it with --with-index URL")));
    return index.download(file, List.of(Hash.sha256(WHEEL.hash())), store);
  }

  /// Asks the channel's index, and returns the lines of the answer.
  List<String> ask(Task task, List<String> items) {
    return run(solver, task, items, () -> {});
  }

  /// Unpacks an archive into a new folder.
  ///
  /// @param check is called again and again, and may throw to end the work
  void unpack(Path archive, Path target, Runnable check) {
    var _ = run(unpackers, Task.UNPACK, List.of(archive.toString(), target.toString()), check);
  }

  private List<String> run(LineProtocolProcessPool programs, Task task, List<String> items, Runnable check) {
    JsonMapper json = JsonMapper.shared();
    try {
      Answer answer =
          json.readValue(
              programs.ask(
                  json.writeValueAsString(
                      Map.of("task", task.name().toLowerCase(Locale.ROOT), "items", items)),
                  check),
              Answer.class);
      if (answer.outcome() != Outcome.DONE) {
        throw new AsamanException(problem(task, items, answer));
      }
      return answer.lines();
    } catch (IOException e) {
      throw new AsamanException(
          new Problem.BadTool(
              "py-rattler", "failed (" + e.getMessage() + ")", "run the command again"),
          e);
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while py-rattler was running");
    }
  }

  private Problem problem(Task task, List<String> items, Answer answer) {
    String why =
        " ("
            + PrintableText.cut(
                CondaChannelClient.withoutSecrets(answer.lines().getFirst())
                    .strip()
                    .replaceAll("\\s+", " "),
                300)
            + ")";
    if (task == Task.UNPACK) {
      return new Problem.BadArchive(
          String.valueOf(Path.of(items.getFirst()).getFileName()), "", "cannot be unpacked" + why);
    }
    return switch (answer.outcome()) {
      case WITHDRAWN ->
          new Problem.BadFile(
              source(),
              "no longer lists a package that your lock pins" + why,
              "run asaman lock --upgrade");
      case NO_SOLUTION ->
          new Problem.NotFound(
              "a toolchain with these versions",
              "in " + source() + why,
              "choose other versions, or another --toolchain-mirror");
      case FAILED, DONE ->
          new Problem.IndexFailed(
              source(), "cannot be read" + why, "check your network and --toolchain-mirror");
    };
  }

  private LineProtocolProcessPool.Start solver() {
    var _ = command.get(); // it may fail, and no relay is open yet
    Map<String, String> variables = new HashMap<>(network.get());
    LoopbackServer relay = channel().relay();
    variables.put("CHANNEL", relay.address().url().toString());
    variables.put(
        "NO_PROXY",
        relay.address().url().getHost()
            + ","
            + variables.getOrDefault("NO_PROXY", variables.getOrDefault("no_proxy", "")));
    ChildProcess client = client(variables);
    return new LineProtocolProcessPool.Start(
        client,
        relay::fault,
        () -> {
          relay.close();
          store.discard(client.folder());
        });
  }

  private ChildProcess client(Map<String, String> more) {
    Path home = store.temporaryFolder("rattler");
    SortedMap<String, String> variables =
        new TreeMap<>(
            Map.of("HOME", home.toString(), "TMPDIR", home.toString(), "LC_ALL", "C.UTF-8"));
    variables.putAll(more);
    return new ChildProcess(
        command.get(),
        canRunClient(interpreter) ? interpreter.libraryPath().addTo(variables) : variables,
        home,
        "",
        LIMIT);
  }

  private List<String> command() {
    String python = python().toString();
    ConfinedDirectory library = new ConfinedDirectory(store.temporaryFolder("rattler"));
    try (java.util.zip.ZipFile zip = new java.util.zip.ZipFile(store.path(wheel()).toFile())) {
      for (var entry : zip.stream().filter(one -> !one.isDirectory()).toList()) {
        Files.copy(zip.getInputStream(entry), library.place(entry.getName()));
      }
    } catch (IOException e) {
      throw AsamanException.badFile(library.path(), "cannot be written", e, "check the disk");
    }
    return List.of(
        python,
        "-I",
        "-S",
        "-c",
        Resource.text("engine/toolchain/client.py"),
        library.path().toString(),
        Platform.BUILD_HOST.condaSubdir());
  }

  /// The Python of a root never runs the client: other builds use what it unpacks.
  private static boolean canRunClient(Interpreter interpreter) {
    return interpreter.site().identity().isEmpty()
        && interpreter.tags().stream()
            .anyMatch(tag -> tag.toString().startsWith("cp3" + OLDEST_PYTHON + "-abi3-"));
  }

  private Path python() {
    if (canRunClient(interpreter)) {
      return interpreter.binary();
    }
    ExecutableSearchPath system = ExecutableSearchPath.of(Map.of("PATH", SystemToolchain.SYSTEM_PATH));
    return IntStream.range(OLDEST_PYTHON, 30)
        .boxed()
        .flatMap(minor -> system.find("python3." + minor).stream())
        .findFirst()
        .or(() ->
            Interpreter.launcher()
                .filter(launcher -> canRunClient(Interpreter.probe(launcher.toString(), Map.of()))))
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadTool(
                    "py-rattler",
                    "needs CPython 3."
                        + OLDEST_PYTHON
                        + " or newer (not free-threaded) on this machine to fetch toolchains",
                    "install it with your system's package manager")));
  }
}
