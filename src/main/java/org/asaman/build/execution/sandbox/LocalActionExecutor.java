package org.asaman.build.execution.sandbox;

import build.bazel.remote.execution.v2.Reapi;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.BuildActionResult.OutputFile;
import org.asaman.build.execution.action.BuildTimeouts;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.failedbuild.FailedBuildCapture;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.OperatingSystem;

/// Runs build commands ("actions") on this machine. Each gets its own sandbox, unless the user
/// passes `--sandbox none`.
///
/// Input files are mounted read-only, or copied if mounts are unavailable. Output files are stored
/// in the cache. If a command declares several output directories, only the first is stored.
public final class LocalActionExecutor implements BuildActionExecutor {
  private static final long POLL_INTERVAL_MILLIS = 500;

  /// How long a sandbox that timed out may keep running, so that its files can be copied.
  private static final Duration COPY_TIMEOUT = Duration.ofMinutes(2);

  private static final Map<String, String> UNUSUAL_ENVIRONMENT =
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

  private final DiskCacheStore store;

  /// The Rust installation whose `bin` directory is appended to the PATH of builds.
  private final Optional<Path> rustSysroot;

  /// Empty if builds run without a sandbox.
  private final Optional<SandboxLauncher> launcher;

  private final SandboxLimits limits;
  private final Map<Digest, LazyBuildInputDirectory> lazyInputs = new ConcurrentHashMap<>();

  private LocalActionExecutor(
      DiskCacheStore store,
      Optional<Path> rustSysroot,
      Optional<SandboxLauncher> launcher,
      SandboxLimits limits) {
    this.store = store;
    this.rustSysroot = rustSysroot;
    this.launcher = launcher;
    this.limits = limits;
  }

  /// Creates an executor that uses the given kind of sandbox. `AUTO` selects the strongest one that
  /// works on this machine.
  ///
  /// @param interpreterPrefixes the Python installations that builds may read
  /// @param toolchain provides the installations of Rust and the C compiler that builds may read
  public static LocalActionExecutor create(
      DiskCacheStore store,
      SandboxKind kind,
      List<Path> interpreterPrefixes,
      SystemToolchain toolchain,
      Map<String, String> environment) {
    return create(
        store, kind, interpreterPrefixes, toolchain, environment, SandboxLimits.forHost());
  }

  static LocalActionExecutor create(
      DiskCacheStore store,
      SandboxKind kind,
      List<Path> interpreterPrefixes,
      SystemToolchain toolchain,
      Map<String, String> environment,
      SandboxLimits limits) {
    if (kind == SandboxKind.NONE) {
      return new LocalActionExecutor(store, toolchain.rustSysroot(), Optional.empty(), limits);
    }
    List<Path> prefixes = new ArrayList<>(interpreterPrefixes);
    toolchain.rustSysroot().ifPresent(prefixes::add);
    toolchain.compilerPrefix().ifPresent(prefixes::add);
    SandboxSelector selector =
        new SandboxSelector(
            store,
            SandboxSystemMounts.forHost(prefixes),
            /* isSystemTrusted= */ true,
            limits,
            environment);
    return new LocalActionExecutor(
        store, toolchain.rustSysroot(), Optional.of(selector.selectSandbox(kind)), limits);
  }

  /// Creates an executor whose builds see a separate root file system instead of the host's.
  public static LocalActionExecutor create(DiskCacheStore store, RootfsProgramRunner rootfsRunner) {
    return new LocalActionExecutor(
        store, Optional.empty(), Optional.of(rootfsRunner.launcher()), SandboxLimits.forHost());
  }

  /// Returns true if a build can open its own pseudo-terminal.
  public boolean canAllocateTerminal() {
    return launcher.map(sandboxLauncher -> sandboxLauncher.sandbox().hasNamespaces()).orElse(true);
  }

  @Override
  public void registerInput(LazyBuildInputDirectory input) {
    lazyInputs.put(input.directory(), input);
  }

  @Override
  public BuildActionResult execute(BuildAction action, Observer observer)
      throws InterruptedException {
    return execute(action, "", observer, Optional.empty());
  }

