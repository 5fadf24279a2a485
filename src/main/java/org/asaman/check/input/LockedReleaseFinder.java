package org.asaman.check.input;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.LocalGitRevision;

/// Finds the hashes that a project pins for a release, in its lock files or in their git history.
///
/// `asaman diff` must compare exactly the locked files. An attacker can upload more files to the
/// old or the new release to hide malicious code. A diff could then show a harmless file in place
/// of the new one, or an old file that already has the new code.
///
/// @param dependencyFiles the project's lock or requirements files
public record LockedReleaseFinder(
    List<Path> dependencyFiles, Map<String, String> environment, DiskCacheStore store) {
  /// Selects everything that a lock file can install.
  public static final GroupAndExtraSelection ALL_GROUPS_AND_EXTRAS =
      new GroupAndExtraSelection(
          /* forInstall= */ true, Set.of(), Set.of(), /* allGroups= */ true, /* allExtras= */ true);

  /// The maximum number of commits to search, among those that add or remove the version number.
  private static final int MAX_COMMITS = 20;

  /// The files of a release that a lock allows.
  ///
  /// @param files the files that the lock lists by name; empty for a requirements file
  /// @param location the lock, such as `uv.lock` or `uv.lock at commit 3f1c9a7`
  public record LockedRelease(List<Hash> hashes, List<LockedFile> files, String location) {}

  /// Looks up the release in the dependency files, and then in their git history. Returns empty if
  /// no hash is found for it.
  public Optional<LockedRelease> find(Release release) {
    return dependencyFiles.stream()
        .flatMap(file -> findIn(file, release, file.toString()).stream())
        .findFirst()
        .or(() ->
            dependencyFiles.stream()
                .flatMap(file ->
                    ExceptionTranslator.tryFind(() -> findInHistory(file, release)).stream())
                .findFirst());
  }

  private Optional<LockedRelease> findInHistory(Path file, Release release) {
    Path directory = PathCanonicalizer.of(file.toAbsolutePath().resolveSibling(""));
    Path realFile = directory.resolve(String.valueOf(file.getFileName()));
    LocalGitRevision head = LocalGitRevision.resolve(directory, "HEAD", environment);
    String versionPattern =
        "[-=] *" + release.version().toString().replaceAll("[.+]", "[$0]") + "([^.0-9]|[.][a-z]|$)";
    // Try the merge base with the default branch first, as `asaman review` does. Later commits on
    // this branch are unreviewed, so their hashes are less trustworthy.
    return LocalGitRevision.findDefaultBranch(directory, environment)
        .map(branch -> LocalGitRevision.findMergeBase(directory, branch, environment))
        .flatMap(base -> findInCommit(base, realFile, release))
        .or(() -> findInCommit(head, realFile, release))
        .or(() ->
            head
                .findLastChanges(
                    head.git().folder().relativize(realFile), versionPattern, MAX_COMMITS)
                .stream()
                .flatMap(change ->
                    ExceptionTranslator.tryFind(() ->
                        findInCommit(
                            LocalGitRevision.resolve(directory, change.commit() + "^", environment),
                            realFile,
                            release))
                        .stream())
                .findFirst());
  }

  private Optional<LockedRelease> findInCommit(
      LocalGitRevision revision, Path file, Release release) {
    ProjectSnapshot snapshot = ProjectSnapshot.extract(revision, file, store);
    if (!snapshot.exists()) {
      return Optional.empty();
    }
    snapshot.extractIncludedFiles(
        new DependencyFileReader(environment, Map::of, ALL_GROUPS_AND_EXTRAS));
    String location = file.getFileName() + " at commit " + revision.commit().substring(0, 7);
    return findIn(snapshot.file(), release, location);
  }

  private Optional<LockedRelease> findIn(Path file, Release release, String location) {
    DependencyFileReader.ParsedFile contents =
        new DependencyFileReader(environment, Map::of, ALL_GROUPS_AND_EXTRAS).parse(file);
    List<RequirementLine> lines =
        Stream.concat(
                contents.allEntries().stream(),
                contents.requirements().stream()
                    .flatMap(requirements -> requirements.constraints().stream()))
            .filter(line ->
                DependencyToVerify.of(line)
                    .filter(dependency -> dependency.release().isBuildOf(release))
                    .isPresent())
            .toList();
    return Optional.of(
            new LockedRelease(
                lines.stream().flatMap(line -> line.hashes().stream()).toList(),
                lines.stream().flatMap(line -> line.files().stream()).toList(),
                location))
        .filter(locked -> !locked.hashes().isEmpty());
  }
}
