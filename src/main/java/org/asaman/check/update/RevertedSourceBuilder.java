package org.asaman.check.update;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.comparison.WheelDigests;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.sdist.SourceTree;

/// Builds an update without some of the differences between its sdist and its commit.
record RevertedSourceBuilder(
    UpdateBuild build, CommitComparison comparison, UpdateCheck.Resources resources) {
  private static final int MAX_FILE_BYTES = 256 << 20;

  /// Builds the sdist with the files at `paths` reverted to their committed content. Returns empty
  /// if no build can run.
  ///
  /// @param substitutes the content for those of `paths` that the commit lacks. A path that is
  ///   neither in the commit nor in this map is deleted
  Optional<ComparisonBuild.Result> buildWithout(
      Set<String> paths, Map<String, SourceTree.Entry> substitutes) throws InterruptedException {
    Map<String, GitCommitTree.Entry> blobs =
        new HashMap<>(comparison.differences().orElseThrow().unexplainedFiles().commitEntries());
    blobs.keySet().retainAll(paths);
    Optional<Map<String, SourceTree.Entry>> committedFiles =
        comparison
            .readCommit((commit, _) -> copyToCache(commit, blobs))
            .filter(files -> files.size() == blobs.size());
    if (committedFiles.isEmpty()) {
      return Optional.empty();
    }
    SortedMap<String, SourceTree.Entry> replacements = new TreeMap<>(substitutes);
    replacements.keySet().retainAll(paths);
    replacements.putAll(committedFiles.get());
    return build.compare(source -> replace(source, paths, replacements));
  }

  /// Whether a build of the commit fails, or produces at most `binaryCount` binaries. Returns false
  /// if the commit cannot be read again. Also returns false if the user patches the package,
  /// because the commit might fail only for lack of the patches.
  boolean commitBuildsAtMost(int binaryCount) throws InterruptedException {
    if (!build.patchedFiles().isEmpty()) {
      return false;
    }
    SourceBuilder builder = resources.builders().get().getFirst();
    Optional<SourceBuilder.PreparedBuild> commitBuild =
        comparison.readCommit(
            (commit, directory) -> builder.prepareCommit(comparison.release(), commit, directory));
    if (commitBuild.isEmpty()) {
      return false;
    }
    try {
      SourceBuilder.Wheel wheel = commitBuild.get().run();
      Path file = resources.store().verifiedPath(wheel.digest());
      return WheelDigests.read(file, WheelName.parse(wheel.fileName())).machineCode().size()
          <= binaryCount;
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return true;
    }
  }

  private Map<String, SourceTree.Entry> copyToCache(
      GitCommitTree commit, Map<String, GitCommitTree.Entry> blobs) {
    // Looking up a file opens the submodule that contains it.
    blobs.values().forEach(blob -> commit.findEntry(blob.path()));
    commit.prefetch(blobs.values());
    Map<String, SourceTree.Entry> files = new HashMap<>();
    blobs.forEach((path, blob) ->
        commit
            .readBlob(blob, MAX_FILE_BYTES)
            .ifPresent(content ->
                files.put(
                    path,
                    new SourceTree.Entry.File(
                        resources.store().put(content),
                        blob.mode() == GitCommitTree.Mode.EXECUTABLE))));
    return files;
  }

  /// Removes `paths`, and then adds `replacements`. Directories that become empty are removed too,
  /// because a build script can test whether a directory exists.
  static SourceTree replace(
      SourceTree source, Set<String> paths, SortedMap<String, SourceTree.Entry> replacements) {
    SortedMap<String, SourceTree.Entry> entries = new TreeMap<>(source.entries());
    for (String path : paths) {
      entries.remove(ArchiveMemberPaths.normalize(path));
      parentsOf(path).forEach(parent -> entries.remove(parent, new SourceTree.Entry.Folder()));
    }
    // Skip a path below a symlinked directory. That file is replaced under its real path instead.
    List<String> directPaths =
        replacements.keySet().stream()
            .filter(path -> parentsOf(path).noneMatch(parent -> entries.containsKey(parent)))
            .toList();
    return new SourceTree(entries).revert(directPaths, new SourceTree(replacements));
  }

  private static Stream<String> parentsOf(String path) {
    return ArchiveMemberPaths.ancestorDirectories(path).stream().map(ArchiveMemberPaths::normalize);
  }

  /// Returns every path at which the project's wheel and the reverted build's wheel differ.
  /// Includes files that change from build to build, because an uploader could randomize a file to
  /// hide a change.
  static Set<String> changedPaths(ComparisonBuild.Built result) {
    return Stream.of(result.copies(), result.outputs(), result.unstableFiles())
        .flatMap(Set::stream)
        .collect(Collectors.toSet());
  }
}
