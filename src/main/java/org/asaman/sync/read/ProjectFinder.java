package org.asaman.sync.read;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.files.UnixFileOwnership;

/// Finds the lock or requirements files of the project in a folder.
public final class ProjectFinder {
  private ProjectFinder() {}

  /// Returns the lock or requirements file to sync, from this folder or its enclosing project.
  public static ProjectLayout find(Path start) {
    return find(start, _ -> Optional.empty());
  }

  /// Like [#find(Path)], but if there are several requirements files, prefers the one with hashes.
  public static ProjectLayout findWithHashes(Path start, Map<String, String> environment) {
    return find(start, files -> new HashedFileSelector(files, environment).select());
  }

  /// Searches `start` and its parent folders for the file to sync.
  ///
  /// @param tieBreaker may choose among several candidate files, if none of them was synced before
  private static ProjectLayout find(Path start, Function<List<Path>, Optional<Path>> tieBreaker) {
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
          && !SettingsFiles.in(nearest).syncConfigs().isEmpty()
          && BuildLockPaths.findLockedInputs(folder).isEmpty()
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
        UnixFileOwnership.requireTrusted(known.getFirst().input(), start);
        return known.getFirst();
      }
      List<Path> usual = usualFiles(folder);
      Optional<Path> file =
          Optional.of(usual)
              .filter(files -> files.size() > 1 && known.isEmpty())
              .flatMap(tieBreaker)
              .or(() -> choose(usual, known));
      if (file.isPresent()) {
        UnixFileOwnership.requireTrusted(file.get(), start);
        return ProjectLayout.of(file.get());
      }
    }

    throw AsamanException.usage(
        "no lock or requirements file was found in this directory",
        Hint.of("change to your project's directory, or pass the file as an argument"),
        Hint.of("if the project has no lock file, create one, for example with `uv lock`"));
  }

  /// Returns the lock or requirements file to use when the command line gives none. Prefers files
  /// that have a `[tool.asaman.sync]` table to files with a standard name. Throws if several
  /// candidates remain.
  private static Optional<Path> choose(List<Path> usual, List<ProjectLayout> known) {
    List<Path> tables =
        known.stream().filter(ProjectLayout::hasTable).map(ProjectLayout::input).toList();
    List<Path> files =
        tables.isEmpty() || (usual.size() == 1 && tables.containsAll(usual)) ? usual : tables;
    throwUsageIf(
        files.size() > 1,
        "found several lock or requirements files in this project",
        Hint.of("pass one of them as an argument: " + listAll(files)));
    return files.stream().findFirst();
  }

  /// Returns a note that says which file was used, if the project has other requirements files
  /// besides `chosen`. Returns empty if `chosen` is the only file that the user has synced or
  /// locked, because the choice is then no guess.
  public static Optional<Message> describeChoice(Path chosen) {
    Path folder = ProjectDependencyFiles.projectFolderOf(chosen);
    List<Path> known = in(folder).stream().map(ProjectLayout::input).toList();
    List<Path> usual = DependencyFileFinder.find(folder);
    List<Path> others =
        (known.size() > 1 && known.contains(chosen)
                ? known
                : known.isEmpty() && usual.size() > 1
                    ? usual
                    : DependencyFileFinder.findAlternatives(folder))
            .stream().filter(file -> !file.equals(chosen)).toList();
    return known.equals(List.of(chosen)) || others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "using " + chosen + ", and not " + abbreviate(others),
                Hint.of("to use another file, pass it as an argument")));
  }

  static String listAll(List<Path> files) {
    return files.stream().map(Path::toString).collect(Collectors.joining(", "));
  }

  private static String abbreviate(List<Path> files) {
    return ProblemFormatter.abbreviateList(files.stream().map(Path::toString).toList(), 8);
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
        ? BuildLockPaths.findLockedInputs(folder).stream()
            .distinct()
            .map(ProjectLayout::of)
            .toList()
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
        ? List.of(SettingsFiles.in(folder), SettingsFiles.in(nested))
        : List.of(SettingsFiles.in(folder));
  }

  /// Returns the file in the current folder that `lock`, `build` and `bundle` use by default.
  ///
  /// @throws AsamanException if several files are equally likely
  public static Optional<Path> defaultInput() {
    Path folder = Path.of("");
    List<ProjectLayout> synced = withTables(folder);
    if (synced.size() == 1) {
      return requireTrusted(Optional.of(synced.getFirst().input()), folder);
    }
    List<Path> usual = DependencyFileFinder.findPreferred(folder);
    return usual.size() <= 1
        ? requireTrusted(usual.stream().findFirst(), folder)
        : onlyInput(folder);
  }

  /// Returns the lock in the current folder to fall back on when [#defaultInput] finds no file.
  public static Optional<Path> lowPriorityLock() {
    Path folder = Path.of("");
    return requireTrusted(DependencyFileFinder.findLowPriorityLock(folder), folder);
  }

  /// Returns the one file that was synced or locked in a folder, or else its one dependency file.
  ///
  /// @throws AsamanException if several files are equally likely
  public static Optional<Path> onlyInput(Path folder) {
    List<ProjectLayout> known = in(folder);
    return requireTrusted(
        known.size() == 1
            ? Optional.of(known.getFirst().input())
            : choose(DependencyFileFinder.find(folder), known),
        folder);
  }

  /// Returns `found`, but throws if another user may have planted that file in `folder`.
  private static Optional<Path> requireTrusted(Optional<Path> found, Path folder) {
    found.ifPresent(file -> UnixFileOwnership.requireTrusted(file, folder));
    return found;
  }
}
