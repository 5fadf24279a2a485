package org.asaman.check.compare.filetree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitCommitTree.Entry;
import org.asaman.host.git.GitCommitTree.Mode;

/// The files in a project's directory at one Git commit. Symlinks are followed within the
/// repository.
public final class CommitFileTree implements FileTree {
  private static final int MAX_SYMLINK_HOPS = 16;
  private static final int MAX_FILES = 500_000;
  private static final int MAX_SYMLINK_TARGET_BYTES = 4096;

  private final GitCommitTree gitTree;
  private final String projectDirectory;
  private final SdistOrWheelWithGitBlobIds publishedArchive;
  private final NavigableMap<String, Entry> entriesByPath = new TreeMap<>();
  private final Map<String, String> unloadedSubmodules = new TreeMap<>();
  private final Set<String> pathsAddedFromWorkspace = new HashSet<>();
  private final Set<String> submoduleDirectories = new HashSet<>();
  private int visitedEntryCount;

  /// The repository directory that this tree's paths are relative to.
  private String rootDirectory;

  private CommitFileTree(
      GitCommitTree gitTree, SdistOrWheelWithGitBlobIds publishedArchive, String projectDirectory) {
    this.gitTree = gitTree;
    this.projectDirectory = ArchiveMemberPaths.toDirectoryPath(projectDirectory);
    this.rootDirectory = this.projectDirectory;
    this.publishedArchive = publishedArchive;
  }

  /// Creates a tree that contains only the named files from `projectDirectory`.
  ///
  /// @param publishedArchive the sdist or wheel that the commit will be compared with
  public static CommitFileTree ofSelectedFiles(
      GitCommitTree gitTree,
      String projectDirectory,
      List<String> fileNames,
      SdistOrWheelWithGitBlobIds publishedArchive) {
    CommitFileTree partialTree = new CommitFileTree(gitTree, publishedArchive, projectDirectory);
    fileNames.forEach(name ->
        partialTree
            .resolveSymlinks(partialTree.projectDirectory + name)
            .filter(Entry::isBlob)
            .ifPresent(file -> partialTree.entriesByPath.put(name, file)));
    return partialTree;
  }

  /// Creates a tree of all files in the project directory.
  ///
  /// @param projectDirectory the project's path in the repository, or an empty string for the
  ///   repository root
  /// @param publishedArchive the sdist or wheel that the commit will be compared with
  public CommitFileTree(
      GitCommitTree gitTree, String projectDirectory, SdistOrWheelWithGitBlobIds publishedArchive) {
    this(gitTree, publishedArchive, projectDirectory);
    addDirectory(this.projectDirectory, "", true);
    // Fetch only the submodules whose files appear in the published archive.
    loadSubmodules(path -> publishedArchive.files().hasDirectory(path + "/"));
    // Build backends may copy the nearest license, README or `.gitignore` from a parent directory
    // into the sdist.
    for (String ancestorDirectory : ArchiveMemberPaths.ancestorDirectories(this.projectDirectory)) {
      for (Entry entry : gitTree.list(ArchiveMemberPaths.normalize(ancestorDirectory))) {
        String name = ArchiveMemberPaths.fileName(entry.path());
        if (ArchiveMemberPaths.isDocumentName(name) || name.equals(".gitignore")) {
          resolveSymlinks(entry.path())
              .filter(Entry::isBlob)
              .ifPresent(file -> entriesByPath.putIfAbsent(name, file));
        }
      }
    }
  }

  /// Adds a file or directory from the repository to this tree at `destinationPath`.
  ///
  /// @param sourcePath a path relative to the project directory, which may start with `../`
  public void includeAtPath(String sourcePath, String destinationPath) {
    resolveSymlinks(projectDirectory + sourcePath)
        .filter(_ -> !sourcePath.startsWith("/"))
        .ifPresent(entry -> {
          if (entry.isBlob()) {
            entriesByPath.put(ArchiveMemberPaths.normalize(destinationPath), entry);
          } else {
            addDirectory(
                ArchiveMemberPaths.toDirectoryPath(entry.path()),
                ArchiveMemberPaths.toDirectoryPath(destinationPath),
                true);
          }
        });
  }

