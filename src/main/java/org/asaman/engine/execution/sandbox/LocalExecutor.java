package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.ActionTimeout;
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
import org.asaman.engine.execution.action.ActionResult.OutputFile;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Evaluates actions on this machine, each in a box of its own.
///
/// An action's working directory holds what is read-only in the box; the files of its first output
/// path are sent out when the command has ended. Must be called from a platform thread that lives
/// as long as the call: the sandbox ends with the thread that started it.
public final class LocalExecutor implements ActionExecutor {
  private static final long LOOK_EVERY_MILLIS = 500;

  private static final Map<String, String> OTHER_ENVIRONMENT =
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

  /// Where builds find Rust, if it is no part of the system.
  private final Optional<Path> rust;

  /// Empty where builds run on the host itself.
  private final Optional<UnprivilegedSandbox> sandbox;

  private final SandboxLimits limits;
  private final Map<Digest, LazyInputDirectory> offered = new ConcurrentHashMap<>();

  private LocalExecutor(
      CacheStore store, Optional<Path> rust, Optional<UnprivilegedSandbox> sandbox, SandboxLimits limits) {
    this.store = store;
    this.rust = rust;
    this.sandbox = sandbox;
    this.limits = limits;
  }

  /// An executor with the strongest sandbox that `choice` allows and this machine has.
  ///
  /// `interpreterRoots` and Rust are shown in every box where they are no part of the system.
  public static LocalExecutor start(
      CacheStore store,
      SandboxKind choice,
      List<Path> interpreterRoots,
      SystemToolchain toolchains,
      Map<String, String> environment) {
    return start(
        store, choice, interpreterRoots, toolchains, environment, SandboxLimits.ofThisMachine());
  }

  static LocalExecutor start(
      CacheStore store,
      SandboxKind choice,
      List<Path> interpreterRoots,
      SystemToolchain toolchains,
      Map<String, String> environment,
      SandboxLimits limits) {
    if (choice == SandboxKind.NONE) {
      return new LocalExecutor(store, toolchains.rust(), Optional.empty(), limits);
    }
    List<Path> roots = new ArrayList<>(interpreterRoots);
    toolchains.rust().ifPresent(roots::add);
    SandboxProbe probe =
        new SandboxProbe(store, HostMounts.of(roots), /* trusted= */ true, limits, environment);
    return new LocalExecutor(store, toolchains.rust(), Optional.of(probe.choose(choice)), limits);
  }

  /// An executor whose boxes show a root instead of this machine.
  public static LocalExecutor start(CacheStore store, RootfsExecutionContext root) {
    return new LocalExecutor(
        store, Optional.empty(), Optional.of(root.sandbox()), SandboxLimits.ofThisMachine());
  }

  /// Whether a build can have a terminal of its own.
  public boolean hasTerminals() {
    return sandbox.map(one -> one.sandbox().hasNamespaces()).orElse(true);
  }

  @Override
  public void offer(LazyInputDirectory input) {
    offered.put(input.directory(), input);
  }

  @Override
  public ActionResult execute(Action action, Observer observer) throws InterruptedException {
    return execute(action, "", observer);
  }

  /// Runs an action whose command reads `input`, which may hold passwords: unlike all that an
  /// action names it is not stored, and unlike arguments no other user sees it.
  public ActionResult execute(Action action, String input) throws InterruptedException {
    return execute(action, input, _ -> {});
  }

