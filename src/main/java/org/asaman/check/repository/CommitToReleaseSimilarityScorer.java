package org.asaman.check.repository;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.CommitToSdistPathMapper;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCommit;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitCommitTree.Entry;
import org.asaman.host.git.GitCommitTree.Mode;

/// Estimates how closely a Git commit matches a release, by comparing file paths and Git blob IDs.
/// A high score is not proof of a match, so the best commit is compared in full afterwards.
final class CommitToReleaseSimilarityScorer {
  /// The score for a file with the same path and content in the commit and the release. A matching
  /// path alone scores 1.
  private static final int IDENTICAL_FILE_POINTS = 3;

  /// The similarity of a commit to a release.
  ///
  /// @param points higher when more files match
  /// @param extraEntryCount the number of files and directories that only the commit has; the lower
  ///   count wins a tie
  /// @param changesHash a hash of the commit's content for the files that differ from the release
  record Score(int points, int extraEntryCount, int changesHash) {
    static final Score NONE = new Score(0, 0, 0);
    static final Comparator<Score> BEST_FIRST =
        Comparator.comparingInt(Score::points).reversed().thenComparingInt(Score::extraEntryCount);

    Score plus(Score other) {
      return new Score(
          points + other.points,
          extraEntryCount + other.extraEntryCount,
          changesHash + other.changesHash);
    }
  }

  /// A directory in the release's sdist or wheel.
  private static final class ReleaseDirectory {
    final Map<String, List<String>> blobIdsByName = new HashMap<>();
    final Map<String, ReleaseDirectory> subdirectories = new HashMap<>();
    final Map<String, Score> scoresByTreeId = new HashMap<>();
  }

  private final CachedGitClone gitClone;
  private final Map<String, List<String>> blobIdsByPath = new HashMap<>();
  private final GitProjectDirectoryFinder projectFinder;
  private final FileTree releaseFiles;
  private final ReleaseDirectory releaseRoot = new ReleaseDirectory();
  private int fileCount;

  /// Indexes the release's files by path and Git blob ID.
  ///
  /// @param sampleObjectId any object ID from the repository, to tell whether it uses SHA-1 or
  ///   SHA-256
  CommitToReleaseSimilarityScorer(
      CachedGitClone gitClone,
      Release release,
      SdistOrWheelWithGitBlobIds releaseFiles,
      String sampleObjectId) {
    this.gitClone = gitClone;
    this.releaseFiles = releaseFiles.files();
    this.projectFinder = new GitProjectDirectoryFinder(release, releaseFiles);
    releaseFiles
        .blobIds(sampleObjectId)
        .forEach((path, blobId) ->
            blobIdsByPath.put(
                path,
                Stream.concat(
                        Stream.of(blobId),
                        releaseFiles.computeBlobIdWithLf(path, sampleObjectId).stream())
                    .toList()));
    blobIdsByPath.forEach((path, blobIds) -> {
      if (path.equals("PKG-INFO") || path.contains(".egg-info/") || path.contains(".dist-info/")) {
        return;
      }
      List<String> pathSegments = List.of(path.split("/", -1));
      ReleaseDirectory directory = releaseRoot;
      for (String name : pathSegments.subList(0, pathSegments.size() - 1)) {
        directory = directory.subdirectories.computeIfAbsent(name, _ -> new ReleaseDirectory());
      }
      directory.blobIdsByName.put(pathSegments.getLast(), blobIds);
      fileCount++;
    });
  }

  /// Returns the directory in the commit that best matches the root of the release archive.
  String findReleaseRoot(GitCommit commit) {
    List<String> projectDirectories =
        projectFinder.findProjectDirectories(gitClone.openTree(commit, Optional.empty()));
    for (String commonRoot : List.of("", "src")) {
      if (isPlausibleReleaseRoot(projectDirectories, commonRoot)
          && score(commit, commonRoot).points() >= 0.9 * IDENTICAL_FILE_POINTS * fileCount) {
        return commonRoot;
      }
    }
    SortedMap<String, Integer> pointsByDirectory = new TreeMap<>(Map.of("", 0));
    gitClone
        .openTree(commit, Optional.empty())
        .walk(
            "",
            entry -> {
              String path = entry.path();
              int slashIndex = -1;
              do {
                List<String> blobIds = blobIdsByPath.get(path.substring(slashIndex + 1));
                if (blobIds != null) {
                  pointsByDirectory.merge(
                      path.substring(0, Math.max(0, slashIndex)),
                      blobIds.contains(entry.id()) ? IDENTICAL_FILE_POINTS : 1,
                      Integer::sum);
                }
                slashIndex = path.indexOf('/', slashIndex + 1);
              } while (slashIndex >= 0);
            });
    projectDirectories.forEach(directory -> pointsByDirectory.putIfAbsent(directory, 0));
    pointsByDirectory
        .keySet()
        .removeIf(rootPath ->
            !isPlausibleReleaseRoot(projectDirectories, rootPath)
                && !isAboveBuildFiles(commit, projectDirectories, rootPath));
    return Collections.max(pointsByDirectory.entrySet(), Map.Entry.comparingByValue()).getKey();
  }