  /// Moves this tree's root up to a parent directory, such as the root of a Cargo workspace. For
  /// example, the path `Cargo.toml` becomes `bindings/Cargo.toml`.
  ///
  /// @param keepsOldPath selects the files to list under both the old and the new path
  public void moveRootTo(String newRoot, Predicate<String> keepsOldPath) {
    // Reproduce the sdist layout that maturin uses for a project inside a Cargo workspace.
    Map<String, Entry> projectEntries = new TreeMap<>(entriesByPath);
    entriesByPath.clear();
    unloadedSubmodules.clear();
    submoduleDirectories.clear();
    rootDirectory = newRoot;
    addDirectory(newRoot, "", true);
    loadSubmodules(path -> publishedArchive.files().hasDirectory(path + "/"));

    pathsAddedFromWorkspace.addAll(entriesByPath.keySet());
    projectEntries.forEach((path, entry) -> {
      if (keepsOldPath.test(path)
          && !(ArchiveMemberPaths.isDocumentName(path) && isPublishedUnchanged(path))) {
        entriesByPath.put(path, entry);
        pathsAddedFromWorkspace.remove(path);
      }
    });
  }

  /// Returns true if `path` was added when this tree was widened from the project directory to the
  /// enclosing Cargo workspace.
  public boolean isAddedFromWorkspace(String path) {
    return pathsAddedFromWorkspace.contains(path);
  }

  /// Converts a path written in the project's build configuration, such as `../README.md`, to that
  /// file's path in the sdist.
  public String toSdistPath(String path) {
    return ArchiveMemberPaths.normalize(path).startsWith("../")
        ? toRootRelativePath(path)
        : ArchiveMemberPaths.normalize(path);
  }

  /// Prefixes a path with the project's directory in this tree. For a project in `bindings/`,
  /// `Cargo.toml` becomes `bindings/Cargo.toml`.
  public String toRootRelativePath(String projectRelativePath) {
    return ArchiveMemberPaths.join(
        projectDirectory.substring(rootDirectory.length()), projectRelativePath);
  }

  /// Converts a path in this tree into a path relative to the repository root.
  public String toRepositoryPath(String path) {
    return hasFile(path) ? entry(path).path() : rootDirectory + path;
  }

  /// Returns the Git entry of the file at `path`, which must exist.
  public Entry entry(String path) {
    return Objects.requireNonNull(entriesByPath.get(path), path);
  }

  /// Returns the directories of the Git submodules that have no files in this tree, because they
  /// were never fetched or the fetch failed.
  public Set<String> unreadSubmodules() {
    return submoduleDirectories.stream()
        .filter(directory -> !hasDirectory(directory))
        .collect(Collectors.toSet());
  }

  /// Returns the Git blob ID of the file at `path`, which must exist.
  public String blobId(String path) {
    return entry(path).id();
  }

  /// Returns true if the file at `path` is identical in this commit and in the published sdist or
  /// wheel.
  public boolean isPublishedUnchanged(String path) {
    return hasFile(path)
        && blobId(path).equals(publishedArchive.blobIds(gitTree.commit()).get(path));
  }

  /// Returns a path in the repository for each of these published files whose content the commit
  /// has anywhere. Leaves out empty files.
  public Map<String, String> findByContent(Collection<String> publishedPaths) {
    Map<String, String> blobIds = publishedArchive.blobIds(gitTree.commit());
    Map<String, List<String>> pathsByBlobId =
        publishedPaths.stream()
            .filter(path ->
                blobIds.containsKey(path) && publishedArchive.files().fingerprint(path).size() > 0)
            .collect(Collectors.groupingBy(path -> Objects.requireNonNull(blobIds.get(path))));
    Map<String, String> found = new HashMap<>();
    if (!pathsByBlobId.isEmpty()) {
      Consumer<Entry> visitor =
          entry ->
              pathsByBlobId
                  .getOrDefault(entry.id(), List.of())
                  .forEach(path -> found.putIfAbsent(path, entry.path()));
      entriesByPath.values().forEach(visitor);
      gitTree.walk("", visitor);
    }
    return found;
  }

