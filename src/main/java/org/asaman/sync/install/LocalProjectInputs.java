package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.check.input.venv.InstalledUserProject;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.host.cache.RunInputs;
import org.asaman.sync.read.ProjectGit;

/// Tracks the files, environment variables and git state that the build of a local project depends
/// on. If any of them changes, the next sync runs in full instead of replaying its cached output.
///
/// Normally uv decides whether the project needs a rebuild. [#needsReinstall] detects the changes
/// that uv would miss.
final class LocalProjectInputs {
  /// The maximum number of generated files to track for one project. Every later sync checks that
  /// each tracked file still exists.
  private static final int MAX_GENERATED_FILES = 200;

  private final LocalProjectFolder folder;
  private final Map<String, String> variables;
  private final InstallManifest manifest;
  private final RunInputs memory;
  private final UvCacheKeys keys;
  private final Instant start = Instant.now();

  /// Captures the state of the inputs. Call this before the project is installed.
  LocalProjectInputs(
      LocalProjectFolder folder,
      Map<String, String> variables,
      InstallManifest manifest,
      RunInputs memory) {
    this.folder = folder;
    this.variables = variables;
    this.manifest = manifest;
    this.memory = memory;
    // Do not track the files yet, because a build may add more. `finish` tracks them.
    this.keys = FileAccessTracker.runUntracked(() -> new UvCacheKeys(folder.path()));
    keys.trackGitAndVariables(variables);
    if (!folder.editable()) {
      memory.watch(folder.path());
    }
  }

  LocalProjectFolder folder() {
    return folder;
  }

  /// Returns true if uv installed the release. Only then is there a `uv_cache.json`, from which uv
  /// can detect that the project has changed.
  static boolean isInstalledByUv(VirtualEnvironment environment, Release release) {
    return Files.exists(environment.distInfoDirectory(release).resolve("uv_cache.json"));
  }

  /// Whether the installed project is outdated for a reason that uv would miss: a generated file is
  /// gone, the source of a non-editable install has changed, or another tool installed the project
  /// and its inputs may have changed since.
  boolean needsReinstall(VirtualEnvironment environment, Release release) {
    Instant installed = installTime(environment.distInfoDirectory(release));
    return !manifest.generatedFiles(folder.path()).stream().allMatch(Files::exists)
        || (!folder.editable()
            && InstalledUserProject.listFilesAndDirectories(folder.path())
                .map(UvCacheKeys::changeTime)
                .anyMatch(installed::isBefore))
        || (!isInstalledByUv(environment, release)
            && (keys.usesGitOrVariables()
                || keys.times().values().stream().anyMatch(installed::isBefore)));
  }

  /// Predicts without running uv whether it would rebuild the project: a file or the git commit in
  /// `cache-keys` has changed since the installation. It misses changed tags and variables.
  boolean hasChangedCacheKeys(VirtualEnvironment environment, Release release) {
    Path distInfo = environment.distInfoDirectory(release);
    return keys.times().values().stream().anyMatch(installTime(distInfo)::isBefore)
        || keys.findCommit()
            .filter(commit ->
                !ProjectDependencyFiles.readPrefix(distInfo.resolve("uv_cache.json"), 1 << 20)
                    .contains(commit))
            .isPresent();
  }

  /// Returns when a local project was installed, from the timestamp of its `direct_url.json`. The
  /// timestamp of `RECORD` is unsuitable, because uv 0.14 edits that file after the installation.
  static Instant installTime(Path distInfo) {
    return UvCacheKeys.changeTime(distInfo.resolve("direct_url.json"));
  }

  /// Tracks the project's files, so that the next sync detects changes to them. Call this after the
  /// project is installed.
  ///
  /// @param wasBuilt whether this sync has installed the project
  void finish(boolean wasBuilt) {
    UvCacheKeys current = new UvCacheKeys(folder.path());
    if (!current.isComplete() || !current.times().equals(keys.times())) {
      memory.markUncacheable();
    }
    List<Path> generated = folder.editable() ? findGeneratedFiles(wasBuilt) : List.of();
    generated.forEach(FileAccessTracker::trackType);
    manifest.setGeneratedFiles(folder.path(), generated);
  }

  /// Lists the files that a build has written into the project, such as `_version.py` or an
  /// extension module. An editable install imports them from there.
  ///
  /// The result also includes all importable files that git ignores, because a build by another
  /// tool may have written them.
  private List<Path> findGeneratedFiles(boolean wasBuilt) {
    List<Path> files =
        InstalledUserProject.listFilesAndDirectories(folder.path())
            .filter(file -> InputFile.peek(file).isRegularFile())
            .filter(file -> !String.valueOf(file.getParent()).endsWith(".egg-info"))
            .toList();
    List<Path> importable = files.stream().filter(LocalProjectInputs::isImportable).toList();
    ProjectGit git = new ProjectGit(folder.path(), Map.copyOf(variables));
    // Do not track the files that this git query reads. Otherwise, even a sync with nothing to do
    // would have to check for the git executable.
    Set<Path> ignored = FileAccessTracker.runUntracked(() -> git.ignored(importable)).keySet();
    Set<Path> known = Set.copyOf(manifest.generatedFiles(folder.path()));
    return files.stream()
        .filter(file ->
            known.contains(file)
                || ignored.contains(file)
                || (wasBuilt && UvCacheKeys.changeTime(file).isAfter(start)))
        .sorted(Comparator.comparing(file -> !isImportable(file)))
        .limit(MAX_GENERATED_FILES)
        .toList();
  }

  /// Returns true if the file is a Python module, or is in a directory that has an `__init__.py`.
  private static boolean isImportable(Path file) {
    return ArchiveMemberPaths.toModulePath(String.valueOf(file.getFileName())).isPresent()
        || Files.exists(file.resolveSibling("__init__.py"));
  }
}