  /// Returns true if the commit may contain the released project, judging by its build
  /// configuration and the paths of its `.py` files.
  boolean mayContainProject(GitCommit commit) {
    GitCommitTree tree = gitClone.openTree(commit, Optional.empty());
    String directory = ArchiveMemberPaths.toDirectoryPath(findReleaseRoot(commit));
    List<String> paths = new ArrayList<>();
    tree.walk("", entry -> paths.add(entry.path()));
    // Any `setup.py` counts, because it could compute the project's name. Generic files such as a
    // README do not count.
    return !projectFinder.findProjectDirectories(tree).isEmpty()
        || paths.stream().map(ArchiveMemberPaths::fileName).anyMatch("setup.py"::equals)
        || blobIdsByPath.keySet().stream()
            .anyMatch(path -> path.endsWith(".py") && tree.findEntry(directory + path).isPresent());
  }

  /// Returns true if the release archive could have been created from the repository directory
  /// `rootPath`.
  ///
  /// @param projectDirectories the directories whose build configuration declares the project's
  ///   name
  private boolean isPlausibleReleaseRoot(List<String> projectDirectories, String rootPath) {
    // The root must be within a project directory. For a Cargo workspace, it may also be above one.
    String rootPrefix = ArchiveMemberPaths.toDirectoryPath(rootPath);
    return projectDirectories.isEmpty()
        || projectDirectories.stream()
            .map(ArchiveMemberPaths::toDirectoryPath)
            .anyMatch(directory ->
                rootPrefix.startsWith(directory)
                    || (directory.startsWith(rootPrefix)
                        && releaseFiles.hasFile(
                            directory.substring(rootPrefix.length()) + "Cargo.toml")));
  }

  /// Whether `rootPath` is above a project directory that has only the build files, as with
  /// `python/` and `python/dist/setup.py`.
  private boolean isAboveBuildFiles(
      GitCommit commit, List<String> projectDirectories, String rootPath) {
    return projectDirectories.stream()
        .filter(directory -> directory.startsWith(ArchiveMemberPaths.toDirectoryPath(rootPath)))
        .flatMap(directory -> findTreeId(commit, directory).stream())
        .anyMatch(tree ->
            CommitToSdistPathMapper.hasOnlyBuildFiles(
                gitClone.readTree(tree).values().stream()
                    .map(entry -> entry.path() + (entry.mode() == Mode.FOLDER ? "/" : ""))));
  }

  /// Returns the directory in the commit that holds the project's build configuration, such as
  /// `pyproject.toml`.
  ///
  /// @param rootPath where the release's files were found in the commit, such as `mypackage/src`
  String findProjectDirectory(GitCommit commit, String rootPath) {
    Optional<String> declaringDirectory =
        projectFinder.findProjectDirectories(gitClone.openTree(commit, Optional.empty())).stream()
            .max(
                Comparator.comparing(
                        (String directory) -> isPlausibleReleaseRoot(List.of(directory), rootPath))
                    .thenComparingInt(directory -> score(commit, directory).points()));
    if (declaringDirectory.isPresent()) {
      return declaringDirectory.get();
    }
    // No directory declares the project's name, so search upwards for any build configuration.
    for (String directory = rootPath; ; directory = ArchiveMemberPaths.parent(directory)) {
      if (findTreeId(commit, directory)
          .map(gitClone::readTree)
          .filter(entries ->
              StaticallyAnalyzedProject.PROJECT_FILE_NAMES.stream().anyMatch(entries::containsKey))
          .isPresent()) {
        return directory;
      }
      if (directory.isEmpty()) {
        return rootPath;
      }
    }
  }

  Score score(GitCommit commit, String rootPath) {
    return findTreeId(commit, rootPath)
        .map(treeId -> score(releaseRoot, treeId))
        .orElse(Score.NONE);
  }

  private Score score(ReleaseDirectory directory, String treeId) {
    // Cache the score of each Git tree, because most directories are unchanged between commits.
    Score score = directory.scoresByTreeId.get(treeId);
    if (score == null) {
      score = Score.NONE;
      for (Entry entry : gitClone.readTree(treeId).values()) {
        ReleaseDirectory subdirectory = directory.subdirectories.get(entry.path());
        List<String> blobIds = directory.blobIdsByName.get(entry.path());
        score =
            score.plus(
                subdirectory != null && entry.mode() == Mode.FOLDER
                    ? score(subdirectory, entry.id())
                    : blobIds == null
                        ? new Score(0, 1, 0)
                        : blobIds.contains(entry.id())
                            ? new Score(IDENTICAL_FILE_POINTS, 0, 0)
                            : new Score(1, 0, entry.id().hashCode()));
      }
      directory.scoresByTreeId.put(treeId, score);
    }
    return score;
  }

  private Optional<String> findTreeId(GitCommit commit, String path) {
    Optional<String> treeId = Optional.of(commit.treeId());
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      treeId =
          treeId
              .map(id -> gitClone.readTree(id).get(name))
              .filter(entry -> entry.mode() == Mode.FOLDER)
              .map(Entry::id);
    }
    return treeId;
  }
}
