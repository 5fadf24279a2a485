package org.asaman.sync.install;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.host.cache.RunInputs;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.proof.input.venv.InstalledUserProject;
import org.asaman.proof.input.venv.VirtualEnvironment;
import org.asaman.sync.read.ProjectGit;

/// What the installation of one of the user's own projects depends on. A change to any of it makes
/// the next sync a full run.
///
/// uv decides whether a project needs a rebuild. [#needsReinstall] covers only what uv cannot see.
final class LocalProjectInputs {
  /// The most generated files of one project that each later sync looks for.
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

  /// Whether uv installed the release, and so has recorded the state of its cache keys.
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

  /// Returns when a project was installed. `RECORD` cannot tell, because uv 0.14 edits it later.
  static Instant installTime(Path distInfo) {
    return UvCacheKeys.changeTime(distInfo.resolve("direct_url.json"));
  }

  /// Records the inputs for the next sync. Call this after the project is installed.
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
  /// Another tool may have run the build, so the importable files that git ignores count too.
  private List<Path> findGeneratedFiles(boolean wasBuilt) {
    List<Path> files =
        InstalledUserProject.listFilesAndDirectories(folder.path())
            .filter(Files::isRegularFile)
            .filter(file -> !String.valueOf(file.getParent()).endsWith(".egg-info"))
            .toList();
    List<Path> importable = files.stream().filter(LocalProjectInputs::isImportable).toList();
    ProjectGit git = new ProjectGit(folder.path(), Map.copyOf(variables));
    // Do not track these reads, so that a sync with nothing to do need not look for git.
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

  /// Whether the file is a module, or lies in a package.
  private static boolean isImportable(Path file) {
    return ArchiveMemberPaths.toModulePath(String.valueOf(file.getFileName())).isPresent()
        || Files.exists(file.resolveSibling("__init__.py"));
  }
}
