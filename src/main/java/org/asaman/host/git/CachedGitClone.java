package org.asaman.host.git;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.git.GitCommitTree.Entry;
import org.asaman.host.git.GitRefs.Ref;

/// A cached partial clone of one repository, which fetches objects on demand. Instances are not
/// thread-safe.
public final class CachedGitClone implements AutoCloseable {
  static final int MAX_OBJECT_BYTES = 16 << 20;

  /// Limits the total number of entries in the in-memory LRU cache of parsed git trees.
  private static final int MAX_CACHED_TREE_ENTRIES = 20_000;

  private final GitCloneCache cache;
  private final GitRemote remote;
  private final boolean isSubmodule;
  private final GitRemoteClient client;

  /// The repository's commit history for each hash algorithm (SHA-1 or SHA-256). An entry is
  /// created on first use, because asaman does not know the repository's algorithm until it sees an
  /// object id.
  private final Map<GitObjectFormat, GitCommitHistory> historiesByFormat =
      new EnumMap<>(GitObjectFormat.class);

  private final Map<GitRemote, CachedGitClone> submodules = new HashMap<>();
  private final LinkedHashMap<String, Map<String, Entry>> treeCache =
      new LinkedHashMap<>(64, 0.75f, true);
  private int cachedEntryCount;

  /// The ids of the git objects that this instance has already fetched or found in the clone. Git
  /// need not be asked about them again.
  private final Set<String> fetchedIds = new HashSet<>();

  CachedGitClone(GitCloneCache cache, GitRemote remote, boolean isSubmodule) {
    this.cache = cache;
    this.remote = remote;
    this.isSubmodule = isSubmodule;
    this.client =
        new GitRemoteClient(
            cache,
            remote,
            remote.fromUser() && !isSubmodule,
            cache.runnerForClone(remote, isSubmodule, GitObjectFormat.SHA1));
  }

  private GitCommitHistory historyFor(String id) {
    return historiesByFormat.computeIfAbsent(
        GitObjectFormat.fromObjectId(id),
        format -> {
          GitRunner git = cache.runnerForClone(remote, isSubmodule, format);
          return new GitCommitHistory(
              git,
              new GitFetcher(cache.maxBytes(), remote, client, git),
              new GitObjectReader(git, "--batch"),
              new HashSet<>());
        });
  }

  public GitRemote remote() {
    return remote;
  }

  GitCloneCache cache() {
    return cache;
  }

  /// Returns the remote's branches and tags. They are listed once per run and then cached.
  public GitRefs refs() {
    return cache.sharedState().cachedRefs(remote, client::listRefs);
  }

  /// Lists the remote's branches and tags, bypassing the cache of [#refs].
  public GitRefs fetchRefs() {
    return client.listRefs();
  }

  /// Asks whether the repository's whole server is down, or blocked by the user's network.
  public boolean isServerDown() {
    return client.isServerDown();
  }

  /// Asks this repository's server whether `other` is the same repository, as after a rename, or
  /// has the same owner.
  public RepositoryRelation relateTo(GitRemote other) {
    return client.relateTo(other);
  }

  /// Fetches the recent commits of the given branches or tags. Older ancestors are fetched on
  /// demand.
  public void fetchHistory(Collection<Ref> refs) {
    List<String> ids = refs.stream().map(Ref::objectId).toList();
    if (!ids.isEmpty() && !isOffline()) {
      historyFor(ids.getFirst()).fetcher().fetchRecentHistory(ids);
    }
  }

  /// Fetches blobs or trees in one request.
  public void fetchObjects(Collection<String> ids) {
    List<String> newIds = ids.stream().filter(id -> !fetchedIds.contains(id)).toList();
    if (!newIds.isEmpty() && !isOffline()) {
      historyFor(newIds.getFirst()).fetcher().fetchObjects(newIds);
      fetchedIds.addAll(newIds);
    }
  }

  private boolean isOffline() {
    return cache.offlineClones().isPresent();
  }

  /// Returns the commit with this id, or empty if the object has not been fetched or is not a
  /// commit.
  public Optional<GitCommit> findCommit(String id) {
    return historyFor(id).findCommit(id);
  }

  String formatCommit(String commit, String format) {
    return historyFor(commit).formatCommit(commit, format);
  }

  /// Returns true if the first commit is an ancestor of the second, or if both are the same commit.
  /// Returns false if the remote repository is too shallow to tell.
  public boolean isAncestor(String commit, String descendant) {
    return historyFor(descendant).isAncestor(commit, descendant);
  }

  /// Like [#isAncestor], but also returns true if the remote is a shallow clone with too little
  /// history to decide.
  public boolean mayBeAncestor(String commit, String descendant) {
    return historyFor(descendant).mayBeAncestor(commit, descendant);
  }

  /// Returns true if the full history of these branches cannot be fetched, because the remote
  /// repository is a shallow clone.
  public boolean isShallow(List<Ref> branches) {
    List<String> tips = branches.stream().map(Ref::commit).toList();
    if (tips.isEmpty()) {
      return false;
    }
    GitCommitHistory history = historyFor(tips.getFirst());
    history.ensureFullHistory(tips);
    return history.isShallow(tips);
  }