  /// Reads a UTF-8 file by its path from the repository root. Returns an empty string if the file
  /// is missing, a symlink or too large.
  public String readRepositoryText(String repositoryPath) {
    return gitTree
        .findEntry(repositoryPath)
        .filter(entry -> entry.isBlob() && entry.mode() != Mode.LINK)
        .flatMap(entry -> readEntry(entry, MAX_CONTENT_BYTES))
        .map(bytes -> new String(bytes, UTF_8))
        .orElse("");
  }

  /// Fetches the Git submodules that match `pathFilter`, and adds their files to this tree. Returns
  /// false if there was nothing new to fetch.
  public boolean loadSubmodules(Predicate<String> pathFilter) {
    List<String> submodulePaths = unloadedSubmodules.keySet().stream().filter(pathFilter).toList();
    for (String path : submodulePaths) {
      addDirectory(Objects.requireNonNull(unloadedSubmodules.remove(path)) + "/", path + "/", true);
    }
    if (!submodulePaths.isEmpty()) {
      loadSubmodules(pathFilter);
    }
    return !submodulePaths.isEmpty();
  }

  private static AsamanException tooManyFilesError(String directory) {
    String defect = "exceeds the limit of " + MAX_FILES + " files";
    Message explanation =
        Message.of("cannot compare the release with its git repository")
            .withCause("the release's commit " + defect)
            .withHints(Hint.of("compare them by hand, as this limit cannot be raised"));
    return AsamanException.badArchive("the commit", directory, defect, explanation);
  }

  private void addDirectory(
      String repositoryDirectory, String destinationDirectory, boolean followDirectorySymlinks) {
    List<Entry> symlinks = new ArrayList<>();
    gitTree.walk(
        ArchiveMemberPaths.normalize(repositoryDirectory),
        entry -> {
          if (++visitedEntryCount > MAX_FILES) {
            throw tooManyFilesError(destinationDirectory);
          }
          String treePath =
              destinationDirectory + entry.path().substring(repositoryDirectory.length());
          if (entry.mode() == Mode.LINK) {
            symlinks.add(entry);
          } else if (entry.mode() == Mode.SUBMODULE) {
            unloadedSubmodules.put(treePath, entry.path());
            submoduleDirectories.add(treePath + "/");
          } else {
            entriesByPath.put(treePath, entry);
          }
        });
    gitTree.prefetch(symlinks);
    for (Entry symlink : symlinks) {
      String treePath =
          destinationDirectory + symlink.path().substring(repositoryDirectory.length());
      resolveSymlinks(symlink.path())
          .ifPresent(target -> {
            String targetDirectory = ArchiveMemberPaths.toDirectoryPath(target.path());
            if (target.isBlob()) {
              entriesByPath.put(treePath, target);
            } else if (followDirectorySymlinks && !symlink.path().startsWith(targetDirectory)) {
              addDirectory(targetDirectory, treePath + "/", destinationDirectory.isEmpty());
            }
          });
    }
  }

  /// Returns the Git entry at `path` after following symlinks, or empty if the path cannot be
  /// resolved.
  private Optional<Entry> resolveSymlinks(String path) {
    // Resolve one segment at a time, so that `link/..` is the parent of the link's target, as in a
    // file system.
    Deque<String> remainingSegments = new ArrayDeque<>(List.of(path.split("/")));
    String currentPath = "";
    int symlinkHops = 0;
    while (!remainingSegments.isEmpty()) {
      String nextPath = ArchiveMemberPaths.join(currentPath, remainingSegments.pop());
      Optional<Entry> entry = gitTree.findEntry(nextPath);
      if (entry.isPresent() && entry.get().mode() != Mode.LINK) {
        currentPath = nextPath;
        continue;
      }
      Optional<String> target = entry.flatMap(this::readSymlinkTarget);
      if (target.isEmpty() || ++symlinkHops > MAX_SYMLINK_HOPS) {
        return Optional.empty();
      }
      List.of(target.get().split("/")).reversed().forEach(remainingSegments::push);
    }
    return gitTree.findEntry(currentPath);
  }

