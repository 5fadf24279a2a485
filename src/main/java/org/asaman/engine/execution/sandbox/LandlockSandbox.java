package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.ExecutionProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.resource.Resource;

/// The sandbox for machines without user namespaces: Landlock, a filter of system calls, and a
/// supervisor in Python. It has no mounts, so its working directory is a [HostBuildDirectory].
///
/// @param python runs the supervisor; it is the user's, and no build's
/// @param program a folder for the supervisor, where Python compiles it once for all builds
/// @param newest the newest version of Landlock to use
record LandlockSandbox(
    Path python, Path program, Map<String, String> environment, SandboxLimits limits, int newest)
    implements Sandbox {
  private static final List<String> PROGRAM =
      List.of(
          "confine.py",
          "keeper.py",
          "leftovers.py",
          "view.py",
          "kernel.py",
          "restrictions.py",
          "supervisor.py",
          "emulated_root.py");

  /// Of `/proc`, what tells nothing of other processes.
  private static final List<String> FACTS =
      List.of(
          "/proc/self/maps",
          "/proc/self/status",
          "/proc/self/oom_score_adj",
          "/proc/meminfo",
          "/proc/sys/vm/overcommit_memory");

  private static final List<String> PROCESSORS = List.of("/proc/cpuinfo", "/proc/stat");
  private static final List<String> NAMES = List.of("/etc/hosts", "/etc/nsswitch.conf");

  /// With the Python that started asaman, or else that on PATH.
  static Optional<LandlockSandbox> find(Path program, Map<String, String> environment, SandboxLimits limits) {
    return Interpreter.launcher()
        .or(() -> ExecutableSearchPath.of(environment).find("python3"))
        .map(python -> new LandlockSandbox(python, program, environment, limits, Integer.MAX_VALUE));
  }

  @Override
  public String form() {
    return "landlock";
  }

  @Override
  public boolean hasMounts() {
    return false;
  }

  @Override
  public boolean hasNamespaces() {
    return false;
  }

  @Override
  public Sandbox forPinnedRoot() {
    return new EmulatedRootSandbox(this);
  }

  @Override
  public void prepare() {
    for (String file : PROGRAM) {
      ExceptionTranslator.write(
          program,
          "",
          () -> Files.writeString(program.resolve(file), Resource.text("engine/exec/" + file)));
    }
  }

  @Override
  public List<String> commandLine(
      HostMounts system, SandboxSpec box, Path scratch, UnaryOperator<Path> reached) {
    List<String> readable = new ArrayList<>();
    system.binds().stream()
        .filter(bind -> bind.source().toString().equals(bind.target()))
        .forEach(bind -> readable.add(bind.target()));
    readable.addAll(box.conditions().network() ? NAMES : List.of());
    Map<String, String> variables = new TreeMap<>(box.environment());
    box.conditions()
        .clock()
        .ifPresent(clock ->
            variables.putAll(
                Map.of(
                    "LD_PRELOAD", Libfaketime.library().orElseThrow().toString(), "FAKETIME", clock)));
    try {
      Path folder = Path.of(box.workingDirectory());
      addStandIns(folder);
      List<String> passable = new ArrayList<>(system.symlinks().keySet());
      passable.add(box.workingDirectory());
      return commandLine(
          new Order(box.arguments(), variables, folder, readable, Map.of("passable", passable)),
          box.conditions(),
          scratch);
    } catch (IOException e) {
      throw AsamanException.badFile(scratch, "cannot be written", e, "");
    }
  }

  /// What the supervisor is to run.
  ///
  /// @param folder the only one that can be written
  /// @param more further entries of the request
  record Order(
      List<String> command,
      Map<String, String> variables,
      Path folder,
      List<String> readable,
      Map<String, List<?>> more) {}

  List<String> commandLine(Order order, ExecutionProperties conditions, Path scratch) throws IOException {
    Path request = Files.writeString(scratch.resolve("request"), request(order, conditions));
    List<String> line = new ArrayList<>(List.of("env"));
    // What a Python may need to start, also behind a shim.
    Stream.of("PATH", "HOME", "LD_LIBRARY_PATH")
        .filter(environment::containsKey)
        .forEach(name -> line.add(name + "=" + environment.get(name)));
    line.addAll(
        List.of(
            python.toString(),
            "-ISc",
            "import sys; sys.path.insert(0, sys.argv[1]); import confine; confine.run(sys.argv[2])",
            program.toString(),
            request.toString()));
    return line;
  }

  /// Entries `key=value` that end with a zero byte. To import `json` would double the time that
  /// Python needs to start.
  private String request(Order order, ExecutionProperties conditions) throws IOException {
    List<String> readable = new ArrayList<>(FACTS);
    readable.addAll(order.readable());
    readable.addAll(conditions.processors() == 0 ? PROCESSORS : List.of());
    StringBuilder request = new StringBuilder();
    BiConsumer<String, Object> add =
        (key, value) -> {
          if (value.toString().contains("\0")) {
            throw new IllegalArgumentException("a zero byte in " + key);
          }
          request.append(key + "=" + value + "\0");
        };
    order.command().forEach(word -> add.accept("command", word));
    order.variables().forEach((name, value) -> add.accept("variable", name + "=" + value));
    readable.forEach(path -> add.accept("readable", path));
    add.accept("folder", order.folder().toRealPath());
    order.more().forEach((key, values) -> values.forEach(value -> add.accept(key, value)));
    add.accept("network", conditions.network());
    add.accept("host_name", conditions.hostName());
    add.accept("processors", conditions.processors());
    add.accept("processes", limits.processes());
    add.accept("most_bytes", limits.files());
    add.accept("user", UnprivilegedSandbox.isRoot() ? UnprivilegedSandbox.stranger() : 0);
    add.accept("newest", newest);
    return request.toString();
  }

  /// Adds to the build environment a module that each of its Pythons runs at the start.
  static void addStandIns(Path folder) throws IOException {
    Path programs = folder.resolve("env/bin");
    if (!Files.isDirectory(programs, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (Files.notExists(folder.resolve("env/lib"), LinkOption.NOFOLLOW_LINKS)) {
      for (Path python : HostMounts.entries(programs, "python3.*").toList()) {
        Path library = FilePermissions.createPublicFolder(folder.resolve("env/lib")).resolve(python.getFileName());
        Path _ = FilePermissions.createPublicFolder(FilePermissions.createPublicFolder(library).resolve("site-packages"));
      }
    }
    for (Path library : HostMounts.entries(folder.resolve("env/lib"), "*").toList()) {
      Path packages = library.resolve("site-packages");
      if (Files.isDirectory(packages) && packages.toRealPath().startsWith(folder.toRealPath())) {
        write(
            packages.resolve("_asaman_stand_ins.py"),
            RootfsDirectory.listings() + Resource.text("engine/exec/stand_ins.py"));
        write(packages.resolve("_asaman_stand_ins.pth"), "import _asaman_stand_ins\n");
      }
    }
  }

  /// A build tool may have brought a link of that name.
  private static void write(Path file, String text) throws IOException {
    Files.deleteIfExists(file);
    FilePermissions.makeWorldReadable(Files.writeString(file, text, StandardOpenOption.CREATE_NEW));
  }

  @Override
  public String toString() {
    return form(); // the environment may hold passwords
  }
}
