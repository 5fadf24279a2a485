package org.asaman.engine.plan.packagemanager;

import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.FolderListing;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Finds the files that hold the settings of uv, and the projects of a workspace.
public record UvConfigFiles(ManagerSettingsReader settings) {
  /// The project's settings, then the user's and the system's.
  public List<TomlTableReader> files(TomlTableReader own) {
    Optional<Path> named = settings.variable("UV_CONFIG_FILE").map(Path::of);
    if (named.filter(Files::notExists).isPresent()) {
      throw AsamanException.badFile(named.orElseThrow(), "not found", "correct UV_CONFIG_FILE");
    }
    if (named.isPresent() || settings.variable("UV_NO_CONFIG").filter(UvConfigFiles::isOn).isPresent()) {
      return named.flatMap(ManagerSettingsReader::file).stream().toList();
    }
    List<TomlTableReader> files = new ArrayList<>(List.of(own));
    settings
        .configHome()
        .flatMap(home -> ManagerSettingsReader.file(home.resolve("uv/uv.toml")))
        .ifPresent(files::add);
    (OperatingSystem.isWindows()
            ? settings.variable("SYSTEMDRIVE").map(drive -> drive + "\\ProgramData").stream()
            : Stream.of(
                (settings.variable("XDG_CONFIG_DIRS").orElse("/etc/xdg") + ":/etc").split(":")))
        .filter(_ -> settings.variable("UV_NO_SYSTEM_CONFIG").filter(UvConfigFiles::isOn).isEmpty())
        .flatMap(folder -> ManagerSettingsReader.file(Path.of(folder, "uv/uv.toml")).stream())
        .findFirst()
        .ifPresent(files::add);
    return files;
  }

  /// The project's settings.
  public TomlTableReader own() {
    return in(root());
  }

  /// The same or, if it has none, those of the nearest folder above it.
  public TomlTableReader inherited() {
    return Stream.iterate(root(), Objects::nonNull, Path::getParent)
        .map(UvConfigFiles::in)
        .filter(table -> !table.keys().isEmpty())
        .findFirst()
        .orElseGet(this::own);
  }

  private static TomlTableReader in(Path folder) {
    return ManagerSettingsReader.file(folder.resolve("uv.toml"))
        .orElseGet(() -> ManagerSettingsReader.tool(folder, "uv"));
  }

  /// The root of the workspace that the project belongs to, or else the project.
  private Path root() {
    Path project = nearest();
    for (Path above = project.getParent(); above != null; above = above.getParent()) {
      if (FileSnapshot.exists(above.resolve("pyproject.toml"))) {
        return members(above).contains(project) ? above : project;
      }
    }
    return project;
  }

  /// The nearest folder that has settings.
  public Path nearest() {
    for (Path folder = settings.folder(); folder != null; folder = folder.getParent()) {
      if (Files.exists(FileSnapshot.track(folder.resolve("uv.toml")))
          || FileSnapshot.exists(folder.resolve("pyproject.toml"))) {
        return folder;
      }
    }
    return settings.folder();
  }

  /// The root of the workspace, then its members.
  public List<Path> projects() {
    Path root = root();
    return Stream.concat(Stream.of(root), members(root).stream()).toList();
  }

  private static List<Path> members(Path root) {
    List<Path> excluded = folders(root, "exclude");
    return folders(root, "members").stream().filter(folder -> !excluded.contains(folder)).toList();
  }

  private static List<Path> folders(Path root, String key) {
    return ManagerSettingsReader.tool(root, "uv")
        .tableOrEmpty("workspace")
        .parsedAll(
            key,
            pattern -> {
              List<Path> folders = List.of(root);
              for (Path part : Path.of(pattern).normalize()) {
                folders =
                    folders.stream()
                        .flatMap(folder -> children(folder, part.toString()).stream())
                        .toList();
              }
              return folders;
            })
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private static List<Path> children(Path folder, String pattern) {
    if (pattern.equals("..")) {
      return List.of(folder.resolve(pattern).normalize());
    }
    if (pattern.equals("**")) {
      return Stream.concat(
              Stream.of(folder),
              children(folder, "[!.]*").stream()
                  .filter(child -> !Files.isSymbolicLink(child))
                  .flatMap(child -> children(child, pattern).stream()))
          .toList();
    }
    return ExceptionTranslator.read(folder, () -> FolderListing.list(folder)).stream()
        .filter(FileSnapshot::isDirectory)
        .filter(entry -> ConfiguredIndex.glob(pattern).matches(entry.getFileName()))
        .toList();
  }

  /// Whether uv takes the value of a variable for true.
  public static boolean isOn(String value) {
    return value.matches("(?i)1|t|true|y|yes|on");
  }
}
