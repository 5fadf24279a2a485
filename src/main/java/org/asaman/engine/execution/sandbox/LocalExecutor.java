package org.asaman.engine.execution.sandbox;

import build.bazel.remote.execution.v2.Reapi;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionResult.OutputFile;
import org.asaman.engine.execution.action.ActionTimeout;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Executes actions on this machine, each in its own sandbox.
///
/// The inputs in an action's working directory are read-only in the sandbox. The files in its first
/// output path are collected after the command exits.
///
/// Call this executor from a platform thread that lives as long as the call, because a sandbox is
/// killed when the thread that started it ends.
public final class LocalExecutor implements ActionExecutor {
  private static final long POLL_INTERVAL_MILLIS = 500;

  private static final Map<String, String> VARIED_CALLER_ENVIRONMENT =
      Map.of(
          "HOME", "/nonexistent/caller",
          "USER", "caller",
          "LOGNAME", "caller",
          "LANG", "C",
          "LC_ALL", "POSIX",
          "TZ", "GMT-14",
          "PYTHONHASHSEED", "271828",
          "SOURCE_DATE_EPOCH", "1",
          "CFLAGS", "-O1 -DCALLER",
          "MAKEFLAGS", "-j3");

  private final CacheStore store;

  /// The Rust installation whose `bin` directory is appended to the PATH of builds.
  private final Optional<Path> rustSysroot;

  /// Empty if builds run without a sandbox.
  private final Optional<SandboxLauncher> launcher;

  private final SandboxLimits limits;
  private final Map<Digest, LazyInputDirectory> lazyInputs = new ConcurrentHashMap<>();

  private LocalExecutor(
      CacheStore store,
      Optional<Path> rustSysroot,
      Optional<SandboxLauncher> launcher,
      SandboxLimits limits) {
    this.store = store;
    this.rustSysroot = rustSysroot;
    this.launcher = launcher;
    this.limits = limits;
  }

  /// Creates an executor with the strongest sandbox that `kind` allows and this machine supports.
  ///
  /// The `interpreterPrefixes` and the Rust sysroot are visible in every sandbox, even if they are
  /// outside the system directories.
  public static LocalExecutor create(
      CacheStore store,
      SandboxKind kind,
      List<Path> interpreterPrefixes,
      SystemToolchain toolchain,
      Map<String, String> environment) {
    return create(
        store, kind, interpreterPrefixes, toolchain, environment, SandboxLimits.forHost());
  }

  static LocalExecutor create(
      CacheStore store,
      SandboxKind kind,
      List<Path> interpreterPrefixes,
      SystemToolchain toolchain,
      Map<String, String> environment,
      SandboxLimits limits) {
    if (kind == SandboxKind.NONE) {
      return new LocalExecutor(store, toolchain.rustSysroot(), Optional.empty(), limits);
    }
    List<Path> prefixes = new ArrayList<>(interpreterPrefixes);
    toolchain.rustSysroot().ifPresent(prefixes::add);
    SandboxProbe probe =
        new SandboxProbe(
            store, HostMounts.forHost(prefixes), /* isSystemTrusted= */ true, limits, environment);
    return new LocalExecutor(
        store, toolchain.rustSysroot(), Optional.of(probe.selectSandbox(kind)), limits);
  }

  /// Creates an executor whose builds see a rootfs instead of the host system.
  public static LocalExecutor create(CacheStore store, RootfsExecutionContext rootfsContext) {
    return new LocalExecutor(
        store, Optional.empty(), Optional.of(rootfsContext.launcher()), SandboxLimits.forHost());
  }

  /// Returns true if a build can open its own pseudo-terminal.
  public boolean canAllocateTerminal() {
    return launcher.map(sandboxLauncher -> sandboxLauncher.sandbox().hasNamespaces()).orElse(true);
  }

  @Override
  public void registerInput(LazyInputDirectory input) {
    lazyInputs.put(input.directory(), input);
  }

  @Override
  public ActionResult execute(Action action, Observer observer) throws InterruptedException {
    return execute(action, "", observer);
  }

  /// Executes an action with the given standard input. Use `stdin` for credentials: unlike the
  /// action's inputs it is not cached, and unlike arguments it is hidden from other users.
  public ActionResult execute(Action action, String stdin) throws InterruptedException {
    return execute(action, stdin, _ -> {});
  }

