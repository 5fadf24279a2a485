package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.process.ChildProcess;
import org.asaman.sync.read.SyncRequest;

/// Installs the user's own projects as uv or Poetry would, without a sandbox. uv gets no index, so
/// a build can only use the tools of the [OwnToolSupply].
final class OwnProjectInstaller {
  /// The uv settings that apply to these builds. uv rebuilds an installed project if one of the
  /// first four changes.
  private static final List<String> UV_SETTINGS =
      List.of(
          "config-settings",
          "config-settings-package",
          "extra-build-dependencies",
          "extra-build-variables",
          "no-build-isolation",
          "no-build-isolation-package",
          "no-build",
          "no-build-package",
          "require-build-hashes",
          "build-constraint-dependencies",
          "cache-dir",
          "no-cache",
          "link-mode");

  /// The variables that would make uv use other tools than the supplied ones, or compile bytecode.
  private static final List<String> HIDDEN_VARIABLES =
      List.of(
          "UV_FIND_LINKS",
          "UV_EXCLUDE_NEWER",
          "UV_NO_BINARY",
          "UV_NO_BINARY_PACKAGE",
          "UV_COMPILE_BYTECODE");

  private final EnvironmentInstaller installer;
  private final OwnToolSupply tools;

  OwnProjectInstaller(EnvironmentInstaller installer, OwnToolSupply tools) {
    this.installer = installer;
    this.tools = tools;
  }

  /// Says when [#install] builds a project that is already installed.
  enum Rebuild {
    ALWAYS,
    IF_UV_FINDS_IT_OUTDATED
  }

  void install(List<LocalProjectFolder> folders, Rebuild rebuild, PackageIndexClients indexes)
      throws InterruptedException {
    ProjectEnvironment environment = installer.environment();
    Map<String, String> variables = new HashMap<>(indexes.uv().networkVariables());
    variables.putAll(installer.host().environment());
    HIDDEN_VARIABLES.forEach(variables::remove);
    variables.put("VIRTUAL_ENV", environment.folder().toAbsolutePath().toString());
    List<LocalProjectFolder> remaining = new ArrayList<>(folders);
    Optional<Path> manager = managerFor(folders);
    if (manager.isPresent() && rebuild == Rebuild.ALWAYS && remaining.removeIf(this::isRoot)) {
      List<String> arguments = environment.adapter().rootInstaller().orElseThrow().arguments();
      requireSuccess(
          EnvironmentInstaller.run(manager.get(), arguments, variables, request().root(), ""),
          /* isRoot= */ true);
    }
    remaining.forEach(folder -> tools.requirePinnedUrls(folder.path()));
    // Most runs need no tools: nothing is out of date, or uv contains the backend.
    UvCall uv = new UvCall(rebuild, variables);
    if (remaining.size() > 1
        && remaining.stream().allMatch(LocalProjectFolder::editable)
        && uv.succeeds(remaining, List.of())) {
      return;
    }
    for (LocalProjectFolder folder : remaining) {
      if (!uv.succeeds(List.of(folder), List.of())) {
        tools.supply(
            folder.path(),
            locations -> !locations.isEmpty() && uv.succeeds(List.of(folder), locations));
        requireSuccess(uv.result.orElseThrow(), isRoot(folder));
      }
    }
  }

  /// Runs `uv pip install`, and keeps the last result.
  private final class UvCall {
    private final Rebuild rebuild;
    private final Map<String, String> variables;
    private final Path settings = writeUvSettings();
    private Optional<ChildProcess.ProcessResult> result = Optional.empty();

    UvCall(Rebuild rebuild, Map<String, String> variables) {
      this.rebuild = rebuild;
      this.variables = variables;
    }

