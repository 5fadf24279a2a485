package org.asaman.check.input;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.git.LocalGitRevision;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.RequestedPythonVersion;

/// A project as it was at an earlier revision, whatever its lock format. Every command that
/// compares a project with its past reads that past through this type. The files lie in a temporary
/// folder, which is deleted when the cache is closed.
///
/// @param file the earlier lock or requirements file; may not exist if the file was added later
/// @param root the temporary directory that holds the files extracted from Git
/// @param revision the Git revision that the file comes from, or empty if the user supplied the
///   file directly
public record ProjectSnapshot(Path file, Path root, Optional<LocalGitRevision> revision) {
  /// The settings files of asaman and of all package managers.
  static final List<String> SETTINGS_FILE_NAMES =
      Stream.concat(
              Stream.of("asaman.toml", AcceptedFindingsFile.FILE_NAME, "pyproject.toml"),
              PackageManager.lockAdapters().flatMap(adapter -> adapter.settingsFiles().stream()))
          .toList();

  private static final long MAX_SETTINGS_BYTES = 4L << 20;

  /// Extracts `input` from `revision`, together with the settings files in its parent directories.
  ///
  /// @param input the current file, under the real path of its directory
  public static ProjectSnapshot extract(
      LocalGitRevision revision, Path input, DiskCacheStore store) {
    Path root = createRoot(store);

    Path file =
        root.resolve(revision.findPathBeforeRename(revision.git().folder().relativize(input)));
    List<Path> files = new ArrayList<>(List.of(file));
    for (Path directory = file.getParent();
        directory != null && directory.startsWith(root);
        directory = directory.getParent()) {
      SETTINGS_FILE_NAMES.stream().map(directory::resolve).forEach(files::add);
      RequestedPythonVersion.VERSION_FILE_NAMES.stream()
          .map(directory::resolve)
          .forEach(files::add);
    }
    InlineScriptMetadata.readForLock(input)
        .flatMap(_ -> InlineScriptMetadata.scriptPath(file))
        .ifPresent(files::add);
    revision.extractFiles(files, root);
    return new ProjectSnapshot(file, root, Optional.of(revision));
  }

  /// Creates an empty temporary folder for the files of a snapshot.
  static Path createRoot(DiskCacheStore store) {
    Path folder = PathCanonicalizer.of(store.createTempFolder("revision"));
    try {
      // An empty pyproject.toml stops the upward search for uv's settings. Otherwise the search
      // could reach the current project, if the cache directory is inside it.
      Files.createFile(folder.resolve("pyproject.toml"));
      return Files.createDirectory(folder.resolve("repository"));
    } catch (IOException e) {
      throw store.ioError(e);
    }
  }

  /// Returns the snapshot of another dependency file in [#root], which the caller must extract.
  public ProjectSnapshot withFile(Path otherFile) {
    return new ProjectSnapshot(otherFile, root, revision);
  }

  /// Returns the snapshot of the same path in another commit, which the caller must extract.
  public ProjectSnapshot at(LocalGitRevision commit, DiskCacheStore store) {
    Path otherRoot = createRoot(store);
    return new ProjectSnapshot(
        otherRoot.resolve(root.relativize(file)), otherRoot, Optional.of(commit));
  }

  public boolean exists() {
    return Files.isRegularFile(file);
  }

  /// Returns the requirements that apply to one Python, with the file's options and settings.
  InterpreterFilteredRequirements select(
      Map<String, String> environment,
      Map<String, String> markers,
      GroupAndExtraSelection selection) {
    extractIncludedFiles(new DependencyFileReader(environment, () -> markers, selection));
    return new DependencyFileCache(environment, selection).selectAllowingUnhashed(file, markers);
  }