  /// Like [#execute(BuildAction, Observer)], but if the step fails, saves a copy of its working
  /// directory for `--keep-failed`. The step's command must start Python, with a script as its last
  /// argument.
  ///
  /// @param label the start of the saved directory's name, such as `demo-1.0`
  public BuildActionResult executeKeepingFailed(BuildAction action, Observer observer, String label)
      throws InterruptedException {
    try (FailedBuildCapture capture =
        new FailedBuildCapture(store, label, listInputNames(action))) {
      BuildActionResult result = execute(action, "", observer, Optional.of(capture));
      return result.exitCode() == 0
          ? result
          : result.withDirectory(capture.stage(action.digest(), result.log()));
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  private Set<String> listInputNames(BuildAction action) throws IOException {
    Reapi.Command command = Reapi.Command.parseFrom(store.read(action.command()));
    return new MerkleTreeStore(store)
        .readEntries(findInputDirectory(action, command.getWorkingDirectory()))
        .keySet();
  }

  private Digest findInputDirectory(BuildAction action, String workingDirectory)
      throws IOException {
    if (new MerkleTreeStore(store).findNode(action.inputRoot(), workingDirectory).orElse(null)
        instanceof Node.Folder(Digest inputDirectory)) {
      return inputDirectory;
    }
    throw new IOException("the build's inputs have no directory " + workingDirectory);
  }

  /// Runs a build step with the given standard input.
  ///
  /// Pass credentials this way. Input files would end up in the cache, and command-line arguments
  /// are visible to other users.
  public BuildActionResult execute(BuildAction action, String stdin) throws InterruptedException {
    return execute(action, stdin, _ -> {}, Optional.empty());
  }

  private BuildActionResult execute(
      BuildAction action, String stdin, Observer observer, Optional<FailedBuildCapture> capture)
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
      ParsedAction parsedAction =
          new ParsedAction(
              action,
              command.getArgumentsList(),
              environment,
              stdin,
              command.getOutputPaths(0),
              findInputDirectory(action, workingDirectory),
              observer,
              capture);
      return launcher.filter(sandboxLauncher -> sandboxLauncher.sandbox().hasMounts()).isPresent()
          ? executeWithMounts(parsedAction, workingDirectory, scratch)
          : executeInHostDirectory(parsedAction, "/" + workingDirectory, scratch);
    } catch (IOException e) {
      throw AsamanException.badFile(
          scratch,
          "failed to run the build in this temporary directory",
          e,
          Hint.of("check the free disk space and memory, then run the command again"),
          Hint.of("if both are sufficient, report this to asaman's maintainers"));
    } finally {
      store.deleteTempFolder(scratch);
    }
  }

  /// A build command that has been decoded from protobuf and is ready to run.
  private record ParsedAction(
      BuildAction action,
      List<String> arguments,
      SortedMap<String, String> environment,
      String stdin,
      String outputDirectory,
      Digest inputDirectory,
      Observer observer,
      Optional<FailedBuildCapture> capture) {}

  private BuildActionResult executeWithMounts(
      ParsedAction parsedAction, String workingDirectory, Path scratch)
      throws IOException, InterruptedException {
    SandboxInputMounts inputs =
        new SandboxInputMounts(
            store, lazyInputs, FilePermissions.createPublicFolder(scratch.resolve("inputs")));
    inputs.add(parsedAction.inputDirectory, workingDirectory);
    // With bubblewrap or `unshare`, a failed build's files exist only inside the sandbox, so a
    // script there must send them to asaman. Landlock emulates mounts in a directory on the host,
    // from which asaman copies the files directly.
    Optional<Path> emulatedRoot = launcher.orElseThrow().emulatedRoot(scratch);
    Optional<FailedBuildCapture> sandboxCapture =
        parsedAction.capture.filter(_ -> emulatedRoot.isEmpty());
    SandboxSpec spec =
        new SandboxSpec(
            "/" + workingDirectory,
            inputs.archives,
            inputs.binds,
            parsedAction.environment,
            parsedAction.arguments,
            parsedAction.outputDirectory,
            parsedAction.action.executionProperties(),
            sandboxCapture.isPresent()
                ? FailedBuildCapture.fileServerCommand(parsedAction.arguments)
                : List.of());
    Process process = sandboxedProcessBuilder(spec, scratch).start();
    SandboxOutputReader outputReader =
        new SandboxOutputReader(
            process,
            process.getErrorStream(),
            process.getInputStream(),
            parsedAction.outputDirectory,
            limits,
            store,
            sandboxCapture);
    BuildActionResult result =
        awaitResult(
            parsedAction, process, outputReader, () -> Optional.of(outputReader.awaitOutputs()));
    if (result.exitCode() != 0 && emulatedRoot.isPresent()) {
      Path root = emulatedRoot.get();
      parsedAction.capture.ifPresent(
          capture -> capture.copyFromHost(root, root.resolve(workingDirectory)));
    }
    return result;
  }