    boolean succeeds(List<LocalProjectFolder> folders, List<String> locations) {
      List<String> arguments =
          new ArrayList<>(
              List.of("--no-deps", "--no-compile-bytecode", "--color=never", "--no-index"));
      arguments.addAll(List.of("--no-sources", "--config-file=" + settings, "-r", "-"));
      locations.forEach(location -> arguments.add("--find-links=" + location));
      if (rebuild == Rebuild.ALWAYS) {
        arguments.add("--reinstall");
      }
      // Pass the directories as a requirements file on standard input. uv would always rebuild a
      // directory that is passed as an argument, even if nothing has changed.
      String requirements =
          folders.stream()
              .map(folder ->
                  (folder.editable() ? "-e " : "")
                      + folder.path().toUri().toString().replaceFirst("/$", ""))
              .collect(Collectors.joining("\n"));
      Map<String, String> buildVariables = new HashMap<>(variables);
      if (!folders.getFirst().editable()) {
        buildVariables.putIfAbsent("DIST_EXTRA_CONFIG", writeSetuptoolsConfig().toString());
      }
      result =
          Optional.of(
              EnvironmentInstaller.run(
                  installer.host().uv(),
                  installer.pipCommand("install", arguments.stream()),
                  buildVariables,
                  request().root(),
                  requirements));
      return result.get().exitCode() == 0;
    }
  }

  private void requireSuccess(ChildProcess.ProcessResult result, boolean isRoot) {
    ProjectEnvironment environment = installer.environment();
    List<Hint> hints = new ArrayList<>(List.of(EnvironmentInstaller.RETRY_HINT));
    if (request().build().bundle().isPresent()) {
      hints.add(
          Hint.of("if the bundle lacks your build backend, pass its wheels to `--find-links`"));
    } else if (!request().mayPin()) {
      hints.add(Hint.of("if the build lacks a tool, run a plain `asaman sync` to lock it"));
    }
    environment
        .adapter()
        .rootInstaller()
        .filter(_ -> environment.tool().isEmpty())
        .ifPresent(tool ->
            hints.add(
                Hint.of("or install " + tool.name() + " so that it can install the project")));
    hints.add(Hint.of(isRoot ? "or pass `--no-install-project`" : "or pass `--no-install`"));
    EnvironmentInstaller.requireSuccess(
        result, environment.folder(), "failed to install your project", hints.toArray(Hint[]::new));
  }

  /// Returns the package manager's executable if these folders include the root project, and the
  /// manager installs that project itself.
  Optional<Path> managerFor(List<LocalProjectFolder> folders) {
    return installer
        .environment()
        .adapter()
        .rootInstaller()
        .filter(tool ->
            folders.stream().anyMatch(this::isRoot)
                && !tool.downloadsTools().test(request().root()))
        .flatMap(_ -> installer.environment().tool())
        .map(PackageManagerRunner::program);
  }

  private SyncRequest request() {
    return installer.environment().request();
  }

  private boolean isRoot(LocalProjectFolder folder) {
    return folder.path().equals(PathCanonicalizer.of(request().root()));
  }

  /// Writes a setuptools config that selects an empty build folder. Otherwise, setuptools would
  /// reinstall deleted modules from the project's stale `build` folder.
  private Path writeSetuptoolsConfig() {
    Path folder = installer.host().store().createTempFolder("setuptools").toAbsolutePath();
    return write(
        folder.resolve("extra.cfg"),
        "[build]\nbuild_base = " + folder.toString().replace("%", "%%") + "\n");
  }

  /// Writes a temporary `uv.toml` with the user's values for [#UV_SETTINGS].
  private Path writeUvSettings() {
    return write(
        installer.host().store().createTempFolder("settings").toAbsolutePath().resolve("uv.toml"),
        TomlTableReader.mergeToToml(installer.readUvSettings().files(), UV_SETTINGS));
  }

  private static Path write(Path file, String text) {
    ExceptionTranslator.write(
        file,
        Hint.of("pass a writable directory to `--cache-dir`"),
        () -> Files.writeString(file, text));
    return file;
  }
}
