package org.asaman.host.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;

/// The files of one git commit, including those of its submodules. Paths are relative to the
/// repository root, which is `""`.
///
/// Content is fetched on demand, so any method may throw an `AsamanException`. Callers must not
/// mistake such a failure for a missing or changed file.
///
/// Folders are loaded on demand too, so that memory use does not grow with the size of the
/// repository.
public final class GitCommitTree {
  private static final int MAX_ENTRIES = 2_000_000;
  private static final int MAX_PATH_LENGTH = 1024;
  private static final int MAX_SUBMODULES = 100;

  public enum Mode {
    FILE,
    EXECUTABLE,
    /// A symlink, whose blob contains the target path.
    LINK,
    FOLDER,
    SUBMODULE
  }

  /// A file, symlink, folder or submodule in the commit.
  ///
  /// @param id the git object id of the blob, the tree or the submodule's commit
  public record Entry(String path, Mode mode, String id) {
    public boolean isBlob() {
      return mode != Mode.FOLDER && mode != Mode.SUBMODULE;
    }
  }

  /// A submodule at its pinned commit.
  ///
  /// @param unavailableReason the error message if the submodule could not be fetched, in which
  ///   case it appears empty
  public record Submodule(String path, String commit, Optional<String> unavailableReason) {}

  /// The top folder of the main repository or of a submodule.
  ///
  /// @param path the submodule's path, or `""` for the main repository
  private record RepositoryRoot(CachedGitClone repository, String path, String treeId) {}

  private record Node(RepositoryRoot repositoryRoot, Entry entry) {}

  private final RepositoryRoot root;
  private final GitCommit commit;
  private final Optional<String> tag;
  private final Map<String, RepositoryRoot> submoduleRoots = new HashMap<>();
  private final Map<String, Submodule> submodules = new HashMap<>();

  GitCommitTree(CachedGitClone repository, GitCommit commit, Optional<String> tag) {
    this.root = new RepositoryRoot(repository, "", commit.treeId());
    this.commit = commit;
    this.tag = tag;
  }

  public String commit() {
    return commit.id();
  }

  public Instant time() {
    return commit.time();
  }

  public Optional<String> tag() {
    return tag;
  }

  /// Returns all tags that currently point at the commit.
  public List<String> tags() {
    return root.repository().refs().tags().stream()
        .filter(ref -> ref.commit().equals(commit.id()))
        .map(GitRefs.Ref::name)
        .toList();
  }

  /// Returns this commit's value for a `git log --format` placeholder, such as `%an` (author name).
  /// Each character of the result stands for one byte.
  ///
  /// Returns empty if the value can change over time, as with `%d` (branch and tag names).
  public Optional<String> expandPlaceholder(String placeholder) {
    return Optional.of(placeholder)
        .filter(format -> format.matches("%([ac][nNeElLdDtiIs]|[HTPsfbBn%]|x\\p{XDigit}{2})"))
        .map(format -> root.repository().formatCommit(commit.id(), format));
  }

  /// Returns the entry at `path`, descending into submodules but not following symlinks. This is
  /// cheap, because the file's content is not fetched.
  public Optional<Entry> findEntry(String path) {
    return locate(path).map(Node::entry);
  }