  /// Runs a build step in a directory on the host, under Landlock or without a sandbox.
  ///
  /// Under Landlock, a randomly named directory is used if `workingDirectory` is unavailable. That
  /// random path could leak into the wheel. To detect a leak, this method builds again in another
  /// random directory, and throws if the two wheels differ.
  private BuildActionResult executeInHostDirectory(
      ParsedAction parsedAction, String workingDirectory, Path scratch)
      throws IOException, InterruptedException {
    if (launcher.isEmpty()) {
      try (HostBuildDirectory buildDirectory = HostBuildDirectory.acquire(workingDirectory)) {
        return runInDirectory(parsedAction, buildDirectory, scratch);
      }
    }
    BuildActionResult result;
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
      BuildActionResult secondResult =
          runInDirectory(
              parsedAction,
              secondDirectory,
              FilePermissions.createPublicFolder(scratch.resolve("again")));
      BuildPathLeakCheck.requireSameWheel(result, secondResult, store);
      return secondResult;
    }
  }

  private BuildActionResult runInDirectory(
      ParsedAction parsedAction, HostBuildDirectory buildDirectory, Path scratch)
      throws IOException, InterruptedException {
    new BuildInputCopier(store, buildDirectory.folder(), OperatingSystem.current())
        .copyInputs(parsedAction.inputDirectory, lazyInputs);
    // Make the output directory world-writable, because the build runs as another user if asaman is
    // root. This is safe because the parent directory is private.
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
    SandboxOutputReader outputReader =
        new SandboxOutputReader(
            process,
            process.getInputStream(),
            InputStream.nullInputStream(),
            parsedAction.outputDirectory,
            limits,
            store,
            Optional.empty());
    BuildActionResult result =
        awaitResult(
            parsedAction,
            process,
            outputReader,
            () ->
                buildDirectory.collectOutputs(
                    parsedAction.outputDirectory, limits.outputBytes(), store));
    if (result.exitCode() != 0) {
      parsedAction.capture.ifPresent(
          capture -> capture.copyFromHost(buildDirectory.folder(), buildDirectory.folder()));
    }
    return result;
  }

  private ProcessBuilder sandboxedProcessBuilder(SandboxSpec spec, Path scratch)
      throws IOException {
    List<String> command = launcher.orElseThrow().commandLine(spec, scratch);
    return spec.settings().overrides().containsKey(SandboxExecutionSettings.CALLER)
        ? unusualProcessBuilder(command)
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

  /// Returns a process builder with an unusual umask, priority, working directory and environment.
  /// Reproducibility checks launch the sandbox this way, to show that these settings do not affect
  /// the build.
  private static ProcessBuilder unusualProcessBuilder(List<String> commandLine) {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", "umask 0077; exec nice -n 5 \"$@\"", "sh"));
    command.addAll(commandLine);
    ProcessBuilder builder = processBuilder(command);
    builder.environment().putAll(UNUSUAL_ENVIRONMENT);
    return builder.directory(Path.of("/usr").toFile());
  }

  /// Collects the output files of a finished command, or returns empty if they exceed the size
  /// limit.
  private interface OutputCollector {
    Optional<List<OutputFile>> collect() throws IOException, InterruptedException;
  }

  private BuildActionResult awaitResult(
      ParsedAction parsedAction,
      Process process,
      SandboxOutputReader outputReader,
      OutputCollector outputCollector)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    if (!outputReader.hasFileServer()) {
      parsedAction
          .observer
          .processorShare()
          .ifPresentOrElse(
              share -> share.reportTo(process.getOutputStream()),
              () -> ChildProcess.writeStdin(process, parsedAction.stdin));
    }
    int exitCode =
        awaitExitCode(process, outputReader, parsedAction.action.timeouts(), parsedAction.observer);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    if (exitCode != 0 && outputReader.hasFileServer()) {
      outputReader.awaitCopy();
    }
    Optional<List<OutputFile>> outputs =
        exitCode == 0 ? outputCollector.collect() : Optional.of(List.of());
    String sandboxName =
        launcher.map(sandboxLauncher -> sandboxLauncher.sandbox().name()).orElse("none");
    return new BuildActionResult(
        outputs.orElse(List.of()),
        outputs.isPresent() ? exitCode : OUTPUT_LIMIT_EXCEEDED,
        outputReader.storeLog(),
        sandboxName,
        seconds);
  }

  private int awaitExitCode(
      Process process, SandboxOutputReader outputReader, BuildTimeouts timeouts, Observer observer)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeouts.total().toNanos();
    try {
      while (!process.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        outputReader.progress().ifPresent(observer::onProgress);
        if (System.nanoTime() > deadline
            || outputReader.idleTime().compareTo(timeouts.idle()) > 0) {
          copyFilesOfRunningBuild(process, outputReader);
          return TIMED_OUT;
        }
        if (outputReader.exceedsLimit()) {
          return OUTPUT_LIMIT_EXCEEDED;
        }
        if (launcher.isPresent() && limits.areExceededBy(process)) {
          return RESOURCE_LIMIT_EXCEEDED;
        }
      }
      ChildProcess.awaitInterruptIfSigint(process.exitValue());
      return outputReader.exceedsLimit() ? OUTPUT_LIMIT_EXCEEDED : process.exitValue();
    } finally {
      ChildProcess.killTree(process);
    }
  }

  private void copyFilesOfRunningBuild(Process process, SandboxOutputReader outputReader)
      throws InterruptedException {
    if (!outputReader.hasFileServer()) {
      return;
    }
    outputReader.startFileServer();
    long deadline = System.nanoTime() + COPY_TIMEOUT.toNanos();
    while (!outputReader.isCopyFinished()
        && System.nanoTime() < deadline
        && !limits.areExceededBy(process)) {
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
  }
}
