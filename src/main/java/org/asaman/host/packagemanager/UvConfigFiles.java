package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.applock.UvProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.WorkspaceGlobs;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.process.OperatingSystem;

/// Finds uv's configuration files and the members of a uv workspace.
public record UvConfigFiles(PackageManagerConfigReader settings) {
  /// The settings that uv records in its lock, by the environment variable that can set each.
  private static final Map<String, String> RESOLVER_SETTINGS =
      Map.of(
          "UV_EXCLUDE_NEWER", "exclude-newer",
          "UV_FORK_STRATEGY", "fork-strategy",
          "UV_PRERELEASE", "prerelease",
          "UV_RESOLUTION", "resolution");

  /// Returns uv's project, user and system settings, in order of precedence. Honors
  /// `UV_CONFIG_FILE` and `UV_NO_CONFIG`.
  public List<TomlTableReader> readAll(TomlTableReader projectSettings) {
    Optional<Path> explicitFile = settings.environmentVariable("UV_CONFIG_FILE").map(Path::of);
    if (explicitFile.filter(file -> !InputFile.of(file).exists()).isPresent()) {
      throw AsamanException.badFile(
          explicitFile.orElseThrow(),
          "uv's configuration file was not found",
          Hint.of("correct or unset `UV_CONFIG_FILE`"));
    }
    if (explicitFile.isPresent() || isEnabled("UV_NO_CONFIG")) {
      return explicitFile.flatMap(PackageManagerConfigReader::readTomlIfExists).stream().toList();
    }
    List<TomlTableReader> files = new ArrayList<>(List.of(projectSettings));
    settings
        .configHome()
        .flatMap(home -> PackageManagerConfigReader.readTomlIfExists(home.resolve("uv/uv.toml")))
        .ifPresent(files::add);
    (OperatingSystem.isWindows()
            ? settings
                .environmentVariable("SYSTEMDRIVE")
                .map(drive -> drive + "\\ProgramData")
                .stream()
            : Stream.of(
                (settings.environmentVariable("XDG_CONFIG_DIRS").orElse("/etc/xdg") + ":/etc")
                    .split(":")))
        .filter(_ -> !isEnabled("UV_NO_SYSTEM_CONFIG"))
        .flatMap(folder ->
            PackageManagerConfigReader.readTomlIfExists(Path.of(folder, "uv/uv.toml")).stream())
        .findFirst()
        .ifPresent(files::add);
    return List.copyOf(files);
  }

  /// Returns the settings from `uv.toml` or `[tool.uv]` in the workspace root.
  public TomlTableReader readProjectSettings() {
    return readFromFolder(findWorkspaceRoot());
  }

  /// Searches upward from the workspace root, and returns the first non-empty `uv.toml` or
  /// `[tool.uv]` table.
  public TomlTableReader readInheritedSettings() {
    return Stream.iterate(findWorkspaceRoot(), Objects::nonNull, Path::getParent)
        .map(UvConfigFiles::readFromFolder)
        .filter(table -> !table.keys().isEmpty())
        .findFirst()
        .orElseGet(this::readProjectSettings);
  }

  private static TomlTableReader readFromFolder(Path folder) {
    return PackageManagerConfigReader.readTomlIfExists(folder.resolve("uv.toml"))
        .map(table -> table.rejectNetworkShares())
        .orElseGet(() -> PackageManagerConfigReader.readToolTable(folder, "uv"));
  }

  /// Returns the root of the project's workspace, or the project folder if the project is not a
  /// workspace member.
  private Path findWorkspaceRoot() {
    Path project = findProjectFolder();
    for (Path ancestor = project.getParent(); ancestor != null; ancestor = ancestor.getParent()) {
      if (FileAccessTracker.exists(ancestor.resolve("pyproject.toml"))) {
        return findMembers(ancestor).contains(project) ? ancestor : project;
      }
    }
    return project;
  }

  /// Returns the nearest enclosing folder with a `uv.toml` or `pyproject.toml`, or the starting
  /// folder if there is none.
  public Path findProjectFolder() {
    for (Path folder = settings.folder(); folder != null; folder = folder.getParent()) {
      if (InputFile.of(folder.resolve("uv.toml")).exists()
          || FileAccessTracker.exists(folder.resolve("pyproject.toml"))) {
        return folder;
      }
    }
    return settings.folder();
  }

  /// Returns the workspace and the settings with which uv would check `lock`.
  public static UvProjectConfig readForLock(Path lock, Map<String, String> environment) {
    PackageManagerConfigReader settings =
        PackageManagerConfigReader.forInputFile(lock, environment, Map.of());
    UvConfigFiles files = new UvConfigFiles(settings);
    List<Path> folders = files.workspaceProjects();
    List<TomlTableReader> personalSettings =
        new ArrayList<>(files.readAll(files.readInheritedSettings()));
    RESOLVER_SETTINGS.forEach((variable, setting) ->
        settings
            .environmentVariable(variable)
            .ifPresent(
                value -> personalSettings.add(TomlTableReader.of(variable, setting, value))));
    return new UvProjectConfig(
        folders.getFirst().equals(settings.folder()) ? folders : List.of(),
        files.readProjectSettings(),
        personalSettings);
  }

  /// Returns the workspace root, followed by the folders of its members.
  public List<Path> workspaceProjects() {
    Path root = findWorkspaceRoot();
    return Stream.concat(Stream.of(root), findMembers(root).stream()).toList();
  }

  private static List<Path> findMembers(Path root) {
    TomlTableReader workspace =
        PackageManagerConfigReader.readToolTable(root, "uv").tableOrEmpty("workspace");
    List<Path> excludedFolders = WorkspaceGlobs.expand(root, workspace, "exclude");
    return WorkspaceGlobs.expand(root, workspace, "members").stream()
        .filter(folder -> !excludedFolders.contains(folder))
        .toList();
  }

  private boolean isEnabled(String variable) {
    return settings.environmentVariable(variable).filter(UvConfigFiles::isTruthy).isPresent();
  }

  /// Whether a boolean setting of uv is on. The value of its environment variable overrides
  /// `files`.
  public static boolean isOn(Optional<String> variable, List<TomlTableReader> files, String key) {
    Stream<Boolean> inFiles =
        files.stream().filter(file -> file.has(key)).map(file -> file.isTrue(key));
    return variable.map(UvConfigFiles::isTruthy).or(inFiles::findFirst).orElse(false);
  }

  /// Returns true if uv interprets this value of an environment variable as true.
  public static boolean isTruthy(String value) {
    return value.matches("(?i)1|t|true|y|yes|on");
  }
}
