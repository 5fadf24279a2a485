package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.OperatingSystem;

/// Identifies the system's compilers and libraries, which are used to build native code.
///
/// @param rustSysroot the folder where Rust is installed. Sandboxed builds can read this folder,
///   and get its `bin` subfolder appended to PATH
/// @param compilerPrefix the folder where the system's `cc` is installed, such as `/usr` or
///   `/opt/gcc`. Sandboxed builds can read the compiler's files there
/// @param fingerprint text that lists the versions of the compilers, linker, libc, JDKs and `-dev`
///   packages
public record SystemToolchain(
    Optional<Path> rustSysroot, Optional<Path> compilerPrefix, String fingerprint) {
  /// An empty toolchain, for builds that get their compilers from their own root file system. It
  /// needs no fingerprint, because the build's cache key already includes a hash of that file
  /// system.
  public static final SystemToolchain NONE =
      new SystemToolchain(Optional.empty(), Optional.empty(), "");

  /// Tools are started through `env`, so that they are looked up on the child process's PATH. Java
  /// would search the JVM's own PATH.
  private static final String ENV_PROGRAM = "/usr/bin/env";

  private static final List<String> RUSTC_COMMAND = List.of("rustc", "--version", "--verbose");
  private static final List<String> LIBC_COMMAND = List.of("getconf", "GNU_LIBC_VERSION");

  /// A command that lists the versions of the JDKs in `/usr/lib/jvm`. They count as part of the
  /// toolchain because some Python packages compile Java code.
  private static final List<String> JDK_COMMAND =
      List.of("sh", "-c", "grep -h '^JAVA_.*VERSION=' /usr/lib/jvm/*/release | sort -u");

  private static final List<List<String>> PACKAGE_LIST_COMMANDS =
      List.of(
          List.of(
              "dpkg-query",
              "-W",
              "-f",
              "${Package} ${Version} ${Architecture}\\n",
              "*-dev",
              "gcc*",
              "g++*",
              "binutils*",
              "libgcc*",
              "libstdc++*",
              "cmake",
              "ninja-build",
              "pkg-config",
              "pkgconf*"),
          List.of("rpm", "-qa", "--qf", "%{NEVRA}\\n", "*-devel", "gcc*", "binutils*"),
          List.of("apk", "list", "--installed", "-q"));

  /// Paths that change when a system package or a JDK is installed or removed.
  private static final List<String> PACKAGE_STATE_PATHS =
      List.of(
          "/var/lib/dpkg/status",
          "/var/lib/rpm/rpmdb.sqlite",
          "/var/lib/rpm/Packages",
          "/var/lib/rpm/Packages.db",
          "/usr/lib/sysimage/rpm/Packages.db",
          "/usr/lib/sysimage/rpm/rpmdb.sqlite",
          "/lib/apk/db/installed",
          "/usr/lib/jvm");

  /// The system directories that are appended to a build's PATH.
  public static final String SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin";

  /// The commands that print the versions of the compilers and system packages. Their combined
  /// output is the toolchain's fingerprint.
  public static final List<List<String>> PROBE_COMMANDS =
      Stream.concat(
              Stream.of(
                  RUSTC_COMMAND,
                  List.of("cc", "--version"),
                  List.of("c++", "--version"),
                  List.of("ld", "--version"),
                  LIBC_COMMAND,
                  JDK_COMMAND),
              PACKAGE_LIST_COMMANDS.stream())
          .toList();

  /// Maps a command to the label of its output in the fingerprint, as in `libc: VERSION`. The
  /// default label is the program's name, as in `cc: VERSION`.
  private static final Map<List<String>, String> FINGERPRINT_LABELS =
      Map.of(LIBC_COMMAND, "libc", JDK_COMMAND, "jdk");

  /// Finds the installation in what GCC or Clang prints for `-print-search-dirs`.
  private static final Pattern COMPILER_PREFIX_PATTERN =
      Pattern.compile(
          "(?m)^(?:install: |programs: =)(/[^:\\n]*?)/(?:bin|lib(?:64)?/gcc)(?:[/:]|$)");

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

  /// Detects the compilers installed on this machine, or returns the cached result. Searches the
  /// user's PATH for Rust, but only the system directories for other tools.
  public static SystemToolchain detect(
      Map<String, String> environment, FileDependentResultCache cache) {
    if (OperatingSystem.isWindows()) {
      return NONE; // asaman does not compile native code on Windows.
    }
    Optional<Path> rustc = ExecutableSearchPath.of(environment).find("rustc");
    String home = environment.getOrDefault("HOME", "/");
    Path rustupHome = Path.of(environment.getOrDefault("RUSTUP_HOME", home + "/.rustup"));
    String rustupToolchain = environment.getOrDefault("RUSTUP_TOOLCHAIN", "");
    String cachedValue =
        cache.getOrRun(
            String.join(
                "\n", "compilers", rustc.toString(), rustupHome.toString(), rustupToolchain),
            () -> {
              SystemToolchain toolchain = probe(environment);
              String sysroot = toolchain.rustSysroot.map(Path::toString).orElse("");
              String prefix = toolchain.compilerPrefix.map(Path::toString).orElse("");
              // Do not cache a failure of rustc, which may be transient.
              boolean rustcFailed = rustc.isPresent() && sysroot.isEmpty();
              return new FileDependentResultCache.ProgramOutput(
                  String.join("\0", sysroot, prefix, toolchain.fingerprint),
                  rustcFailed
                      ? Optional.empty()
                      : Optional.of(cacheDependencies(toolchain, rustc, rustupHome)));
            });
    String[] fields = cachedValue.split("\0", 3);
    return new SystemToolchain(
        fields[0].lines().map(Path::of).findFirst(),
        fields[1].lines().map(Path::of).findFirst(),
        fields[2]);
  }

  /// Returns the files to watch for toolchain changes, such as the compilers and the dpkg database.
  /// If one of them changes, the toolchain is detected again.
  private static List<Path> cacheDependencies(
      SystemToolchain toolchain, Optional<Path> rustc, Path rustupHome) {
    List<Path> files = new ArrayList<>(rustc.stream().toList());
    files.add(rustupHome.resolve("settings.toml"));
    toolchain.rustSysroot.ifPresent(sysroot -> files.add(sysroot.resolve("bin/rustc")));
    for (String folder : SYSTEM_PATH.split(":")) {
      for (String tool : List.of("cc", "c++", "ld")) {
        files.add(Path.of(folder, tool));
      }
    }
    PACKAGE_STATE_PATHS.forEach(path -> files.add(Path.of(path)));
    return files;
  }

  private static SystemToolchain probe(Map<String, String> environment) {
    Optional<String> sysroot = runProbe(environment, List.of("rustc", "--print", "sysroot"));
    Map<String, String> systemEnvironment = Map.of("PATH", SYSTEM_PATH);
    Map<List<String>, String> outputs = new HashMap<>();
    sysroot
        .flatMap(_ -> runProbe(environment, RUSTC_COMMAND))
        .ifPresent(output -> outputs.put(RUSTC_COMMAND, output));
    for (List<String> command : PROBE_COMMANDS.subList(1, PROBE_COMMANDS.size())) {
      boolean listsPackages = PACKAGE_LIST_COMMANDS.contains(command);
      if (listsPackages && PACKAGE_LIST_COMMANDS.stream().anyMatch(outputs::containsKey)) {
        continue; // A machine has only one package manager.
      }
      List<String> commandLine = new ArrayList<>(List.of(ENV_PROGRAM));
      commandLine.addAll(command);
      runProbe(systemEnvironment, commandLine).ifPresent(output -> outputs.put(command, output));
    }
    return new SystemToolchain(
        sysroot.map(output -> Path.of(output.strip())).filter(Files::isDirectory),
        findCompilerPrefix(systemEnvironment),
        computeFingerprint(outputs));
  }

  /// Asks the compiler where it is installed, because `cc` can be a script that starts it.
  static Optional<Path> findCompilerPrefix(Map<String, String> environment) {
    return runProbe(environment, List.of(ENV_PROGRAM, "cc", "-print-search-dirs"))
        .flatMap(output -> COMPILER_PREFIX_PATTERN.matcher(output).results().findFirst())
        .map(match -> Path.of(match.group(1)));
  }

  /// Describes the toolchain of a remote build machine, given what [#PROBE_COMMANDS] printed there.
  public static SystemToolchain fromProbeOutputs(Map<List<String>, String> outputs) {
    return new SystemToolchain(Optional.empty(), Optional.empty(), computeFingerprint(outputs));
  }

  private static String computeFingerprint(Map<List<String>, String> outputs) {
    List<String> lines = new ArrayList<>();
    for (List<String> command : PROBE_COMMANDS) {
      String label =
          PACKAGE_LIST_COMMANDS.contains(command)
              ? "packages"
              : FINGERPRINT_LABELS.getOrDefault(command, command.getFirst());
      outputs
          .getOrDefault(command, "")
          .lines()
          .filter(line -> !line.isBlank())
          .sorted()
          .forEach(line -> lines.add(label + ": " + line.strip()));
    }
    return String.join("\n", lines);
  }

  /// Returns the output of a command, or empty if the command is missing, fails, times out or
  /// prints nothing.
  private static Optional<String> runProbe(
      Map<String, String> environment, List<String> commandLine) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("LC_ALL", "C.UTF-8");
    ChildProcess process =
        new ChildProcess(commandLine, variables, Path.of("/"), "", PROBE_TIMEOUT);
    try {
      ChildProcess.ProcessResult result = process.run();
      boolean succeeded = result.exitCode() == 0 || commandLine.contains("dpkg-query");
      // Drop packages that are not installed, which dpkg lists without a version.
      return Optional.of(result.stdout().replaceAll("(?m)^\\S+  $\\n?", ""))
          .filter(output -> succeeded && !output.isBlank());
    } catch (IOException | TimeoutException _) {
      return Optional.empty();
    }
  }
}
