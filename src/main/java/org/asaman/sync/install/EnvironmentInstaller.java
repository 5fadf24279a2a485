package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.engine.plan.OutputAsInputGuard;
import org.asaman.engine.plan.PackageIndexClients;
import org.asaman.engine.plan.packagemanager.UvConfigFiles;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.toolchain.SharedBuildResources;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelFile;

/// Creates the virtual environment, and installs and removes its packages with uv.
record EnvironmentInstaller(
    SharedBuildResources host, ProjectEnvironment environment, PythonInterpreter python) {
  static final Hint RETRY_HINT = Hint.of("fix the error above, then run `asaman sync` again");

  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final int MAX_ERROR_LINES = 20;
  private static final List<String> UV_INDEX_VARIABLES =
      List.of(
          "UV_FIND_LINKS", "UV_INDEX", "UV_DEFAULT_INDEX", "UV_INDEX_URL", "UV_EXTRA_INDEX_URL");

  /// The uv settings that affect how a project is built. uv rebuilds an installed project if one of
  /// them changes.
  private static final Set<String> UV_BUILD_SETTINGS =
      Set.of(
          "config-settings",
          "config-settings-package",
          "extra-build-dependencies",
          "extra-build-variables");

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

  /// Says when [#installLocal] builds a project that is already installed.
  enum Rebuild {
    ALWAYS,
    IF_UV_FINDS_IT_OUTDATED
  }

  /// Installs the user's own projects as uv or Poetry would: with their settings, and no sandbox.
  void installLocal(
      List<LocalProjectFolder> folders,
      Rebuild rebuild,
      PackageIndexClients indexes,
      ProgressListener listener) {
    SyncRequest request = environment.request();
    List<TomlTableReader> settings = readUvSettings().files();
    boolean searchesOutput = searchesOutputFolder(settings);
    boolean usesUvIndexes =
        !searchesOutput
            && request.installer() == PackageManager.UV
            && request.build().index().indexUrl().isEmpty()
            && request.build().index().findLinks().isEmpty();
    Map<String, String> variables =
        new HashMap<>(
            usesUvIndexes ? indexes.uv().networkVariables() : indexes.uv().indexVariables());
    variables.putAll(host.environment());
    if (searchesOutput) {
      UV_INDEX_VARIABLES.forEach(variables::remove);
      variables.putAll(indexes.uv().indexVariables());
      variables.put("UV_NO_CONFIG", "1");
      variables.put("UV_CONFIG_FILE", writeBuildSettings(settings).toString());
    }
    variables.remove("UV_COMPILE_BYTECODE");
    request.build().bundle().ifPresent(_ -> variables.put("UV_OFFLINE", "1"));

    variables.put("VIRTUAL_ENV", environment.folder().toAbsolutePath().toString());
    Optional<EnvironmentAdapter.RootInstaller> rootInstaller =
        environment.adapter().rootInstaller();
    Hint[] hints = localInstallHints(folders);
    List<LocalProjectFolder> remaining = new ArrayList<>(folders);
    Optional<Path> manager = managerFor(folders);
    if (manager.isPresent()
        && rebuild == Rebuild.ALWAYS
        && remaining.removeIf(
            folder -> folder.path().equals(PathCanonicalizer.of(request.root())))) {
      runLocalInstall(manager.get(), rootInstaller.orElseThrow().arguments(), variables, "", hints);
    }
    if (remaining.isEmpty()) {
      return;
    }
    boolean isRootOnly = remaining.size() == 1 && includesRoot(remaining);
    Path uv =
        searchesOutput
            ? host.uv()
            : new UvChooser(host, request.root(), settings, listener)
                .choose(
                    Hint.of(
                        isRootOnly ? "or pass `--no-install-project`" : "or pass `--no-install`"));
    // Install editable projects in one batch, and others one by one with a clean build folder.
    Map<String, List<LocalProjectFolder>> batches = new TreeMap<>();
    for (LocalProjectFolder folder : remaining) {
      String key = folder.editable() ? "" : folder.path().toString();
      batches.computeIfAbsent(key, _ -> new ArrayList<>()).add(folder);
    }
    for (List<LocalProjectFolder> batch : batches.values()) {
      List<String> arguments =
          new ArrayList<>(
              List.of("--no-deps", "--no-compile-bytecode", "--color=never", "-r", "-"));
      if (rebuild == Rebuild.ALWAYS) {
        arguments.add("--reinstall");
      }
      if (indexes.configuration().get().noIndex()) {
        arguments.add("--no-index");
      }
      // Pass the directories as a requirements file on standard input. uv would always rebuild a
      // directory that is passed as an argument, even if nothing has changed.
      String requirements =
          batch.stream()
              .map(folder ->
                  (folder.editable() ? "-e " : "")
                      + folder.path().toUri().toString().replaceFirst("/$", ""))
              .collect(Collectors.joining("\n"));
      Map<String, String> batchEnv = new HashMap<>(variables);
      if (!batch.getFirst().editable()) {
        batchEnv.putIfAbsent("DIST_EXTRA_CONFIG", writeSetuptoolsConfig().toString());
      }
      runLocalInstall(uv, pipCommand("install", arguments.stream()), batchEnv, requirements, hints);
    }
  }

  private void runLocalInstall(
      Path program,
      List<String> arguments,
      Map<String, String> variables,
      String input,
      Hint[] hints) {
    ChildProcess.ProcessResult result =
        run(program, arguments, variables, environment.request().root(), input);
    requireSuccess(result, environment.folder(), "failed to install your project", hints);
  }

  private Hint[] localInstallHints(List<LocalProjectFolder> folders) {
    if (environment.request().build().bundle().isPresent()) {
      return new Hint[] {
        Hint.of("no bundle has your own build backend, so pass `--find-links` with its wheels"),
        Hint.of(includesRoot(folders) ? "or pass `--no-install-project`" : "or pass `--no-install`")
      };
    }
    Optional<EnvironmentAdapter.RootInstaller> missingTool =
        environment.adapter().rootInstaller().filter(_ -> environment.tool().isEmpty());
    if (missingTool.isPresent()) {
      return new Hint[] {
        Hint.of(
            "install "
                + missingTool.get().name()
                + " so that it can install the project, or pass `--no-install-project`")
      };
    }
    return new Hint[] {
      RETRY_HINT,
      Hint.of(
          includesRoot(folders)
              ? "or pass `--no-install-project`, for example if no index can supply its build backend"
              : "without an index, put the build backend's wheels into a directory, and pass `--find-links`")
    };
  }

  private boolean includesRoot(List<LocalProjectFolder> folders) {
    Path root = PathCanonicalizer.of(environment.request().root());
    return folders.stream().anyMatch(folder -> folder.path().equals(root));
  }

  /// Writes a setuptools config that selects an empty build folder. Otherwise, setuptools would
  /// reinstall deleted modules from the project's stale `build` folder.
  private Path writeSetuptoolsConfig() {
    Path folder = host.store().createTempFolder("setuptools").toAbsolutePath();
    return write(
        folder.resolve("extra.cfg"),
        "[build]\nbuild_base = " + folder.toString().replace("%", "%%") + "\n");
  }

  /// Writes a temporary `uv.toml` with the user's values for [#UV_BUILD_SETTINGS]. All other
  /// settings, in particular the indexes, are left out.
  private Path writeBuildSettings(List<TomlTableReader> settings) {
    return write(
        host.store().createTempFolder("settings").toAbsolutePath().resolve("uv.toml"),
        settings.stream()
            .filter(file -> UV_BUILD_SETTINGS.stream().anyMatch(file::has))
            .map(file -> file.toToml(UV_BUILD_SETTINGS, Set.of()))
            .findFirst()
            .orElse(""));
  }

  private static Path write(Path file, String text) {
    ExceptionTranslator.write(
        file,
        Hint.of("pass a writable directory to `--cache-dir`"),
        () -> Files.writeString(file, text));
    return file;
  }

  /// Returns the package manager's executable if these folders include the root project, and the
  /// manager installs that project itself.
  Optional<Path> managerFor(List<LocalProjectFolder> folders) {
    return environment.adapter().rootInstaller().isPresent() && includesRoot(folders)
        ? environment.tool().map(PackageManagerRunner::program)
        : Optional.empty();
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

  /// Returns true if the user's uv settings or environment variables point to asaman's wheel
  /// directory, as `find-links` or as an index.
  private boolean searchesOutputFolder(List<TomlTableReader> settings) {
    SyncRequest request = environment.request();
    List<String> locations = new ArrayList<>();
    settings.stream()
        .flatMap(uv -> Stream.of(uv, uv.tableOrEmpty("pip")))
        .forEach(uv -> {
          Stream.of("find-links", "index-url", "extra-index-url")
              .map(uv::stringOrStrings)
              .forEach(locations::addAll);
          uv.tables("index").forEach(index -> locations.addAll(index.stringOrStrings("url")));
        });
    UV_INDEX_VARIABLES.forEach(name ->
        locations.addAll(List.of(host.environment().getOrDefault(name, "").split("[, =]"))));
    OutputAsInputGuard folder = new OutputAsInputGuard(request.output(), List.of());
    return locations.stream().anyMatch(location -> folder.contains(location, request.root()));
  }

  private List<String> pipCommand(String command, Stream<String> arguments) {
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
