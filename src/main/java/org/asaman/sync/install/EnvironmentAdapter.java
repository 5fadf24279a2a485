package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.process.ChildProcess;
import org.asaman.sync.read.SyncRequest;

/// Describes how a package manager finds, creates and fills a project's virtual environment.
interface EnvironmentAdapter {
  /// How a manager installs the root project itself, because the project may have no build backend.
  ///
  /// @param name the manager's name in messages
  /// @param isRequired tests whether no other tool can install the project in a folder
  /// @param downloadsTools tests whether the manager would download build tools, which no lock pins
  record RootInstaller(
      String name,
      List<String> arguments,
      Predicate<Path> isRequired,
      Predicate<Path> downloadsTools) {}

  static EnvironmentAdapter of(PackageManager manager) {
    return switch (manager) {
      case UV -> new UvEnvironmentAdapter();
      case POETRY -> new PoetryEnvironmentAdapter();
      case PDM -> new PdmEnvironmentAdapter();
      case PIPENV -> new PipenvEnvironmentAdapter();
      case PIP -> new PipEnvironmentAdapter();
    };
  }

  static Stream<EnvironmentAdapter> all() {
    return Stream.of(PackageManager.values()).map(EnvironmentAdapter::of);
  }

  /// Returns the executable to ask for the environment, or empty to use [#guessLocation].
  ///
  /// @param onPath the manager's executable, if it is on `PATH`
  default Optional<Path> executable(
      Optional<Path> onPath, SyncRequest request, SharedBuildResources host) {
    return onPath;
  }

  /// Asks the manager for the environment's folder, without creating the environment.
  Optional<Path> queryLocation(PackageManagerRunner runner);

  /// Whether to use an existing `.venv` if [#queryLocation] finds nothing.
  default boolean fallsBackToDotVenv() {
    return false;
  }

  /// Returns the environment's likely folder without running the manager.
  default Path guessLocation(Path project, Map<String, String> variables) {
    Path dotVenv = VenvRedirect.follow(project.resolve(".venv"));
    Optional<Path> alternative = alternativeLocation(project);
    return PortablePath.parse(variables.getOrDefault("VIRTUAL_ENV", ""))
        .or(() ->
            alternative.filter(folder ->
                !FileAccessTracker.exists(dotVenv) && VirtualEnvironment.isEnvironment(folder)))
        .orElse(dotVenv);
  }

  /// Returns the folder that [#guessLocation] tries if no environment is active and `.venv` is
  /// missing.
  default Optional<Path> alternativeLocation(Path project) {
    return Optional.empty();
  }

  /// Lists the files that affect the environment's location, besides the project's settings files.
  default List<Path> locationFiles(PackageManagerConfigReader settings, Path venv) {
    return List.of();
  }

  /// Returns any further text that affects the environment's location, for the cache key.
  default String locationKey(Path project) {
    return "";
  }

  /// Runs the manager to create the environment with this interpreter.
  ChildProcess.ProcessResult create(PackageManagerRunner runner, String python);

  /// Returns the directory under which [#create] would put a new virtual environment. Returns empty
  /// if the environment would be the project's `.venv`.
  default Optional<Path> parentOfNewEnvironment(PackageManagerRunner runner) {
    return Optional.empty();
  }

  /// Whether the environments that the manager creates outside a project serve only that project.
  default boolean createsDedicatedEnvironments() {
    return false;
  }

  /// Returns empty if the bundled uv installs the root project.
  default Optional<RootInstaller> rootInstaller() {
    return Optional.empty();
  }

  /// Whether a normalized package name belongs to the manager. A sync never removes such a package.
  boolean isOwnPackage(String name);

  /// Returns the entry point groups that mark the manager's plugins, which a sync never removes.
  default List<String> pluginGroups() {
    return List.of();
  }
}
