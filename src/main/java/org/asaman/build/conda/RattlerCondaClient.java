package org.asaman.build.conda;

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
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.LoopbackServer;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.registry.CondaChannelClient;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.RequestResponseProcessPool;
import org.asaman.host.python.PythonInterpreter;
import tools.jackson.databind.json.JsonMapper;

/// Runs py-rattler, the conda project's client library, in subprocesses to resolve and unpack conda
/// packages. The py-rattler wheel is pinned by hash and downloaded from the user's package index.
public final class RattlerCondaClient {
  static final Hint FAULTY_PACKAGE_HINT =
      SyncedProjectHints.syncOrLock(
          "if the package is faulty, lock newer build dependencies with", "--upgrade");
  static final Hint OTHER_VERSIONS_HINT =
      Hint.of(
          "choose other toolchain versions (`toolchain` setting), or pass `--toolchain-mirror`");

  /// The wheels of py-rattler that work, newest first. Offline bundles hold the older ones, and so
  /// may an index that admits only chosen releases.
  private static final List<SolverWheel> WHEELS =
      List.of(
          new SolverWheel(
              "0.30.2",
              new Digest(
                  "6dfcae2273c57529c87c8a54c3a6cf3c4c0dcb152ce5ad1d912837acbaab40ba", 18_942_510)),
          new SolverWheel(
              "0.30.0",
              new Digest(
                  "01f325df4a174af9f7ebdc286f2c8dcda71f9719d2c3a96c8d6768aa76714a6d", 26_713_077)));

  private static final String CHANNEL = "conda-forge";
  private static final int MIN_PYTHON_MINOR = 10;

  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
  private final DiskCacheStore store;
  private final PackageIndexClient index;
  private final PythonInterpreter interpreter;
  private final Supplier<SortedMap<String, String>> networkVariables;
  private final String channelLocation;
  private final Lazy<List<String>> command = new Lazy<>(this::prepareCommand);

  private final Lazy<CondaChannelClient> channel;

  /// Holds a single solver process, so that the channel index is loaded only once per run.
  private final RequestResponseProcessPool solverPool =
      new RequestResponseProcessPool(1, IDLE_TIMEOUT, this::prepareSolver);

  private final RequestResponseProcessPool unpackerPool =
      new RequestResponseProcessPool(
          Runtime.getRuntime().availableProcessors(),
          IDLE_TIMEOUT,
          () -> new RequestResponseProcessPool.WorkerSpec(createProcess(Map.of())));

  record Response(Outcome outcome, List<String> lines) {}

  enum Outcome {
    DONE,
    NO_SOLUTION,
    WITHDRAWN,
    FAILED
  }

  /// The operations of `client.py`, the script that calls py-rattler. Do not rename the constants:
  /// the script receives their names in lower case.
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

  /// Creates a client for conda-forge or a mirror of it.
  ///
  /// @param networkVariables the proxy and certificate environment variables for the conda solver's
  ///   process. The solver needs them if parts of the channel's index are on another host
  public RattlerCondaClient(
      DiskCacheStore store,
      PackageIndexClient index,
      PythonInterpreter interpreter,
      Supplier<SortedMap<String, String>> networkVariables,
      Optional<String> mirror,
      Function<String, CondaChannelClient> channelFactory) {
    this.store = store;
    this.index = index;

    this.interpreter = interpreter;
    this.networkVariables = networkVariables;
    this.channelLocation =
        mirror
            .map(location ->
                location.contains("://")
                    ? location
                    : Path.of(location).toAbsolutePath().toUri().toString())
            .orElse(CHANNEL);
    this.channel =
        new Lazy<>(() ->
            channelFactory.apply(
                mirror.isPresent()
                    ? channelLocation
                    : run(unpackerPool, Task.ADDRESS, List.of(CHANNEL), () -> {}).getFirst()));
  }

  CondaChannelClient channel() {
    return channel.get();
  }

  /// Returns the channel name or the mirror URL, with any credentials removed.
  String redactedLocation() {
    return CondaChannelClient.redactSecrets(channelLocation);
  }

  record SolverWheel(String version, Digest digest) {
    String fileName() {
      return "py_rattler-" + version + "-cp310-abi3-manylinux2014_x86_64.manylinux_2_17_x86_64.whl";
    }
  }