  /// Returns the requirements to build, for all Pythons and platforms.
  ///
  /// @param projectRoot the folder against which relative paths are resolved
  public List<RequirementLine> listEntriesForBuild(Path projectRoot) {
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS);
    extractIncludedFiles(reader);
    return reader.parse(file, projectRoot).entriesForBuild();
  }

  /// Returns the HTTP indexes that the file and its package manager used. Returns none for a file
  /// that the user supplied, because its URLs are untrusted.
  public List<IndexUrl> listIndexes(Map<String, String> environment, Map<String, String> markers) {
    DependencyFileReader reader =
        new DependencyFileReader(environment, () -> markers, GroupAndExtraSelection.BUILD_DEFAULTS);
    extractIncludedFiles(reader);
    return listIndexes(reader.read(file, new ArrayList<>()).options(), environment, markers);
  }

  List<IndexUrl> listIndexes(
      RequirementsFileOptions options,
      Map<String, String> environment,
      Map<String, String> markers) {
    return ReleaseIndexFinder.listConfiguredIndexes(file, options, environment, markers)
        .filter(index -> revision.isPresent() && Urls.isValidHttpUrl(index.url()))
        .toList();
  }

  /// Returns the files that this one includes with `-r` or `-c`, by their paths in the working
  /// tree. Returns none if it cannot be read.
  List<Path> listIncludedFiles() {
    if (DependencyFileReader.isLock(file)) {
      return List.of();
    }
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS);
    return ExceptionTranslator.tryGet(
            () -> {
              extractIncludedFiles(reader);
              return reader.read(file, new ArrayList<>()).files().stream()
                  .filter(included -> !included.equals(file))
                  .map(included -> Path.of(toWorkingTreePaths(included.normalize().toString())))
                  .toList();
            })
        .orElse(List.of());
  }

  /// Replaces the path of the temporary Git checkout in `text` with the path of the user's working
  /// tree.
  String toWorkingTreePaths(String text) {
    return revision
        .map(gitRevision -> gitRevision.git().folder())
        .map(repositoryRoot ->
            text.replace(root.toUri().toString(), repositoryRoot.toUri().toString())
                .replace(root.toString(), repositoryRoot.toString()))
        .orElse(text);
  }

  /// Returns true if all `files` are inside the temporary Git checkout.
  boolean containsAll(List<Path> files) {
    return files.stream().allMatch(path -> path.normalize().startsWith(root));
  }

  /// Extracts from Git every file that this requirements file includes with `-r` or `-c`,
  /// recursively.
  void extractIncludedFiles(DependencyFileReader reader) {
    if (revision.isPresent() && !DependencyFileReader.isLock(file)) {
      Set<Path> seenFiles = new HashSet<>(Set.of(file));
      List<Path> pendingFiles;
      do {
        pendingFiles =
            reader.read(file, new ArrayList<>()).files().stream().filter(seenFiles::add).toList();
        revision.get().extractFiles(pendingFiles, root);
      } while (!pendingFiles.isEmpty());
    }
  }

  /// Reads the project's asaman settings as they were in the earlier Git revision.
  ProjectConfig readSettings() {
    return readSettingsBeside(ProjectDependencyFiles.settingsLookupPath(file));
  }

  /// Reads the settings from the `asaman.toml` or `pyproject.toml` next to `extractedFile`.
  ///
  /// @param extractedFile a file extracted from an earlier Git revision
  public ProjectConfig readSettingsBeside(Path extractedFile) {
    // The settings may refer to patch files, so first extract those from the same revision.
    for (String name : List.of("asaman.toml", "pyproject.toml")) {
      Path path = extractedFile.resolveSibling(name);
      if (Files.isRegularFile(path)) {
        TomlTableReader document = TomlTableReader.read(path, MAX_SETTINGS_BYTES);
        TomlTableReader packages =
            (name.equals("asaman.toml")
                    ? document
                    : document.tableOrEmpty("tool").tableOrEmpty("asaman"))
                .tableOrEmpty("packages");
        List<Path> patches = new ArrayList<>();
        for (String key : packages.keys()) {
          TomlTableReader table = packages.table(key);
          table
              .mapStringsAndTables("patches", patch -> patch, patch -> patch.string("path"))
              .forEach(
                  patch -> patches.add(table.parseValue("patches", patch, path::resolveSibling)));
        }
        revision.orElseThrow().extractFiles(patches, root);
      }
    }
    return SettingsFiles.withWaivers(extractedFile);
  }
}
