package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.host.cache.LastRunCache;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.sync.read.SyncRequest;

/// Runs the project's package manager, such as Poetry, to find or create its environment.
public record PackageManagerRunner(
    PackageManager kind, Path program, Path project, SharedBuildResources host) {
  /// Matches the variables that affect the environment's location. pip's variables never do.
  private static final String VARIABLES =
      "PATH|HOME|VIRTUAL_ENV|WORKON_HOME|CONDA_(PREFIX|DEFAULT_ENV)|XDG_\\w+_HOME|("
          + Stream.of(PackageManager.values())
              .filter(manager -> manager != PackageManager.PIP)
              .map(PackageManager::name)
              .collect(Collectors.joining("|"))
          + "|PYENV|ASDF|MISE)_.*";

  /// Returns empty if the package manager is not installed, or if asaman can find the environment
  /// without running it.
  static Optional<PackageManagerRunner> of(SyncRequest request, SharedBuildResources host) {
    PackageManager kind = request.installer();
    Optional<Path> executable =
        ExecutableSearchPath.of(host.environment()).find(kind.executableName());
    return EnvironmentAdapter.of(kind)
        .executable(executable, request, host)
        .map(program -> new PackageManagerRunner(kind, program, request.root(), host));
  }

  /// Returns the inputs that decide where the environment is, as a cache key for its location.
  private static List<?> state(Path project, Map<String, String> environment) {
    Path dotVenv = project.resolve(".venv");
    return List.of(
        TrackedEnvironmentVariables.of(environment).matching(VARIABLES),
        ExecutableSearchPath.of(environment).find("python").map(PathCanonicalizer::of),
        PathCanonicalizer.of(dotVenv),
        ProjectDependencyFiles.readPrefix(dotVenv, 4096));
  }

  /// Lists the files that affect which environment the package manager selects.
  Stream<Path> files(Path venv) {
    PackageManagerConfigReader settings =
        new PackageManagerConfigReader(project, host.environment(), Map.of());
    List<Path> files =
        new ArrayList<>(List.of(program, venv.resolve(VirtualEnvironment.CONFIG_FILE_NAME)));
    EnvironmentAdapter.all()
        .forEach(adapter -> files.addAll(adapter.locationFiles(settings, venv)));
    PackageManager.lockAdapters()
        .flatMap(format -> format.settingsFiles().stream())
        .forEach(name -> files.add(project.resolve(name)));
    Stream.of(
            ".env",
            ".python-version",
            ".python-versions",
            ".tool-versions",
            "mise.toml",
            ".venv/pyvenv.cfg")
        .forEach(name -> files.add(project.resolve(name)));
    settings
        .environmentVariable("PYENV_ROOT")
        .or(() -> settings.environmentVariable("HOME").map(home -> home + "/.pyenv"))
        .ifPresent(root -> files.add(Path.of(root, "version")));
    return files.stream();
  }

  /// Returns the environment that `poetry run` or its equivalent would use; empty if none exists.
  ///
  /// The result is cached, because the package manager starts the environment's Python to find it.
  /// That is slow, and it runs the installed `.pth` files.
  Optional<Path> environment() {
    LastRunCache memory =
        new LastRunCache(
            host.store(),
            host.environment(),
            List.of(
                program,
                PathCanonicalizer.of(project),
                FirstPartyProjectDetector.readName(project),
                state(project, host.environment()),
                adapter().locationKey(project)),
            _ -> {});
    return memory
        .find(PackageManagerRunner::parsePath)
        .or(() -> {
          Optional<Path> venv = adapter().queryLocation(this);
          venv.ifPresent(folder -> {
            files(folder).forEach(memory.inputs()::watch);
            memory.save(folder.toString());
          });
          return venv;
        });
  }

  EnvironmentAdapter adapter() {
    return EnvironmentAdapter.of(kind);
  }

  ChildProcess.ProcessResult create(Path python) {
    return adapter().create(this, python.toString());
  }

  /// Returns the value that the manager's `config` command prints; an empty string if that fails.
  String config(String key) {
    return output(Map.of(), "config", key).orElse("").strip();
  }

  Optional<String> output(Map<String, String> extra, String... arguments) {
    return Optional.of(run(extra, arguments))
        .filter(result -> result.exitCode() == 0)
        .map(ChildProcess.ProcessResult::stdout);
  }

  ChildProcess.ProcessResult run(Map<String, String> extra, String... arguments) {
    Map<String, String> variables = new HashMap<>(host.environment());
    variables.putAll(extra);
    variables.remove("FORCE_COLOR");
    variables.put("NO_COLOR", "1");
    return EnvironmentInstaller.run(program, List.of(arguments), variables, project, "");
  }

  /// Parses the last line of a program's output as a path.
  static Optional<Path> parsePath(String text) {
    return text.strip().lines().reduce((_, last) -> last).flatMap(PortablePath::parse);
  }
}