  private ActionResult execute(Action action, String stdin, Observer observer)
      throws InterruptedException {
    Path scratch = store.createTempFolder("action");
    try {
      Reapi.Command command = Reapi.Command.parseFrom(store.read(action.command()));
      SortedMap<String, String> environment = new TreeMap<>();
      command
          .getEnvironmentVariablesList()
          .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
      rustSysroot.ifPresent(sysroot ->
          environment.merge("PATH", sysroot + "/bin", (path, rustBin) -> path + ":" + rustBin));
      String workingDirectory = command.getWorkingDirectory();
      String outputDirectory = command.getOutputPaths(0);
      if (!(new MerkleTreeStore(store).findNode(action.inputRoot(), workingDirectory).orElse(null)
          instanceof Node.Folder(Digest inputDirectory))) {
        throw new IOException("no folder " + workingDirectory + " in the input root");
      }
      if (launcher.filter(sandboxLauncher -> sandboxLauncher.sandbox().hasMounts()).isEmpty()) {
        ParsedAction parsedAction =
            new ParsedAction(
                action,
                command.getArgumentsList(),
                environment,
                stdin,
                inputDirectory,
                outputDirectory,
                observer);
        return executeInHostDirectory(parsedAction, "/" + workingDirectory, scratch);
      }
      SandboxInputs inputs =
          new SandboxInputs(
              store, lazyInputs, FilePermissions.createPublicFolder(scratch.resolve("inputs")));
      inputs.add(inputDirectory, workingDirectory);
      SandboxSpec spec =
          new SandboxSpec(
              "/" + workingDirectory,
              inputs.archives,
              inputs.binds,
              environment,
              command.getArgumentsList(),
              outputDirectory,
              action.executionProperties());
      Process process = sandboxedProcessBuilder(spec, scratch).start();
      SandboxOutput sandboxOutput =
          new SandboxOutput(
              process,
              process.getErrorStream(),
              process.getInputStream(),
              outputDirectory,
              limits,
              store);
      return awaitResult(
          process,
          sandboxOutput,
          stdin,
          action,
          observer,
          () -> Optional.of(sandboxOutput.awaitOutputs()));
    } catch (IOException e) {
      throw AsamanException.badFile(scratch, "the build cannot be run", e, "");
    } finally {
      store.deleteTempFolder(scratch);
    }
  }

  /// An action with its decoded REAPI command and everything else needed to run it.
  private record ParsedAction(
      Action action,
      List<String> arguments,
      SortedMap<String, String> environment,
      String stdin,
      Digest inputDirectory,
      String outputDirectory,
      Observer observer) {}

  /// Executes an action without mounts. If a wheel had to be built in a random fallback directory,
  /// builds it again in another one, to check that the path does not affect the wheel.
  private ActionResult executeInHostDirectory(
      ParsedAction parsedAction, String workingDirectory, Path scratch)
      throws IOException, InterruptedException {
    if (launcher.isEmpty()) {
      try (HostBuildDirectory buildDirectory = HostBuildDirectory.acquire(workingDirectory)) {
        return runInDirectory(parsedAction, buildDirectory, scratch);
      }
    }
    ActionResult result;
    HostBuildDirectory buildDirectory = HostBuildDirectory.acquireWithFallback(workingDirectory);
    try {
      result = runInDirectory(parsedAction, buildDirectory, scratch);
    } finally {
      buildDirectory.closeInBackground();
    }
    if (!buildDirectory.isFallback() || !BuildPathLeakCheck.hasWheel(result)) {
      return result;
    }
    try (HostBuildDirectory secondDirectory = HostBuildDirectory.acquireRandom(workingDirectory)) {
      ActionResult secondResult =
          runInDirectory(
              parsedAction,
              secondDirectory,
              FilePermissions.createPublicFolder(scratch.resolve("again")));
      BuildPathLeakCheck.requireSameWheel(result, secondResult, store);
      return secondResult;
    }
  }

