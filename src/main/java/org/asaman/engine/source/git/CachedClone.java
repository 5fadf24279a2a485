package org.asaman.engine.source.git;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.asaman.engine.source.git.CommitTree.Entry;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.formats.problem.AsamanException;

/// The cached copy of one repository, open for one thread. It fetches objects when they are needed.
public final class CachedClone implements AutoCloseable {
  static final int MOST_OBJECT_BYTES = 16 << 20;

  /// Folders stay in memory up to this many entries in all.
  private static final int KEPT_ENTRIES = 20_000;

  private final GitCache cache;
  private final GitRemote remote;
  private final boolean isSubmodule;
  private final GitRemoteClient origin;

  /// The first id tells which format the repository has.
  private final Map<GitObjectFormat, CommitHistory> copies = new EnumMap<>(GitObjectFormat.class);

  private final Map<GitRemote, CachedClone> submodules = new HashMap<>();
  private final LinkedHashMap<String, Map<String, Entry>> folders =
      new LinkedHashMap<>(64, 0.75f, true);
  private int keptEntries;

  CachedClone(GitCache cache, GitRemote remote) {
    this(cache, remote, /* isSubmodule= */ false);
  }

  private CachedClone(GitCache cache, GitRemote remote, boolean isSubmodule) {
    this.cache = cache;
    this.remote = remote;
    this.isSubmodule = isSubmodule;
    this.origin =
        new GitRemoteClient(
            cache,
            remote,
            remote.fromUser() && !isSubmodule,
            cache.copy(remote, isSubmodule, GitObjectFormat.SHA1));
  }

  private CommitHistory copyFor(String id) {
    return copies.computeIfAbsent(
        GitObjectFormat.of(id),
        format -> {
          GitRunner git = cache.copy(remote, isSubmodule, format);
          return new CommitHistory(
              git, new GitFetcher(cache.mostBytes(), remote, origin, git), new GitObjectReader(git));
        });
  }

  public GitRemote remote() {
    return remote;
  }

  GitCache cache() {
    return cache;
  }

  /// As the remote listed them when this run first asked.
  public GitRefs refs() {
    return cache.contacts().refs(remote, origin::refs);
  }

  /// Always asks the remote.
  public GitRefs currentRefs() {
    return origin.refs();
  }

  /// Fetches the commits of branches or tags. Older ancestors follow when a question needs them.
  public void fetchHistory(Collection<Ref> refs) {
    List<String> ids = refs.stream().map(Ref::object).toList();
    if (!ids.isEmpty()) {
      copyFor(ids.getFirst()).fetcher().recent(ids);
    }
  }

  /// Fetches blobs or trees in one request.
  public void fetchObjects(Collection<String> ids) {
    ids.stream().findFirst().ifPresent(id -> copyFor(id).fetcher().objects(ids));
  }

  /// Empty if it was not fetched, or is no commit.
  public Optional<GitCommit> commit(String id) {
    return copyFor(id).commit(id);
  }

  String formatted(String commit, String format) {
    return copyFor(commit).formatted(commit, format);
  }

  /// Whether that is shown. A commit is its own ancestor.
  public boolean isAncestor(String commit, String of) {
    return copyFor(of).isAncestor(commit, of);
  }

  /// Like [#isAncestor], but also true if the remote is a shallow clone that cannot rule it out.
  public boolean mayBeAncestor(String commit, String of) {
    return copyFor(of).mayBeAncestor(commit, of);
  }

  /// Whether the remote lacks older commits of these branches.
  public boolean isShallow(List<Ref> branches) {
    List<String> tips = branches.stream().map(Ref::commit).toList();
    if (tips.isEmpty()) {
      return false;
    }
    CommitHistory history = copyFor(tips.getFirst());
    history.complete(tips);
    return history.isCut(tips);
  }

  /// Visits the commits of branches, the newest first, each with a branch that holds it.
  public void history(
      List<Ref> branches, Optional<Instant> before, int most, BiConsumer<GitCommit, Ref> visitor) {
    if (!branches.isEmpty()) {
      copyFor(branches.getFirst().commit()).visit(branches, before, most, visitor);
    }
  }

  /// Usable until this copy is closed.
  public CommitTree files(GitCommit commit, Optional<String> tag) {
    return new LazyCommitTree(this, commit, tag);
  }

  /// The entries of a tree by name. Their paths are these names.
  public Map<String, Entry> folder(String tree) {
    Map<String, Entry> entries = folders.get(tree);
    if (entries == null) {
      entries =
          read(tree, "tree", MOST_OBJECT_BYTES)
              .flatMap(content -> GitTreeParser.parse(content, tree.length() / 2))
              .orElseThrow(
                  () -> remote.overLimit("has a malformed or oversized folder (" + tree + ")"));
      // The last few stay whatever their size, or each lookup in a huge folder would parse it
      // again.
      while (keptEntries > KEPT_ENTRIES && folders.size() > 16) {
        keptEntries -= folders.pollFirstEntry().getValue().size();
      }
      folders.put(tree, entries);
      keptEntries += entries.size();
    }
    return entries;
  }

  Optional<byte[]> read(String id, String type, int mostBytes) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    return copy(id, type, mostBytes, content)
        ? Optional.of(content.toByteArray())
        : Optional.empty();
  }

  /// False if the object is too large.
  boolean copy(String id, String type, long mostBytes, OutputStream target) {
    GitObjectReader objects = copyFor(id).objects();
    GitObjectReader.Answer answer = objects.copy(id, type, mostBytes, target);
    if (answer == GitObjectReader.Answer.MISSING) {
      fetchObjects(List.of(id));
      answer = objects.copy(id, type, mostBytes, target);
    }
    return switch (answer) {
      case COPIED -> true;
      case TOO_LARGE -> false;
      case MISSING, OTHER_TYPE -> throw refusal("has no " + type + " " + id);
    };
  }

  /// The address of each submodule by its path, as git reads them from a `.gitmodules`.
  Map<String, String> submoduleUrls(String blob) {
    if (read(blob, "blob", 1 << 20).isEmpty()) {
      throw refusal("has a .gitmodules of more than 1 MiB");
    }
    Map<String, String> values = new LinkedHashMap<>();
    Stream.of(
            copyFor(blob)
                .git()
                .text("config", "--no-includes", "--null", "--list", "--blob", blob)
                .split("\0"))
        .map(line -> line.split("\n", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> values.put(pair[0], pair[1]));
    Map<String, String> urls = new HashMap<>();
    values.forEach((key, path) -> {
      if (key.matches("submodule\\..*\\.path")) {
        urls.put(path, values.getOrDefault(key.replaceFirst("path$", "url"), ""));
      }
    });
    return urls;
  }

  /// The copy of a submodule's repository; it is closed with this one.
  CachedClone submodule(GitRemote other) {
    return submodules.computeIfAbsent(other, _ -> new CachedClone(cache, other, /* isSubmodule= */ true));
  }

  GitCommit pinned(String id) {
    if (commit(id).isEmpty()) {
      copyFor(id).fetcher().shallow(id);
    }
    return commit(id).orElseThrow(() -> refusal("has no commit " + id));
  }

  AsamanException refusal(String what) {
    return AsamanException.badFile(remote, what, "");
  }

  @Override
  public void close() {
    copies.values().forEach(copy -> copy.objects().close());
    submodules.values().forEach(CachedClone::close);
    origin.close();
  }
}
