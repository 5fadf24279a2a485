package org.asaman.build.execution.sandbox;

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
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.python.PythonInterpreter;

/// A sandbox for machines without user namespaces. It combines Landlock, a seccomp filter and a
/// supervisor, which is a Python process that watches the build. This sandbox cannot mount
/// anything, so builds run in a [HostBuildDirectory].
///
/// @param python the interpreter that runs the supervisor. It must never come from an untrusted
///   build
/// @param scriptDirectory the folder for the supervisor's scripts. All builds share it, so Python
///   compiles the scripts only once
record LandlockSandbox(
    Path python,
    Path scriptDirectory,
    Map<String, String> environment,
    SandboxLimits limits,
    int maxAbiVersion)
    implements Sandbox {
  private static final List<String> SUPERVISOR_SCRIPTS =
      List.of(
          "confine.py",
          "keeper.py",
          "leftovers.py",
          "view.py",
          "kernel.py",
          "restrictions.py",
          "supervisor.py",
          "emulated_root.py");

  /// Files in `/proc` that a build may read, because they reveal nothing about other processes.
  private static final List<String> READABLE_PROC_FILES =
      List.of(
          "/proc/self/maps",
          "/proc/self/status",
          "/proc/self/oom_score_adj",
          "/proc/meminfo",
          "/proc/sys/vm/overcommit_memory");

  private static final List<String> CPU_INFO_FILES = List.of("/proc/cpuinfo", "/proc/stat");
  private static final List<String> NAME_RESOLUTION_FILES =
      List.of("/etc/hosts", "/etc/nsswitch.conf");

  /// Creates a Landlock sandbox. Its scripts run with the Python that launched asaman, or else with
  /// `python3` from PATH. Returns empty if neither exists.
  static Optional<LandlockSandbox> find(
      Path scriptDirectory, Map<String, String> environment, SandboxLimits limits) {
    return PythonInterpreter.launcher()
        .or(() -> ExecutableSearchPath.of(environment).find("python3"))
        .map(python ->
            new LandlockSandbox(python, scriptDirectory, environment, limits, Integer.MAX_VALUE));
  }

  @Override
  public String name() {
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
  public Sandbox forHermeticRootfs() {
    return new LandlockRootfsSandbox(this);
  }

  @Override
  public void prepare() {
    for (String script : SUPERVISOR_SCRIPTS) {
      ExceptionTranslator.write(
          scriptDirectory,
          () ->
              Files.writeString(
                  scriptDirectory.resolve(script),
                  ClasspathResources.text("engine/exec/" + script)));
    }
  }

  @Override
  public List<String> commandLine(
      SandboxSystemMounts systemMounts,
      SandboxSpec spec,
      Path scratch,
      UnaryOperator<Path> toAccessiblePath) {
    List<String> readablePaths = new ArrayList<>();
    systemMounts.binds().stream()
        .filter(bind -> bind.source().toString().equals(bind.target()))
        .forEach(bind -> readablePaths.add(bind.target()));
    readablePaths.addAll(spec.settings().hasNetwork() ? NAME_RESOLUTION_FILES : List.of());
    Map<String, String> variables = new TreeMap<>(spec.environment());
    if (spec.settings().clock().isPresent()) {
      variables.put("LD_PRELOAD", LibfaketimeLocator.findOnHost().orElseThrow().toString());
      variables.put("FAKETIME", spec.settings().clock().get());
      variables.put("NO_FAKE_STAT", "1"); // Leaves the times of files alone.
    }
    try {
      Path workingDirectory = Path.of(spec.workingDirectory());
      installPythonShims(workingDirectory);
      List<String> traversablePaths = new ArrayList<>(systemMounts.symlinks().keySet());
      traversablePaths.add(spec.workingDirectory());
      return commandLine(
          new SupervisorRequest(
              spec.arguments(),
              variables,
              workingDirectory,
              readablePaths,
              Map.of("passable", traversablePaths)),
          spec.settings(),
          scratch);
    } catch (IOException e) {
      throw AsamanException.badFile(
          scratch, "failed to prepare the build sandbox", e, DiskCacheStore.ioErrorHints());
    }
  }

  /// A command to run in the sandbox, and the paths that it may access. This request goes to the
  /// supervisor, a Python script that applies the Landlock rules and starts the command.
  ///
  /// @param extraEntries additional `key=value` entries of the request
  record SupervisorRequest(
      List<String> command,
      Map<String, String> variables,
      Path writableDirectory,
      List<String> readablePaths,
      Map<String, List<?>> extraEntries) {}

  List<String> commandLine(
      SupervisorRequest request, SandboxExecutionSettings settings, Path scratch)
      throws IOException {
    Path requestFile =
        Files.writeString(scratch.resolve("request"), serializeRequest(request, settings));
    List<String> command = new ArrayList<>(List.of("env"));
    // Python, or a wrapper such as a pyenv shim, may need these variables to start.
    Stream.of("PATH", "HOME", "LD_LIBRARY_PATH")
        .filter(environment::containsKey)
        .forEach(name -> command.add(name + "=" + environment.get(name)));
    command.addAll(
        List.of(
            python.toString(),
            "-ISc",
            "import sys; sys.path.insert(0, sys.argv[1]); import confine; confine.run(sys.argv[2])",
            scriptDirectory.toString(),
            requestFile.toString()));
    return command;
  }

  /// Serializes the request as NUL-terminated `key=value` entries. JSON is not used, because
  /// importing `json` would double the Python supervisor's startup time.
  private String serializeRequest(SupervisorRequest request, SandboxExecutionSettings settings)
      throws IOException {
    List<String> readablePaths = new ArrayList<>(READABLE_PROC_FILES);
    readablePaths.addAll(request.readablePaths());
    readablePaths.addAll(settings.processors() == 0 ? CPU_INFO_FILES : List.of());
    StringBuilder text = new StringBuilder();
    BiConsumer<String, Object> addEntry =
        (key, value) -> {
          if (value.toString().contains("\0")) {
            throw new IllegalArgumentException("the sandbox request has a NUL byte in " + key);
          }
          text.append(key + "=" + value + "\0");
        };
    request.command().forEach(argument -> addEntry.accept("command", argument));
    request.variables().forEach((name, value) -> addEntry.accept("variable", name + "=" + value));
    readablePaths.forEach(path -> addEntry.accept("readable", path));
    addEntry.accept("folder", request.writableDirectory().toRealPath());
    request
        .extraEntries()
        .forEach((key, values) -> values.forEach(value -> addEntry.accept(key, value)));
    addEntry.accept("network", settings.hasNetwork());
    addEntry.accept("host_name", settings.hostName());
    addEntry.accept("processors", settings.processors());
    addEntry.accept("processes", limits.maxProcesses());
    addEntry.accept("most_bytes", limits.totalFileBytes());
    addEntry.accept(
        "user", SandboxLauncher.canSwitchUser() ? SandboxLauncher.randomUnusedUid() : 0);
    addEntry.accept("newest", maxAbiVersion);
    return text.toString();
  }

  /// Installs a Python startup hook into the build's virtual environment. Landlock cannot mount a
  /// custom `/etc/passwd` or `/dev/shm`, so the hook emulates them inside Python.
  static void installPythonShims(Path workingDirectory) throws IOException {
    Path binDirectory = workingDirectory.resolve("env/bin");
    if (!Files.isDirectory(binDirectory, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (Files.notExists(workingDirectory.resolve("env/lib"), LinkOption.NOFOLLOW_LINKS)) {
      for (Path python : SandboxSystemMounts.listMatching(binDirectory, "python3.*").toList()) {
        Path libDirectory =
            FilePermissions.createPublicFolder(workingDirectory.resolve("env/lib"))
                .resolve(python.getFileName());
        Path _ =
            FilePermissions.createPublicFolder(
                FilePermissions.createPublicFolder(libDirectory).resolve("site-packages"));
      }
    }
    for (Path libDirectory :
        SandboxSystemMounts.listMatching(workingDirectory.resolve("env/lib"), "*").toList()) {
      Path sitePackages = libDirectory.resolve("site-packages");
      if (Files.isDirectory(sitePackages)
          && sitePackages.toRealPath().startsWith(workingDirectory.toRealPath())) {
        replaceFile(
            sitePackages.resolve("_asaman_stand_ins.py"),
            RootfsDirectory.sortedListingsScript()
                + ClasspathResources.text("engine/exec/stand_ins.py"));
        replaceFile(sitePackages.resolve("_asaman_stand_ins.pth"), "import _asaman_stand_ins\n");
      }
    }
  }

  /// Deletes and recreates `file`. Overwriting it in place could follow a symlink planted by a
  /// malicious build dependency.
  private static void replaceFile(Path file, String text) throws IOException {
    Files.deleteIfExists(file);
    FilePermissions.makeWorldReadable(Files.writeString(file, text, StandardOpenOption.CREATE_NEW));
  }

  @Override
  public String toString() {
    return name(); // Omit the environment, which may contain passwords.
  }
}