  /// Visits the commits of `branches`, newest first. The visitor receives each commit and a branch
  /// that contains it.
  public void walkHistory(
      List<Ref> branches,
      Optional<Instant> before,
      int maxCommits,
      BiConsumer<GitCommit, Ref> visitor) {
    if (!branches.isEmpty()) {
      historyFor(branches.getFirst().commit()).walk(branches, before, maxCommits, visitor);
    }
  }

  /// Returns a lazily loaded view of the commit's files, which is valid until this clone is closed.
  public GitCommitTree openTree(GitCommit commit, Optional<String> tag) {
    return new GitCommitTree(this, commit, tag);
  }

  /// Returns the entries of a git tree object by name. Each entry's path is just its file name.
  public Map<String, Entry> readTree(String treeId) {
    Map<String, Entry> entries = treeCache.get(treeId);
    if (entries == null) {
      entries =
          readObject(treeId, "tree", MAX_OBJECT_BYTES)
              .flatMap(content -> GitTreeParser.parse(content, treeId.length() / 2))
              .orElseThrow(
                  () -> remote.limitError("has a malformed or oversized folder (" + treeId + ")"));
      // Evict the least recently used git trees while the cache is too large. Always keep the last
      // 16 trees, however large, so that a huge tree is not parsed again on every lookup.
      while (cachedEntryCount > MAX_CACHED_TREE_ENTRIES && treeCache.size() > 16) {
        cachedEntryCount -= treeCache.pollFirstEntry().getValue().size();
      }
      treeCache.put(treeId, entries);
      cachedEntryCount += entries.size();
    }
    return entries;
  }

  Optional<byte[]> readObject(String id, String type, int maxBytes) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    return copyObject(id, type, maxBytes, content)
        ? Optional.of(content.toByteArray())
        : Optional.empty();
  }

  /// Writes an object's content to `out`, fetching it if necessary. Returns false if the object
  /// exceeds `maxBytes`.
  boolean copyObject(String id, String type, long maxBytes, OutputStream out) {
    GitObjectReader objectReader = historyFor(id).objectReader();
    GitObjectReader.CopyResult result = objectReader.copy(id, type, maxBytes, out);
    if (result == GitObjectReader.CopyResult.MISSING) {
      fetchedIds.remove(id);
      fetchObjects(List.of(id));
      result = objectReader.copy(id, type, maxBytes, out);
    }
    return switch (result) {
      case COPIED -> true;
      case TOO_LARGE -> false;
      case MISSING, WRONG_TYPE -> throw error("has no " + type + " " + id);
    };
  }

  /// Parses a `.gitmodules` blob with git, and returns each submodule's URL by its path.
  Map<String, String> readSubmoduleUrls(String blobId) {
    if (readObject(blobId, "blob", 1 << 20).isEmpty()) {
      throw contentError("has a .gitmodules of more than 1 MiB");
    }
    Map<String, String> config = new LinkedHashMap<>();
    GitRunner git = historyFor(blobId).git();
    git.runForEntries("config", "--no-includes", "--null", "--list", "--blob", blobId).stream()
        .map(line -> line.split("\n", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> config.put(pair[0], pair[1]));
    Map<String, String> urls = new HashMap<>();
    config.forEach((key, path) -> {
      if (key.matches("submodule\\..*\\.path")) {
        urls.put(path, config.getOrDefault(key.replaceFirst("path$", "url"), ""));
      }
    });
    return urls;
  }

  /// Returns the clone of a submodule. It is closed automatically when the parent clone is closed.
  CachedGitClone openSubmodule(GitRemote submoduleRemote) {
    return submodules.computeIfAbsent(
        submoduleRemote, _ -> new CachedGitClone(cache, submoduleRemote, /* isSubmodule= */ true));
  }

  GitCommit fetchPinnedCommit(String id) {
    if (findCommit(id).isEmpty() && !isOffline()) {
      historyFor(id).fetcher().fetchSingleCommit(id);
    }
    return findCommit(id).orElseThrow(() -> error("has no commit " + id));
  }

  AsamanException error(String message) {
    if (isOffline()) {
      return AsamanException.badFile(
          remote,
          Message.of("the bundle does not have the locked commit of this repository")
              .withCause("its copy " + message)
              .withHints(
                  Hint.of(
                      "find out who changed the bundle, and create it again with `asaman bundle`")));
    }
    return remote.error(
        message,
        Hint.of("check the URL and the commit, or report this to the repository's maintainers"));
  }

  /// Returns an error for a commit that exists, but whose content cannot be used.
  AsamanException contentError(String message) {
    return remote.error(
        message,
        Hint.of("use another commit or a published sdist, or tell the repository's maintainers"));
  }

  @Override
  public void close() {
    for (GitCommitHistory history : historiesByFormat.values()) {
      history.objectReader().close();
      history.fetcher().close();
    }
    submodules.values().forEach(CachedGitClone::close);
  }
}