  SolverWheel fetchWheel() {
    Optional<SolverWheel> bundled =
        WHEELS.stream().filter(wheel -> index.isOffline() && store.has(wheel.digest())).findFirst();
    if (bundled.isPresent()) {
      return bundled.get();
    }
    for (SolverWheel wheel : WHEELS) {
      if (store.has(wheel.digest())) {
        return wheel;
      }
      Optional<DistributionFile> file =
          index.listFiles(ProjectName.of("py-rattler")).stream()
              .filter(candidate -> candidate.filename().equals(wheel.fileName()))
              .findFirst();
      if (file.isPresent()) {
        return new SolverWheel(
            wheel.version(),
            index.download(file.get(), List.of(Hash.sha256(wheel.digest().hash())), store));
      }
    }
    throw AsamanException.badTool(
        WHEELS.getFirst().fileName(),
        Message.of("your index does not have this wheel")
            .withDetail("asaman needs it to download compilers from conda-forge")
            .withHints(
                Hint.of("add py-rattler from PyPI to your index"),
                Hint.of("or pass `--with-index` with an index that has it")));
  }

  /// Runs a task in the solver process, and returns the lines of its response.
  List<String> query(Task task, List<String> arguments) {
    return run(solverPool, task, arguments, () -> {});
  }

  /// Runs a task that reads no channel, such as [Task#UNMET], without opening a connection.
  List<String> queryOffline(Task task, List<String> arguments) {
    return run(unpackerPool, task, arguments, () -> {});
  }

  /// Unpacks a conda archive into a new folder.
  ///
  /// @param watchdog called periodically during unpacking; may throw to abort it
  void unpack(Path archive, Path target, Runnable watchdog) {
    var _ =
        run(unpackerPool, Task.UNPACK, List.of(archive.toString(), target.toString()), watchdog);
  }

  private List<String> run(
      RequestResponseProcessPool pool, Task task, List<String> arguments, Runnable watchdog) {
    JsonMapper json = JsonMapper.shared();
    try {
      Response response =
          json.readValue(
              pool.send(
                  json.writeValueAsString(
                          Map.of("task", task.name().toLowerCase(Locale.ROOT), "items", arguments))
                      + "\n",
                  watchdog),
              Response.class);
      if (response.outcome() != Outcome.DONE) {
        throw new AsamanException(toProblem(task, arguments, response));
      }
      return response.lines();
    } catch (IOException | TimeoutException e) {
      throw AsamanException.badTool(
          "py-rattler",
          Message.of("asaman's helper for installing compilers and libraries failed")
              .withCause(String.valueOf(e.getMessage()))
              .withHints(
                  Hint.of("check the free disk space and memory, then run the command again")),
          e);
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while py-rattler was running");
    }
  }

  private Problem toProblem(Task task, List<String> arguments, Response response) {
    String reason =
        DisplayTextSanitizer.truncate(
            CondaChannelClient.redactSecrets(response.lines().getFirst())
                .strip()
                .replaceAll("\\s+", " "),
            300);
    if (task == Task.UNPACK) {
      String fileName = String.valueOf(Path.of(arguments.getFirst()).getFileName());
      Message explanation =
          Message.of("failed to unpack this build dependency from conda-forge")
              .at(fileName)
              .withCause(reason)
              .withHints(
                  Hint.of("if the cache's disk is full, free some space"), FAULTY_PACKAGE_HINT);
      return new Problem.BadArchive(
          fileName, "", "cannot be unpacked (" + reason + ")", Optional.of(explanation));
    }
    return switch (response.outcome()) {
      case WITHDRAWN ->
          new Problem.BadFile(
              redactedLocation(),
              Message.of("the conda channel no longer lists a package in the build lock")
                  .withCause(reason)
                  .withDetail("asaman gets the compilers and libraries for builds from there")
                  .withHints(RootfsProgramRunner.UPGRADE_LOCK_HINT));
      case NO_SOLUTION ->
          new Problem.NotFound(
                  "a toolchain with these versions",
                  "in " + redactedLocation(),
                  OTHER_VERSIONS_HINT)
              .withCause(reason);
      case FAILED, DONE ->
          new Problem.IndexFailed(
              redactedLocation(),
              Message.of("failed to read the conda channel that provides the compilers")
                  .withCause(reason)
                  .withHints(
                      Hint.of("check your network connection and proxy settings"),
                      Hint.of("to use another mirror of conda-forge, pass `--toolchain-mirror`")));
    };
  }