  private Optional<String> readSymlinkTarget(Entry symlink) {
    return gitTree
        .readBlob(symlink, MAX_SYMLINK_TARGET_BYTES)
        .map(bytes -> new String(bytes, UTF_8))
        .filter(text -> !text.startsWith("/"));
  }

  /// Returns the target of the symlink at `path`, or empty if there is no symlink or its target is
  /// absolute.
  public Optional<String> findSymlinkTarget(String path) {
    return findEntry(path, Mode.LINK).flatMap(this::readSymlinkTarget);
  }

  public boolean isSubmodule(String path) {
    return findEntry(path, Mode.SUBMODULE).isPresent();
  }

  private Optional<Entry> findEntry(String path, Mode mode) {
    return gitTree.findEntry(rootDirectory + path).filter(entry -> entry.mode() == mode);
  }

  /// Returns the submodule that contains `path` if Git could not fetch that submodule, and empty
  /// otherwise.
  public Optional<GitCommitTree.Submodule> findUnavailableSubmodule(String path) {
    return gitTree
        .findSubmodule(rootDirectory + path)
        .filter(submodule -> submodule.unavailableReason().isPresent());
  }

  /// Searches upward from the project directory for directories that contain one of `fileNames`.
  /// Returns the file tree of each such directory, nearest first.
  public List<CommitFileTree> findAncestorTreesContaining(Collection<String> fileNames) {
    return ArchiveMemberPaths.ancestorDirectories(projectDirectory).stream()
        .filter(ancestorDirectory ->
            fileNames.stream()
                .anyMatch(name -> gitTree.findEntry(ancestorDirectory + name).isPresent()))
        .map(ancestorDirectory -> new CommitFileTree(gitTree, ancestorDirectory, publishedArchive))
        .toList();
  }

  public GitCommitTree commit() {
    return gitTree;
  }

  /// Returns the project's path in the repository with a trailing slash, or an empty string for the
  /// repository root.
  public String projectDirectory() {
    return projectDirectory;
  }

  @Override
  public NavigableSet<String> paths() {
    return entriesByPath.navigableKeySet();
  }

  @Override
  public FileContentFingerprint fingerprint(String path) {
    String blobId = blobId(path);
    return publishedArchive
        .findPathByBlobId(blobId)
        .map(publishedArchive.files()::fingerprint)
        .or(() -> readBytes(path).map(FileContentFingerprint::of))
        .orElseGet(
            // An oversized file gets a placeholder that matches no published file.
            () -> new FileContentFingerprint(blobId, blobId, MAX_CONTENT_BYTES + 1L, false));
  }

  @Override
  public Optional<byte[]> readBytes(String path, int maxBytes) {
    return Optional.ofNullable(entriesByPath.get(path))
        .flatMap(entry -> readEntry(entry, maxBytes));
  }

  private Optional<byte[]> readEntry(Entry entry, int maxBytes) {
    // If the published sdist or wheel has a file with this blob ID, read that file to avoid a Git
    // fetch.
    return publishedArchive
        .findPathByBlobId(entry.id())
        .map(publishedPath -> publishedArchive.files().readBytes(publishedPath, maxBytes))
        .orElseGet(() -> gitTree.readBlob(entry, maxBytes));
  }

  @Override
  public void prefetch(Collection<String> paths) {
    gitTree.prefetch(
        paths.stream()
            .flatMap(path -> Stream.ofNullable(entriesByPath.get(path)))
            .filter(entry -> publishedArchive.findPathByBlobId(entry.id()).isEmpty())
            .toList());
  }

  @Override
  public boolean isExecutable(String path) {
    return entry(path).mode() == Mode.EXECUTABLE;
  }

  @Override
  public boolean isSymlink(String path) {
    return findSymlinkTarget(path).isPresent();
  }
}
