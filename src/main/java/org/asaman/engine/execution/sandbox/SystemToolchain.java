package org.asaman.engine.execution.sandbox;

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
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutableSearchPath;
import org.asaman.engine.host.cache.HostFileCache;

/// What identifies all that a native build uses, and where Rust is.
///
/// @param rust its folder, which is shown in every box, and whose programs come last on PATH
/// @param fingerprint a line each for compiler, linker, libc, Rust and the installed development
///   packages
public record SystemToolchain(Optional<Path> rust, String fingerprint) {
  /// None: where builds run in a root, the interpreter's fingerprint names all of it.
  public static final SystemToolchain NONE = new SystemToolchain(Optional.empty(), "");

  /// Looks a program up on the PATH that it is given; the JVM itself would use its own.
  private static final String ENV = "/usr/bin/env";

  private static final List<String> RUSTC = List.of("rustc", "--version", "--verbose");
  private static final List<String> LIBC = List.of("getconf", "GNU_LIBC_VERSION");

  /// Some packages are compiled by a JDK, wherever it comes from.
  private static final List<String> JDKS =
      List.of("sh", "-c", "grep -h '^JAVA_.*VERSION=' /usr/lib/jvm/*/release | sort -u");

  private static final List<List<String>> PACKAGES =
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

  /// What changes when packages of the system do, and where its JDKs are.
  private static final List<String> PACKAGE_FILES =
      List.of(
          "/var/lib/dpkg/status",
          "/var/lib/rpm/rpmdb.sqlite",
          "/var/lib/rpm/Packages",
          "/var/lib/rpm/Packages.db",
          "/usr/lib/sysimage/rpm/Packages.db",
          "/usr/lib/sysimage/rpm/rpmdb.sqlite",
          "/lib/apk/db/installed",
          "/usr/lib/jvm");

  /// The PATH of a build, after what is its own.
  public static final String SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin";

  /// The command lines whose answers identify the toolchain, each empty where its tool is not
  /// there.
  public static final List<List<String>> QUESTIONS =
      Stream.concat(
              Stream.of(
                  RUSTC,
                  List.of("cc", "--version"),
                  List.of("c++", "--version"),
                  List.of("ld", "--version"),
                  LIBC,
                  JDKS),
              PACKAGES.stream())
          .toList();

  /// Tools that another program tells of.
  private static final Map<List<String>, String> NAMES = Map.of(LIBC, "libc", JDKS, "jdk");

  private static final Duration LIMIT = Duration.ofSeconds(20);

  /// What the caller's PATH holds.
  ///
  /// @param files may know what the tools answered before
  public static SystemToolchain find(Map<String, String> environment, HostFileCache files) {
    if (OperatingSystem.isWindows()) {
      return NONE; // nothing is compiled there
    }
    Optional<Path> rustc = ExecutableSearchPath.of(environment).find("rustc");
    String home = environment.getOrDefault("HOME", "/");
    Path rustup = Path.of(environment.getOrDefault("RUSTUP_HOME", home + "/.rustup"));
    String toolchain = environment.getOrDefault("RUSTUP_TOOLCHAIN", "");
    String told =
        files.getOrRun(
            String.join("\n", "toolchains", rustc.toString(), rustup.toString(), toolchain),
            () -> {
              SystemToolchain found = ask(environment);
              String root = found.rust.map(Path::toString).orElse("");
              String programs = root.isEmpty() ? "" : root + "/bin";
              boolean failed = rustc.isPresent() && root.isEmpty(); // next time it may answer
              return new HostFileCache.ProgramOutput(
                  String.join("\0", root, programs, found.fingerprint),
                  failed ? Optional.empty() : Optional.of(decisive(found, rustc, rustup)));
            });
    String[] parts = told.split("\0", 3);
    return new SystemToolchain(parts[0].lines().map(Path::of).findFirst(), parts[2]);
  }

  /// The files that decide what the tools are: themselves, and what package managers keep.
  private static List<Path> decisive(SystemToolchain found, Optional<Path> rustc, Path rustup) {
    List<Path> files = new ArrayList<>(rustc.stream().toList());
    files.add(rustup.resolve("settings.toml"));
    found.rust.ifPresent(root -> files.add(root.resolve("bin/rustc")));
    for (String folder : SYSTEM_PATH.split(":")) {
      for (String tool : List.of("cc", "c++", "ld")) {
        files.add(Path.of(folder, tool));
      }
    }
    PACKAGE_FILES.forEach(name -> files.add(Path.of(name)));
    return files;
  }

  private static SystemToolchain ask(Map<String, String> environment) {
    Optional<String> sysroot = ask(environment, List.of("rustc", "--print", "sysroot"));
    Map<String, String> system = Map.of("PATH", SYSTEM_PATH);
    Map<List<String>, String> answers = new HashMap<>();
    sysroot.flatMap(_ -> ask(environment, RUSTC)).ifPresent(text -> answers.put(RUSTC, text));
    for (List<String> question : QUESTIONS.subList(1, QUESTIONS.size())) {
      boolean packages = PACKAGES.contains(question);
      if (packages && PACKAGES.stream().anyMatch(answers::containsKey)) {
        continue; // a machine has one kind of packages
      }
      List<String> line = new ArrayList<>(List.of(ENV));
      line.addAll(question);
      ask(system, line).ifPresent(text -> answers.put(question, text));
    }
    return new SystemToolchain(
        sysroot.map(text -> Path.of(text.strip())).filter(Files::isDirectory),
        fingerprint(answers));
  }

  /// The toolchains of a worker elsewhere, by what its tools answered to [#QUESTIONS].
  public static SystemToolchain told(Map<List<String>, String> answers) {
    return new SystemToolchain(Optional.empty(), fingerprint(answers));
  }

  private static String fingerprint(Map<List<String>, String> answers) {
    List<String> fingerprint = new ArrayList<>();
    for (List<String> question : QUESTIONS) {
      String name =
          PACKAGES.contains(question)
              ? "packages"
              : NAMES.getOrDefault(question, question.getFirst());
      answers
          .getOrDefault(question, "")
          .lines()
          .filter(line -> !line.isBlank())
          .sorted()
          .forEach(line -> fingerprint.add(name + ": " + line.strip()));
    }
    return String.join("\n", fingerprint);
  }

  /// What a tool prints, if it is there and succeeds within 20 seconds.
  private static Optional<String> ask(Map<String, String> environment, List<String> commandLine) {
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("LC_ALL", "C.UTF-8");
    ChildProcess process = new ChildProcess(commandLine, variables, Path.of("/"), "", LIMIT);
    try {
      ChildProcess.ProcessResult ended = process.run();
      boolean answered = ended.exitCode() == 0 || commandLine.contains("dpkg-query");
      // dpkg also lists what is not installed, without a version.
      return Optional.of(ended.stdout().replaceAll("(?m)^\\S+  $\\n?", ""))
          .filter(text -> answered && !text.isBlank());
    } catch (IOException | TimeoutException _) {
      return Optional.empty();
    }
  }
}