  private Optional<Node> locate(String path) {
    Node node = new Node(root, new Entry("", Mode.FOLDER, root.treeId()));
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      Node folder = enterSubmodule(node);
      Entry entry = readEntries(folder).get(name);
      if (entry == null) {
        return Optional.empty();
      }
      node = child(folder, entry);
    }
    return Optional.of(node);
  }

  private static Map<String, Entry> readEntries(Node folder) {
    return folder.entry().mode() == Mode.FOLDER
        ? folder.repositoryRoot().repository().readTree(folder.entry().id())
        : Map.of();
  }

  private static Node child(Node folder, Entry entry) {
    String path = folder.entry().path();
    return new Node(
        folder.repositoryRoot(),
        path.isEmpty() ? entry : new Entry(path + "/" + entry.path(), entry.mode(), entry.id()));
  }

  private List<Node> listChildren(Node parent) {
    Node folder = enterSubmodule(parent);
    return readEntries(folder).values().stream().map(entry -> child(folder, entry)).toList();
  }

  /// Fetches the submodule at `node` and returns its root folder. Returns `node` unchanged if it is
  /// not a submodule or cannot be fetched.
  private Node enterSubmodule(Node node) {
    Entry entry = node.entry();
    if (entry.mode() != Mode.SUBMODULE) {
      return node;
    }
    if (!submodules.containsKey(entry.path())) {
      Optional<String> unavailableReason = Optional.empty();
      try {
        submoduleRoots.put(entry.path(), fetchSubmodule(node.repositoryRoot(), entry));
      } catch (AsamanException e) {
        // A host that is down must not pass for a submodule that is gone.
        if (GitRemote.isUnansweredError(e)) {
          throw e;
        }
        unavailableReason = Optional.of(ProblemFormatter.oneLine(e.problem()));
      }
      submodules.put(entry.path(), new Submodule(entry.path(), entry.id(), unavailableReason));
    }
    RepositoryRoot repositoryRoot = submoduleRoots.get(entry.path());
    return repositoryRoot == null
        ? node
        : new Node(repositoryRoot, new Entry(entry.path(), Mode.FOLDER, repositoryRoot.treeId()));
  }

  private RepositoryRoot fetchSubmodule(RepositoryRoot parent, Entry gitlink) {
    CachedGitClone repository = parent.repository();
    if (submodules.size() >= MAX_SUBMODULES) {
      throw repository.contentError("has more than " + MAX_SUBMODULES + " submodules");
    }
    Entry gitmodules = repository.readTree(parent.treeId()).get(".gitmodules");
    String path =
        parent.path().isEmpty()
            ? gitlink.path()
            : gitlink.path().substring(parent.path().length() + 1);
    String url =
        gitmodules == null
            ? ""
            : repository.readSubmoduleUrls(gitmodules.id()).getOrDefault(path, "");
    if (url.isEmpty()) {
      throw repository
          .remote()
          .error(
              "names no address for the submodule " + path,
              Hint.of("ask its maintainers to add the submodule's `url` to .gitmodules"));
    }
    Optional<GitRemote> remote =
        repository.cache().allowedHosts().resolveSubmodule(repository.remote(), url);
    if (remote.isEmpty()) {
      throw GitRemote.fromPackage(url)
          .error(
              "is not on a known code host",
              Hint.of("ask the maintainers to move this submodule to a host such as GitHub"));
    }
    CachedGitClone submoduleClone = repository.openSubmodule(remote.get());
    return new RepositoryRoot(
        submoduleClone, gitlink.path(), submoduleClone.fetchPinnedCommit(gitlink.id()).treeId());
  }

  /// Returns the direct children of a folder or submodule.
  public List<Entry> list(String folder) {
    return locate(folder).map(this::listChildren).orElse(List.of()).stream()
        .map(Node::entry)
        .toList();
  }

  /// Visits the files and symlinks under a folder recursively. Submodules are passed to the
  /// visitor, but their contents are not.
  public void walk(String folder, Consumer<Entry> visitor) {
    Deque<Node> pendingFolders = new ArrayDeque<>(locate(folder).stream().toList());
    int entryCount = 0;
    while (!pendingFolders.isEmpty()) {
      for (Node child : listChildren(pendingFolders.pop())) {
        if (++entryCount > MAX_ENTRIES || child.entry().path().length() > MAX_PATH_LENGTH) {
          throw root.repository()
              .remote()
              .limitError(
                  "has more than %d files, or a path of more than %d characters"
                      .formatted(MAX_ENTRIES, MAX_PATH_LENGTH));
        }
        if (child.entry().mode() == Mode.FOLDER) {
          pendingFolders.push(child);
        } else {
          visitor.accept(child.entry());
        }
      }
    }
  }

  /// Returns the innermost submodule that contains `path`. The path need not exist.
  public Optional<Submodule> findSubmodule(String path) {
    var _ = locate(path).map(this::enterSubmodule);
    return findInnermost(submodules, path);
  }

  private static <T> Optional<T> findInnermost(Map<String, T> byFolder, String path) {
    return byFolder.keySet().stream()
        .filter(folder -> (path + "/").startsWith(folder + "/"))
        .max(Comparator.comparingInt(String::length))
        .map(folder -> Objects.requireNonNull(byFolder.get(folder)));
  }

  /// Returns the submodules that have been accessed so far, including any that could not be
  /// fetched.
  List<Submodule> visitedSubmodules() {
    return List.copyOf(submodules.values());
  }

  CachedGitClone cloneContaining(Entry blob) {
    return cloneContaining(blob.path());
  }

  CachedGitClone cloneContaining(String path) {
    return findInnermost(submoduleRoots, path).orElse(root).repository();
  }

  /// Fetches blobs in one batch. Otherwise [#readBlob] makes one request per blob.
  public void prefetch(Collection<Entry> blobs) {
    blobs.stream()
        .filter(Entry::isBlob)
        .collect(
            Collectors.groupingBy(
                this::cloneContaining, Collectors.mapping(Entry::id, Collectors.toSet())))
        .forEach(CachedGitClone::fetchObjects);
  }

  /// Returns the blob's content, or empty if it exceeds `maxBytes`.
  public Optional<byte[]> readBlob(Entry blob, int maxBytes) {
    return cloneContaining(blob).readObject(blob.id(), "blob", maxBytes);
  }

  /// Writes all files and symlinks to an empty folder, including those of the submodules that can
  /// be fetched.
  public void export(Path target) {
    new GitCommitExporter(this, target, root.repository().cache().maxBytes()).export();
  }

  /// Writes the commit's files and a `.git` directory to an empty folder. Creates the given tags on
  /// the commit. Returns true if every submodule could be fetched.
  public boolean checkOut(Path target, List<String> tags) throws IOException {
    new GitCheckoutWriter(root.repository(), commit, target).writeAvailable(this, tags);
    return visitedSubmodules().stream()
        .allMatch(submodule -> submodule.unavailableReason().isEmpty());
  }
}