  private RequestResponseProcessPool.WorkerSpec prepareSolver() {
    // Preparing the command can throw. Do it first, so that the server below is not left running.
    var _ = command.get();
    Map<String, String> variables = new HashMap<>(networkVariables.get());
    LoopbackServer channelProxy = channel().startProxy();
    variables.put("CHANNEL", channelProxy.indexUrl().url().toString());
    variables.put(
        "NO_PROXY",
        channelProxy.indexUrl().url().getHost()
            + ","
            + variables.getOrDefault("NO_PROXY", variables.getOrDefault("no_proxy", "")));
    ChildProcess process = createProcess(variables);
    return new RequestResponseProcessPool.WorkerSpec(
        process,
        channelProxy::firstError,
        () -> {
          channelProxy.close();
          store.deleteTempFolder(process.workingDirectory());
        });
  }

  private ChildProcess createProcess(Map<String, String> extraVariables) {
    Path home = store.createTempFolder("rattler");
    SortedMap<String, String> variables =
        new TreeMap<>(
            Map.of("HOME", home.toString(), "TMPDIR", home.toString(), "LC_ALL", "C.UTF-8"));
    variables.putAll(extraVariables);
    return new ChildProcess(
        command.get(),
        canRunClient(interpreter) ? interpreter.libraryPath().addTo(variables) : variables,
        home,
        "",
        TIMEOUT);
  }

  private List<String> prepareCommand() {
    String python = findPython().toString();
    ExtractionDirectory libraryFolder = new ExtractionDirectory(store.createTempFolder("rattler"));
    try (java.util.zip.ZipFile zip =
        new java.util.zip.ZipFile(store.verifiedPath(fetchWheel().digest()).toFile())) {
      for (var entry : zip.stream().filter(member -> !member.isDirectory()).toList()) {
        Files.copy(zip.getInputStream(entry), libraryFolder.prepareFile(entry.getName()));
      }
    } catch (IOException e) {
      throw AsamanException.badFile(
          store.root(),
          "failed to unpack py-rattler, which asaman uses to download compilers",
          e,
          DiskCacheStore.ioErrorHints());
    }
    return List.of(
        python,
        "-I",
        "-S",
        "-c",
        ClasspathResources.text("engine/toolchain/client.py"),
        libraryFolder.path().toString(),
        LinuxTargetPlatform.BUILD_HOST.condaSubdir());
  }

  /// Returns true if this Python may run py-rattler, the library that unpacks conda packages.
  ///
  /// The Python must have a supported version and be installed on the host. An untrusted Python
  /// from a container image could tamper with the unpacked packages, which many builds share.
  private static boolean canRunClient(PythonInterpreter interpreter) {
    return interpreter.programRunner().fingerprint().isEmpty()
        && interpreter.tags().stream()
            .anyMatch(tag -> tag.toString().startsWith("cp3" + MIN_PYTHON_MINOR + "-abi3-"));
  }

  private Path findPython() {
    if (canRunClient(interpreter)) {
      return interpreter.binary();
    }
    ExecutableSearchPath systemPath =
        ExecutableSearchPath.of(Map.of("PATH", SystemToolchain.SYSTEM_PATH));
    return IntStream.range(MIN_PYTHON_MINOR, 30)
        .boxed()
        .flatMap(minor -> systemPath.find("python3." + minor).stream())
        .findFirst()
        .or(() ->
            PythonInterpreter.launcher()
                .filter(launcher ->
                    canRunClient(PythonInterpreter.probe(launcher.toString(), Map.of()))))
        .orElseThrow(() ->
            new AsamanException(
                new Problem.BadTool(
                    "py-rattler",
                    "found no suitable Python to run this tool, which downloads compilers",
                    Hint.of(
                        "install CPython 3."
                            + MIN_PYTHON_MINOR
                            + " or newer (not free-threaded) with your system's package manager"))));
  }
}
