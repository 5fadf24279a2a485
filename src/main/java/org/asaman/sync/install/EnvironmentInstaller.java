package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.packagemanager.UvConfigFiles;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelFile;

/// Creates the virtual environment, and installs and removes its packages with uv.
record EnvironmentInstaller(
    SharedBuildResources host, ProjectEnvironment environment, PythonInterpreter python) {
  static final Hint RETRY_HINT = Hint.of("fix the error above, then run `asaman sync` again");

  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final int MAX_ERROR_LINES = 20;

  void create() {
    String binary = python.binary().toString();
    String folder = environment.folder().toAbsolutePath().toString();
    runUvOffline(
        "failed to create the virtual environment",
        List.of("venv", "--allow-existing", "--no-project", "--python", binary, folder),
        "");
  }

  /// Installs wheels by name and hash instead of by path. An install by path stores that path as
  /// the origin, and the user's package manager would then reinstall the published wheel.
  void install(List<WheelFile> wheels, WheelHasher hasher) {
    Path findLinks = host.store().createTempFolder("install");
    StringBuilder lines = new StringBuilder();
    for (WheelFile wheel : wheels) {
      for (String member : hasher.read(wheel).sha256ByPath().keySet()) {
        if (WheelPath.mayReplaceInterpreter(member)) {
          throw AsamanException.outdated(
              wheel.file(),
              "the wheel would replace the environment's Python",
              List.of(member),
              Hint.of("do not install the wheel, and find out who added this file to it"));
        }
      }
      try {
        Files.copy(wheel.file(), findLinks.resolve(wheel.fileName()));
      } catch (IOException e) {
        throw AsamanException.badFile(
            wheel.file(),
            "failed to copy the wheel into the cache",
            e,
            DiskCacheStore.ioErrorHints());
      }
      lines.append(wheel.release() + " --hash=" + wheel.hash() + "\n");
    }
    runUvOffline(
        "failed to install the wheels",
        pipCommand(
            "install",
            Stream.of(
                "--no-index",
                "--find-links",
                findLinks.toUri().toString(),
                "--require-hashes",
                "--no-deps",
                "--reinstall",
                "-r",
                "-")),
        lines.toString());
  }

  void uninstall(Collection<Release> releases) {
    if (releases.isEmpty()) {
      return;
    }
    runUvOffline(
        "failed to uninstall packages",
        pipCommand("uninstall", releases.stream().map(release -> release.name().value())),
        "");
  }

  /// Compiles bytecode without uv, which would start the environment's Python and run its `.pth`
  /// files. Like uv, this skips files that do not compile.
  void compile(Path sitePackages) {
    ChildProcess.ProcessResult _ =
        run(
            python.binary(),
            List.of(
                "-I", "-S", "-Wignore", "-m", "compileall", "-qq", "-j0", sitePackages.toString()),
            python.libraryPath().addTo(host.environment()),
            sitePackages,
            "");
  }

  /// Reads the user's uv settings. They matter for Poetry, PDM and pip projects too, because asaman
  /// installs the user's own projects with uv.
  UvSettings readUvSettings() {
    Path input = environment.request().input();
    UvConfigFiles files =
        new UvConfigFiles(
            PackageManagerConfigReader.forInputFile(input, host.environment(), python.markers()));
    return new UvSettings(input, host.environment(), files.readAll(files.readInheritedSettings()));
  }

  List<String> pipCommand(String command, Stream<String> arguments) {
    Path shim = PythonShim.write(host.store().createTempFolder("python"), environment, python);
    return Stream.concat(Stream.of("pip", command, "--python", shim.toString()), arguments)
        .toList();
  }

  /// Runs uv offline and ignores the user's uv settings, as `no-binary` would reject the wheels.
  private void runUvOffline(String failure, List<String> arguments, String input) {
    Path home = host.store().createTempFolder("uv").toAbsolutePath();
    try {
      SortedMap<String, String> variables = new TreeMap<>();
      variables.put("PATH", "/usr/bin:/bin");
      variables.put("UV_NO_CONFIG", "1");
      variables.put("UV_OFFLINE", "1");
      variables.put("UV_CACHE_DIR", home.resolve("cache").toString());
      variables.put("TMPDIR", home.toString());
      variables.put("NO_COLOR", "1");
      requireSuccess(
          run(host.uv(), arguments, python.libraryPath().addTo(variables), home, input),
          environment.folder(),
          failure,
          RETRY_HINT,
          Hint.of("if the virtual environment is damaged, delete it first"));
    } finally {
      host.store().deleteTempFolderAsync(home);
    }
  }

  static void requireSuccess(
      ChildProcess.ProcessResult result, Path subject, String failure, Hint... hints) {
    if (result.exitCode() != 0) {
      List<String> lines = result.stderr().lines().filter(line -> !line.isBlank()).toList();
      throw AsamanException.badTool(
          subject.toString(),
          Message.of(failure, hints)
              .withOutput(
                  lines.subList(Math.max(0, lines.size() - MAX_ERROR_LINES), lines.size())));
    }
  }

  static ChildProcess.ProcessResult run(
      Path program,
      List<String> arguments,
      Map<String, String> variables,
      Path folder,
      String input) {
    try {
      return new ChildProcess(
              Stream.concat(Stream.of(program.toString()), arguments.stream()).toList(),
              variables,
              folder,
              input,
              TIMEOUT)
          .run();
    } catch (IOException | TimeoutException e) {
      throw AsamanException.badTool(
          program.toString(),
          Message.of("failed to run this program")
              .withDetail("asaman uses it to find or set up your virtual environment")
              .withHints(
                  Hint.of("check that it runs in your shell, and reinstall it if it does not"))
              .withCause(String.valueOf(e.getMessage())),
          e);
    }
  }
}
