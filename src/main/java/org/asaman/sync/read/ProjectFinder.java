package org.asaman.sync.read;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Finds the lock or requirements files of the project in a folder.
public final class ProjectFinder {
  private ProjectFinder() {}

  /// Returns the lock or requirements file to sync, from this folder or its enclosing project.
  public static ProjectLayout find(Path start) {
    List<Path> folders = ProjectRootFinder.ancestorsInRepository(start);
    // As in uv, the search ends at the first project, unless that is a member of a workspace.
    Path nearest =
        folders.stream()
            .filter(ProjectRootFinder::hasSettings)
            .findFirst()
            .orElse(folders.getLast());
    for (Path folder : folders) {
      // In a synced project, docs/requirements.txt does not make docs a project of its own.
      if (start.toString().isEmpty()
          && folders.indexOf(folder) < folders.indexOf(nearest)
          && !UnixFileOwnership.readConfigIn(nearest).syncConfigs().isEmpty()
          && BuildLockFile.findLockedInputs(folder).isEmpty()
          && DependencyFileFinder.find(folder).stream().noneMatch(DependencyFileReader::isLock)) {
        continue;
      }
      if (folders.indexOf(folder) > folders.indexOf(nearest)
          && !new FirstPartyProjectDetector(folder, PackageManager.UV.lockIn(folder))
              .isInWorkspace(PathCanonicalizer.of(nearest))) {
        continue;
      }
      List<ProjectLayout> known = in(folder);
      if (known.size() == 1) {
        return known.getFirst();
      }
      List<Path> usual = usualFiles(folder);
      List<Path> tables =
          known.stream().filter(ProjectLayout::hasTable).map(ProjectLayout::input).toList();
      List<Path> files =
          tables.isEmpty() || (usual.size() == 1 && tables.containsAll(usual)) ? usual : tables;
      throwUsageIf(
          files.size() > 1,
          "found several lock or requirements files in this project",
          Hint.of(
              "pass one of them as an argument: "
                  + ProblemFormatter.abbreviateList(
                      files.stream().map(Path::toString).toList(), 5)));
      if (!files.isEmpty()) {
        UnixFileOwnership.requireTrusted(files.getFirst(), start);
        return ProjectLayout.of(files.getFirst());
      }
    }
    throw AsamanException.usage(
        "no lock or requirements file was found in this directory",
        Hint.of("change to your project's directory, or pass the file as an argument"),
        Hint.of("if the project has no lock file, create one, for example with `uv lock`"));
  }

  /// A lock such as `Pipfile.lock` wins over a `requirements.txt` that has no hashes.
  private static List<Path> usualFiles(Path folder) {
    List<Path> files = DependencyFileFinder.find(folder);
    boolean unpinned =
        files.stream()
            .noneMatch(file ->
                DependencyFileReader.isLock(file)
                    || ProjectDependencyFiles.readPrefix(file, 1 << 20).contains("--hash"));
    return unpinned
        ? DependencyFileFinder.findLowPriorityLock(folder).map(List::of).orElse(files)
        : files;
  }

  /// Returns the folder's lock and requirements files that `asaman sync` manages.
  public static List<ProjectLayout> in(Path folder) {
    List<ProjectLayout> layouts = withTables(folder);
    return layouts.isEmpty()
        ? BuildLockFile.findLockedInputs(folder).stream().distinct().map(ProjectLayout::of).toList()
        : layouts;
  }

  /// Returns the folder's lock and requirements files that `[tool.asaman.sync]` names.
  public static List<ProjectLayout> withTables(Path folder) {
    return settingsIn(folder).stream()
        .flatMap(settings ->
            settings.syncConfigs().stream()
                .map(SyncCommandConfig::input)
                .filter(FileAccessTracker::isRegularFile)
                .map(input -> ProjectLayout.of(input, settings)))
        .toList();
  }

  /// The settings of a folder, and those of its subfolder `requirements` if that has its own.
  public static List<ProjectConfig> settingsIn(Path folder) {
    Path nested = folder.resolve("requirements");
    return ProjectRootFinder.hasSettings(nested)
        ? List.of(UnixFileOwnership.readConfigIn(folder), UnixFileOwnership.readConfigIn(nested))
        : List.of(UnixFileOwnership.readConfigIn(folder));
  }

  /// Returns the default file for `lock` and `build`, if `[tool.asaman.sync]` names exactly one.
  public static Optional<Path> onlyInput() {
    List<Path> inputs =
        UnixFileOwnership.readConfigIn(Path.of("")).syncConfigs().stream()
            .map(SyncCommandConfig::input)
            .filter(FileAccessTracker::isRegularFile)
            .toList();
    return inputs.size() == 1 ? Optional.of(inputs.getFirst()) : Optional.empty();
  }
}