  private ActionResult execute(Action action, String input, Observer observer)
      throws InterruptedException {
    Path folder = store.createTempFolder("action");
    try {
      Reapi.Command command = Reapi.Command.parseFrom(store.read(action.command()));
      SortedMap<String, String> environment = new TreeMap<>();
      command
          .getEnvironmentVariablesList()
          .forEach(variable -> environment.put(variable.getName(), variable.getValue()));
      rust.ifPresent(
          root -> environment.merge("PATH", root + "/bin", (own, bin) -> own + ":" + bin));
      String place = command.getWorkingDirectory();
      String output = command.getOutputPaths(0);
      if (!(new MerkleTreeStore(store).at(action.inputRoot(), place).orElse(null)
          instanceof Node.Folder(Digest files))) {
        throw new IOException("no folder " + place + " in the input root");
      }
      if (sandbox.filter(one -> one.sandbox().hasMounts()).isEmpty()) {
        Step step =
            new Step(
                action, command.getArgumentsList(), environment, input, files, output, observer);
        return onHost(step, "/" + place, folder);
      }
      SandboxInputs inputs =
          new SandboxInputs(store, offered, FilePermissions.createPublicFolder(folder.resolve("inputs")));
      inputs.add(files, place);
      SandboxSpec box =
          new SandboxSpec(
              "/" + place,
              inputs.archives,
              inputs.binds,
              environment,
              command.getArgumentsList(),
              output,
              action.conditions());
      Process process = inSandbox(box, folder).start();
      SandboxOutput sent =
          new SandboxOutput(
              process, process.getErrorStream(), process.getInputStream(), output, limits, store);
      return run(process, sent, input, action, observer, () -> Optional.of(sent.outputs()));
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "the build cannot be run", e, "");
    } finally {
      store.discard(folder);
    }
  }

  /// An action as it was read.
  private record Step(
      Action action,
      List<String> arguments,
      SortedMap<String, String> environment,
      String input,
      Digest files,
      String output,
      Observer observer) {}

  /// What is built in a folder that stands in for the usual one is built in a second one too.
  private ActionResult onHost(Step step, String place, Path scratch)
      throws IOException, InterruptedException {
    if (sandbox.isEmpty()) {
      try (HostBuildDirectory host = HostBuildDirectory.enter(place)) {
        return run(step, host, scratch);
      }
    }
    ActionResult result;
    HostBuildDirectory host = HostBuildDirectory.enterAnywhere(place);
    try {
      result = run(step, host, scratch);
    } finally {
      host.closeSoon();
    }
    if (!host.standsIn() || !BuildPathLeakCheck.hasWheel(result)) {
      return result;
    }
    try (HostBuildDirectory other = HostBuildDirectory.enterPrivate(place)) {
      ActionResult again = run(step, other, FilePermissions.createPublicFolder(scratch.resolve("again")));
      BuildPathLeakCheck.requireSameWheel(result, again, store);
      return again;
    }
  }

  private ActionResult run(Step step, HostBuildDirectory host, Path scratch)
      throws IOException, InterruptedException {
    new HostInputCopier(store, host.folder(), OperatingSystem.current()).write(step.files, offered);
    // Root's build runs as another user. Nobody else gets into the folder around it.
    FilePermissions.set(Files.createDirectories(host.folder().resolve(step.output)), "rwxrwxrwx");
    SandboxSpec box = host.box(step.arguments, step.environment, step.action.conditions());
    Process process =
        (sandbox.isEmpty() ? host.processBuilder(box) : inSandbox(box, scratch))
            .redirectErrorStream(true)
            .start();
    SandboxOutput sent =
        new SandboxOutput(
            process,
            process.getInputStream(),
            InputStream.nullInputStream(),
            step.output,
            limits,
            store);
    return run(
        process,
        sent,
        step.input,
        step.action,
        step.observer,
        () -> host.outputs(step.output, limits.output(), store));
  }

  private ProcessBuilder inSandbox(SandboxSpec box, Path scratch) throws IOException {
    List<String> line = sandbox.orElseThrow().commandLine(box, scratch);
    return box.conditions().properties().containsKey(ExecutionProperties.CALLER)
        ? otherCaller(line)
        : processBuilder(line);
  }

  /// A process with next to no environment.
  static ProcessBuilder processBuilder(List<String> commandLine) {
    ProcessBuilder builder = new ProcessBuilder(commandLine);
    builder.environment().clear();
    builder.environment().put("PATH", Sandbox.TRUSTED_PATH);
    return builder.directory(Path.of("/").toFile());
  }

  /// Starts a box as if someone else had: with another umask, priority, folder and environment.
  ///
  /// None of it may reach the build; whether it does is what is tried.
  private static ProcessBuilder otherCaller(List<String> commandLine) {
    List<String> line =
        new ArrayList<>(List.of("sh", "-c", "umask 0077; exec nice -n 5 \"$@\"", "sh"));
    line.addAll(commandLine);
    ProcessBuilder builder = processBuilder(line);
    builder.environment().putAll(OTHER_ENVIRONMENT);
    return builder.directory(Path.of("/usr").toFile());
  }

  /// Empty if they are too large.
  private interface Outputs {
    Optional<List<OutputFile>> read() throws IOException, InterruptedException;
  }

  private ActionResult run(
      Process process, SandboxOutput sent, String input, Action action, Observer observer, Outputs made)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    ChildProcess.writeStdin(process, input);
    int exitCode = await(process, sent, action.limit(), observer);
    long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    Optional<List<OutputFile>> outputs = exitCode == 0 ? made.read() : Optional.of(List.of());
    String form = sandbox.map(one -> one.sandbox().form()).orElse("none");
    return new ActionResult(
        outputs.orElse(List.of()),
        outputs.isPresent() ? exitCode : TOO_MUCH_OUTPUT,
        sent.log(),
        form,
        seconds);
  }

  private int await(Process process, SandboxOutput sent, ActionTimeout limit, Observer observer)
      throws InterruptedException {
    long deadline = System.nanoTime() + limit.total().toNanos();
    try {
      while (!process.waitFor(LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS)) {
        sent.step().ifPresent(observer::step);
        if (System.nanoTime() > deadline || sent.silence().compareTo(limit.silent()) > 0) {
          return TIMED_OUT;
        }
        if (sent.isTooMuch()) {
          return TOO_MUCH_OUTPUT;
        }
        if (sandbox.isPresent() && limits.areExceededBy(process)) {
          return TOO_MUCH_USE;
        }
      }
      ChildProcess.awaitInterruptIfSigint(process.exitValue());
      return sent.isTooMuch() ? TOO_MUCH_OUTPUT : process.exitValue();
    } finally {
      ChildProcess.killTree(process);
    }
  }
}