  private ActionResult runInDirectory(
      ParsedAction parsedAction, HostBuildDirectory buildDirectory, Path scratch)
      throws IOException, InterruptedException {
    new HostInputCopier(store, buildDirectory.folder(), OperatingSystem.current())
        .copyInputs(parsedAction.inputDirectory, lazyInputs);
    // A build started by root runs as another user, who must be able to write here. The enclosing
    // directory keeps everyone else out.
    FilePermissions.set(
        Files.createDirectories(buildDirectory.folder().resolve(parsedAction.outputDirectory)),
        "rwxrwxrwx");
    SandboxSpec spec =
        buildDirectory.prepareSpec(
            parsedAction.arguments,
            parsedAction.environment,
            parsedAction.action.executionProperties());
    Process process =
        (launcher.isEmpty()
                ? buildDirectory.processBuilder(spec)
                : sandboxedProcessBuilder(spec, scratch))
            .redirectErrorStream(true)
            .start();
    SandboxOutput sandboxOutput =
        new SandboxOutput(
            process,
            process.getInputStream(),
            InputStream.nullInputStream(),
            parsedAction.outputDirectory,
            limits,
            store);
    return awaitResult(
        process,
        sandboxOutput,
        parsedAction.stdin,
        parsedAction.action,
        parsedAction.observer,
        () ->
            buildDirectory.collectOutputs(
                parsedAction.outputDirectory, limits.outputBytes(), store));
  }

  private ProcessBuilder sandboxedProcessBuilder(SandboxSpec spec, Path scratch)
      throws IOException {
    List<String> command = launcher.orElseThrow().commandLine(spec, scratch);
    return spec.properties().overrides().containsKey(ExecutionProperties.CALLER)
        ? variedCallerProcessBuilder(command)
        : processBuilder(command);
  }

  /// Returns a process builder that runs in `/`, with a trusted PATH as its only environment
  /// variable.
  static ProcessBuilder processBuilder(List<String> commandLine) {
    ProcessBuilder builder = new ProcessBuilder(commandLine);
    builder.environment().clear();
    builder.environment().put("PATH", Sandbox.TRUSTED_PATH);
    return builder.directory(Path.of("/").toFile());
  }

  /// Returns a process builder that launches the sandbox with a different umask, priority, working
  /// directory and environment. This tests that none of the caller's state leaks into the build.
  private static ProcessBuilder variedCallerProcessBuilder(List<String> commandLine) {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "umask 0077; exec nice -n 5 \"$@\"", "sh"));
    command.addAll(commandLine);
    ProcessBuilder builder = processBuilder(command);
    builder.environment().putAll(VARIED_CALLER_ENVIRONMENT);
    return builder.directory(Path.of("/usr").toFile());
  }

  /// Collects the output files of a finished command, or returns empty if they exceed the size
  /// limit.
  private interface OutputCollector {
    Optional<List<OutputFile>> collect() throws IOException, InterruptedException;
  }

  private ActionResult awaitResult(
      Process process,
      SandboxOutput sandboxOutput,
      String stdin,
      Action action,
      Observer observer,
      OutputCollector outputCollector)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    ChildProcess.writeStdin(process, stdin);
    int exitCode = awaitExitCode(process, sandboxOutput, action.timeouts(), observer);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    Optional<List<OutputFile>> outputs =
        exitCode == 0 ? outputCollector.collect() : Optional.of(List.of());
    String sandboxName =
        launcher.map(sandboxLauncher -> sandboxLauncher.sandbox().name()).orElse("none");
    return new ActionResult(
        outputs.orElse(List.of()),
        outputs.isPresent() ? exitCode : OUTPUT_LIMIT_EXCEEDED,
        sandboxOutput.storeLog(),
        sandboxName,
        seconds);
  }

  private int awaitExitCode(
      Process process, SandboxOutput sandboxOutput, ActionTimeout timeout, Observer observer)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.total().toNanos();
    try {
      while (!process.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        sandboxOutput.progress().ifPresent(observer::onProgress);
        if (System.nanoTime() > deadline
            || sandboxOutput.idleTime().compareTo(timeout.silent()) > 0) {
          return TIMED_OUT;
        }
        if (sandboxOutput.exceedsLimit()) {
          return OUTPUT_LIMIT_EXCEEDED;
        }
        if (launcher.isPresent() && limits.areExceededBy(process)) {
          return RESOURCE_LIMIT_EXCEEDED;
        }
      }
      ChildProcess.awaitInterruptIfSigint(process.exitValue());
      return sandboxOutput.exceedsLimit() ? OUTPUT_LIMIT_EXCEEDED : process.exitValue();
    } finally {
      ChildProcess.killTree(process);
    }
  }
}
