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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.ToolSettings;
import org.asaman.engine.index.UvFiles;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.OutputInputs;
import org.asaman.engine.process.ChildProcess;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.system.BuildHost;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.LocalFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Changes the project's environment, with asaman's own uv.
record EnvironmentInstaller(BuildHost host, ProjectEnvironment environment, Interpreter python) {
  private static final Duration LIMIT = Duration.ofHours(1);
  private static final int MOST_LINES = 20;
  private static final List<String> UV_PLACES =
      List.of(
          "UV_FIND_LINKS", "UV_INDEX", "UV_DEFAULT_INDEX", "UV_INDEX_URL", "UV_EXTRA_INDEX_URL");
  private static final Pattern OF_PYTHON =
      Pattern.compile(
          "(?i)[^/]*\\.data/(.*/)?((scripts|bin)/+(python|pypy)[\\d.t]*(\\.exe)?|pyvenv\\.cfg)");

  void create() {
    offline(
        "cannot be made",
        List.of(
            "venv",
            "--allow-existing",
            "--no-project",
            "--python",
            python.binary().toString(),
            environment.folder().toAbsolutePath().toString()),
        "");
  }

  /// Installs by name and hash: a tool that finds a path as the origin would install the published
  /// wheel again.
  void install(List<WheelFile> wheels) {
    Path offered = host.store().temporaryFolder("install");
    StringBuilder lines = new StringBuilder();
    for (WheelFile wheel : wheels) {
      ZipArchive.names(wheel.file()).orElse(List.of()).stream()
          .filter(OF_PYTHON.asMatchPredicate())
          .findFirst()
          .ifPresent(member -> {
            throw new AsamanException(
                new Problem.BadWheel(
                    wheel.file().toString(),
                    member,
                    "would replace the environment's Python; find out who added it"));
          });
      try {
        Files.copy(wheel.file(), offered.resolve(wheel.fileName()));
      } catch (IOException e) {
        throw AsamanException.badFile(wheel.file(), "cannot be copied into the cache", e, "");
      }
      lines.append(wheel.release() + " --hash=" + wheel.hash() + "\n");
    }
    offline(
        "installing the wheels failed",
        pip(
            "install",
            Stream.of(
                "--no-index",
                "--find-links",
                offered.toUri().toString(),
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
    offline(
        "uninstalling failed",
        pip("uninstall", releases.stream().map(one -> one.name().value())),
        "");
  }

  /// uv would start the environment's Python for this, and so run its `.pth` files. Like uv, it
  /// passes over a file that does not compile.
  void compile(Path sitePackages) {
    ChildProcess.Ended _ =
        run(
            python.binary(),
            List.of(
                "-I", "-S", "-Wignore", "-m", "compileall", "-qq", "-j0", sitePackages.toString()),
            python.libraryPath().addTo(host.environment()),
            sitePackages,
            "");
  }

  /// Builds the user's own projects as their installer does: with their settings, and without a
  /// sandbox.
  void installOwn(List<LocalFolder> folders, Indexes indexes) {
    SyncRequest request = environment.request();
    boolean unsafe = searchesWheels(request);
    boolean ofUv =
        !unsafe
            && request.installer() == Installer.UV
            && request.build().index().index().isEmpty()
            && request.build().index().findLinks().isEmpty();
    Map<String, String> variables =
        new HashMap<>(ofUv ? indexes.uv().networkVariables() : indexes.uv().indexVariables());
    variables.putAll(host.environment());
    if (unsafe) {
      UV_PLACES.forEach(variables::remove);
      variables.putAll(indexes.uv().indexVariables());
      variables.put("UV_NO_CONFIG", "1");
    }
    variables.remove("UV_COMPILE_BYTECODE");

    variables.put("VIRTUAL_ENV", environment.folder().toAbsolutePath().toString());
    String hint =
        (request.installer() == Installer.POETRY && environment.tool().isEmpty())
            ? "install Poetry, which may know your project better, or add --no-install-project"
            : "correct that, and run asaman sync again";
    List<LocalFolder> left = new ArrayList<>(folders);
    Optional<Path> poetry = poetry(folders);
    if (poetry.isPresent()
        && left.removeIf(folder -> folder.path().equals(RealPath.of(request.root())))) {
      require(
          run(
              poetry.get(),
              List.of("install", "--only-root", "--no-interaction"),
              variables,
              request.root(),
              ""),
          environment.folder(),
          "installing your project failed",
          hint);
    }
    // Each copy needs a build folder of its own. The editable ones are installed together.
    for (List<LocalFolder> together :
        left.stream()
            .collect(
                Collectors.groupingBy(
                    folder -> folder.editable() ? "" : folder.path().toString(),
                    TreeMap::new,
                    Collectors.toList()))
            .values()) {
      List<String> words =
          new ArrayList<>(
              List.of("--no-deps", "--reinstall", "--no-compile-bytecode", "--color=never"));
      if (indexes.configuration().get().noIndex()) {
        words.add("--no-index");
      }
      together.forEach(
          folder -> words.add((folder.editable() ? "--editable=" : "") + folder.path().toUri()));
      Map<String, String> own = new HashMap<>(variables);
      if (!together.getFirst().editable()) {
        own.putIfAbsent("DIST_EXTRA_CONFIG", withoutBuildFolder().toString());
      }
      require(
          run(host.uv(), pip("install", words.stream()), own, request.root(), ""),
          environment.folder(),
          "installing your project failed",
          hint);
    }
  }

  /// Settings for setuptools, which would install a deleted module again from the project's `build`
  /// folder.
  private Path withoutBuildFolder() {
    Path folder = host.store().temporaryFolder("setuptools").toAbsolutePath();
    Path file = folder.resolve("extra.cfg");
    try {
      return Files.writeString(
          file, "[build]\nbuild_base = " + folder.toString().replace("%", "%%") + "\n");
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "choose another --cache-dir");
    }
  }

  /// Poetry installs its project itself, as that may have no build backend. It starts the
  /// environment's Python for that.
  Optional<Path> poetry(List<LocalFolder> folders) {
    SyncRequest request = environment.request();
    return request.installer() == Installer.POETRY
            && folders.stream()
                .anyMatch(folder -> folder.path().equals(RealPath.of(request.root())))
        ? environment.tool().map(ProjectTool::program)
        : Optional.empty();
  }

  /// uv would take the build tools of the user's project from there too, and run them.
  private boolean searchesWheels(SyncRequest request) {
    UvFiles files =
        new UvFiles(ToolSettings.beside(request.input(), host.environment(), python.markers()));
    List<String> places = new ArrayList<>();
    files.files(files.own()).stream()
        .flatMap(uv -> Stream.of(uv, uv.tableOrEmpty("pip")))
        .forEach(uv -> {
          Stream.of("find-links", "index-url", "extra-index-url")
              .map(uv::textOrTexts)
              .forEach(places::addAll);
          uv.tables("index").forEach(index -> places.addAll(index.textOrTexts("url")));
        });
    UV_PLACES.forEach(
        name -> places.addAll(List.of(host.environment().getOrDefault(name, "").split("[, =]"))));
    OutputInputs folder = new OutputInputs(request.output(), List.of());
    return places.stream().anyMatch(place -> folder.holds(place, request.root()));
  }

  private List<String> pip(String command, Stream<String> words) {
    return Stream.concat(
            Stream.of(
                "pip",
                command,
                "--python",
                InertPython.in(host.store().temporaryFolder("python"), environment, python)
                    .toString()),
            words)
        .toList();
  }

  /// The user's settings for uv have no say: `no-binary` would refuse these wheels.
  private void offline(String failure, List<String> arguments, String input) {
    Path home = host.store().temporaryFolder("uv").toAbsolutePath();
    SortedMap<String, String> variables =
        new TreeMap<>(
            Map.of(
                "PATH",
                "/usr/bin:/bin",
                "UV_NO_CONFIG",
                "1",
                "UV_OFFLINE",
                "1",
                "UV_CACHE_DIR",
                home.resolve("cache").toString(),
                "TMPDIR",
                home.toString(),
                "NO_COLOR",
                "1"));
    try {
      require(
          run(host.uv(), arguments, python.libraryPath().addTo(variables), home, input),
          environment.folder(),
          failure,
          "correct that or delete it, and run asaman sync again");
    } finally {
      host.store().discard(home);
    }
  }

  static void require(ChildProcess.Ended ended, Path subject, String failure, String hint) {
    if (ended.exitCode() != 0) {
      List<String> lines = ended.errors().lines().filter(line -> !line.isBlank()).toList();
      throw new AsamanException(
          new Problem.BuildFailed(
              subject.toString(),
              failure,
              lines.subList(Math.max(0, lines.size() - MOST_LINES), lines.size()),
              "",
              hint));
    }
  }

  static ChildProcess.Ended run(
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
              LIMIT)
          .run();
    } catch (IOException | TimeoutException e) {
      throw new AsamanException(
          new Problem.BadTool(
              program.toString(), "failed (" + e.getMessage() + ")", "install it again"),
          e);
    }
  }
}
