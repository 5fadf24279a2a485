package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.Conditions;
import org.asaman.engine.execution.action.Directory;
import org.asaman.engine.execution.action.Executor;
import org.asaman.engine.execution.action.Folders;
import org.asaman.engine.execution.action.InputFolder;
import org.asaman.engine.execution.action.TimeLimit;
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
import org.asaman.engine.execution.action.Directory.Node;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.files.Permissions;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Evaluates actions on this machine, each in a box of its own.
///
/// An action's working directory holds what is read-only in the box; the files of its first output
/// path are sent out when the command has ended. Must be called from a platform thread that lives
/// as long as the call: the sandbox ends with the thread that started it.
public final class LocalExecutor implements Executor {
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

  private final Store store;

  /// Where builds find Rust, if it is no part of the system.
  private final Optional<Path> rust;

  /// Empty where builds run on the host itself.
  private final Optional<Unprivileged> sandbox;

  private final BoxLimits limits;
  private final Map<Digest, InputFolder> offered = new ConcurrentHashMap<>();

  private LocalExecutor(
      Store store, Optional<Path> rust, Optional<Unprivileged> sandbox, BoxLimits limits) {
    this.store = store;
    this.rust = rust;
    this.sandbox = sandbox;
    this.limits = limits;
  }

  /// An executor with the strongest sandbox that `choice` allows and this machine has.
  ///
  /// `interpreterRoots` and Rust are shown in every box where they are no part of the system.
  public static LocalExecutor start(
      Store store,
      SandboxChoice choice,
      List<Path> interpreterRoots,
      Toolchains toolchains,
      Map<String, String> environment) {
    return start(
        store, choice, interpreterRoots, toolchains, environment, BoxLimits.ofThisMachine());
  }

  static LocalExecutor start(
      Store store,
      SandboxChoice choice,
      List<Path> interpreterRoots,
      Toolchains toolchains,
      Map<String, String> environment,
      BoxLimits limits) {
    if (choice == SandboxChoice.NONE) {
      return new LocalExecutor(store, toolchains.rust(), Optional.empty(), limits);
    }
    List<Path> roots = new ArrayList<>(interpreterRoots);
    toolchains.rust().ifPresent(roots::add);
    SandboxProbe probe =
        new SandboxProbe(store, HostSystem.of(roots), /* trusted= */ true, limits, environment);
    return new LocalExecutor(store, toolchains.rust(), Optional.of(probe.choose(choice)), limits);
  }

  /// An executor whose boxes show a root instead of this machine.
  public static LocalExecutor start(Store store, RootSystem root) {
    return new LocalExecutor(
        store, Optional.empty(), Optional.of(root.sandbox()), BoxLimits.ofThisMachine());
  }

  /// Whether a build can have a terminal of its own.
  public boolean hasTerminals() {
    return sandbox.map(one -> one.sandbox().hasNamespaces()).orElse(true);
  }

  @Override
  public void offer(InputFolder input) {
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
    Path folder = store.temporaryFolder("action");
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
      if (!(new Folders(store).at(action.inputRoot(), place).orElse(null)
          instanceof Node.Folder(Digest files))) {
        throw new IOException("no folder " + place + " in the input root");
      }
      if (sandbox.filter(one -> one.sandbox().hasMounts()).isEmpty()) {
        Step step =
            new Step(
                action, command.getArgumentsList(), environment, input, files, output, observer);
        return onHost(step, "/" + place, folder);
      }
      BoxInputs inputs =
          new BoxInputs(store, offered, Permissions.folder(folder.resolve("inputs")));
      inputs.add(files, place);
      Box box =
          new Box(
              "/" + place,
              inputs.archives,
              inputs.binds,
              environment,
              command.getArgumentsList(),
              output,
              action.conditions());
      Process process = inSandbox(box, folder).start();
      BoxOutput sent =
          new BoxOutput(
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
      try (HostBox host = HostBox.enter(place)) {
        return run(step, host, scratch);
      }
    }
    ActionResult result;
    HostBox host = HostBox.enterAnywhere(place);
    try {
      result = run(step, host, scratch);
    } finally {
      host.closeSoon();
    }
    if (!host.standsIn() || !StandInFolder.hasWheel(result)) {
      return result;
    }
    try (HostBox other = HostBox.enterPrivate(place)) {
      ActionResult again = run(step, other, Permissions.folder(scratch.resolve("again")));
      StandInFolder.requireSameWheel(result, again, store);
      return again;
    }
  }

  private ActionResult run(Step step, HostBox host, Path scratch)
      throws IOException, InterruptedException {
    new HostInputs(store, host.folder(), OperatingSystem.current()).write(step.files, offered);
    // Root's build runs as another user. Nobody else gets into the folder around it.
    Permissions.set(Files.createDirectories(host.folder().resolve(step.output)), "rwxrwxrwx");
    Box box = host.box(step.arguments, step.environment, step.action.conditions());
    Process process =
        (sandbox.isEmpty() ? host.processBuilder(box) : inSandbox(box, scratch))
            .redirectErrorStream(true)
            .start();
    BoxOutput sent =
        new BoxOutput(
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

  private ProcessBuilder inSandbox(Box box, Path scratch) throws IOException {
    List<String> line = sandbox.orElseThrow().commandLine(box, scratch);
    return box.conditions().properties().containsKey(Conditions.CALLER)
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
      Process process, BoxOutput sent, String input, Action action, Observer observer, Outputs made)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    ChildProcess.feed(process, input);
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

  private int await(Process process, BoxOutput sent, TimeLimit limit, Observer observer)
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
      ChildProcess.awaitInterruption(process.exitValue());
      return sent.isTooMuch() ? TOO_MUCH_OUTPUT : process.exitValue();
    } finally {
      ChildProcess.end(process);
    }
  }
}
