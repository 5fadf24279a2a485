package org.asaman.engine.git;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.git.CommitTree.Entry;
import org.asaman.engine.git.Refs.Ref;
import org.asaman.formats.problem.AsamanException;

/// The cached copy of one repository, open for one thread. It fetches objects when they are needed.
public final class Clone implements AutoCloseable {
  private static final int MOST_OBJECT_BYTES = 16 << 20;

  /// Folders stay in memory up to this many entries in all.
  private static final int KEPT_ENTRIES = 20_000;

  private static final Pattern TREE = Pattern.compile("tree ([0-9a-f]{40})\n");
  private static final Pattern TIME = Pattern.compile("\ncommitter [^\n]*> (\\d{1,11}) ");

  private final GitCache cache;
  private final Remote remote;
  private final Git git;
  private final Fetcher fetcher;
  private final ObjectReader objects;
  private final Map<Remote, Clone> submodules = new HashMap<>();
  private final LinkedHashMap<String, Map<String, Entry>> folders =
      new LinkedHashMap<>(64, 0.75f, true);
  private int keptEntries;

  Clone(GitCache cache, Remote remote, Path folder) {
    this.cache = cache;
    this.remote = remote;
    Map<String, String> environment = new HashMap<>(cache.environment());
    // Git must not take a repository around the cache for a damaged copy.
    environment.put("GIT_CEILING_DIRECTORIES", cache.store().root().toAbsolutePath().toString());
    this.git =
        new Git(
            folder,
            environment,
            cache.limit(),
            1L << 30,
            List.of("core.deltaBaseCacheLimit=16m", "core.bigFileThreshold=16m"),
            () -> false);
    this.fetcher =
        new Fetcher(
            new GitCache(
                cache.store(), environment, cache.hosts(), cache.limit(), cache.mostBytes()),
            remote,
            folder);
    this.objects = new ObjectReader(git);
  }

  public Remote remote() {
    return remote;
  }

  GitCache cache() {
    return cache;
  }

  /// Always asks the remote.
  public Refs refs() {
    return fetcher.refs();
  }

  /// Fetches the commits of branches or tags, with their ancestors.
  public void fetchHistory(Collection<Ref> refs) {
    fetcher.history(missing(refs.stream().map(Ref::object).toList()));
  }

  /// Fetches blobs or trees in one request.
  public void fetchObjects(Collection<String> ids) {
    fetcher.objects(missing(ids));
  }

  private Set<String> missing(Collection<String> ids) {
    Set<String> missing = new LinkedHashSet<>();
    if (!ids.isEmpty()) {
      git.lines(
          String.join("\n", ids) + "\n",
          line -> {
            if (line.endsWith(" missing")) {
              missing.add(line.substring(0, line.indexOf(' ')));
            }
          },
          "cat-file",
          "--batch-check",
          "--buffer");
    }
    return missing;
  }

  /// Empty if it was not fetched, or is no commit.
  public Optional<Commit> commit(String id) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    var _ = objects.copy(id, "commit", MOST_OBJECT_BYTES, content);
    String text = content.toString(ISO_8859_1);
    Matcher tree = TREE.matcher(text);
    Matcher time = TIME.matcher(text);
    return tree.lookingAt()
        ? Optional.of(
            new Commit(
                id,
                tree.group(1),
                Instant.ofEpochSecond(time.find() ? Long.parseLong(time.group(1)) : 0)))
        : Optional.empty();
  }

  String formatted(String commit, String format) {
    String text =
        git.text(
            "log",
            "-1",
            "--no-show-signature",
            "--no-use-mailmap",
            "--date=default",
            "--encoding=UTF-8",
            "--format=format:" + format + ".",
            commit);
    return new String(text.substring(0, text.length() - 1).getBytes(UTF_8), ISO_8859_1);
  }

  /// A commit is its own ancestor.
  public boolean isAncestor(String commit, String of) {
    return commit.equals(of) || git.find("merge-base", "--is-ancestor", commit, of).isPresent();
  }

  /// Visits the commits of branches, the newest first, each with a branch that holds it.
  public void history(
      List<Ref> branches, Optional<Instant> before, int most, BiConsumer<Commit, Ref> visitor) {
    if (branches.isEmpty()) {
      return;
    }
    fetchHistory(branches);
    Map<String, Ref> tips = new LinkedHashMap<>();
    branches.forEach(branch -> tips.putIfAbsent(branch.commit(), branch));
    List<String> command =
        new ArrayList<>(
            List.of(
                "log",
                "--stdin",
                "--no-show-signature",
                "--encoding=UTF-8",
                "--format=%H %T %S %ct",
                "--max-count=" + most));
    before.ifPresent(time -> command.add("--min-age=" + time.getEpochSecond()));
    git.lines(
        String.join("\n", tips.keySet()) + "\n",
        line -> {
          String[] words = line.split(" ", -1);
          long time = words[3].isEmpty() || words[3].length() > 11 ? 0 : Long.parseLong(words[3]);
          visitor.accept(
              new Commit(words[0], words[1], Instant.ofEpochSecond(time)),
              Objects.requireNonNull(tips.get(words[2])));
        },
        command.toArray(String[]::new));
  }

  /// Usable until this copy is closed.
  public CommitTree files(Commit commit, Optional<String> tag) {
    return new FetchedTree(this, commit, tag);
  }

  /// The entries of a tree by name. Their paths are these names.
  public Map<String, Entry> folder(String tree) {
    Map<String, Entry> entries = folders.get(tree);
    if (entries == null) {
      entries =
          read(tree, "tree", MOST_OBJECT_BYTES)
              .flatMap(TreeObject::parse)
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
    ObjectReader.Answer answer = objects.copy(id, type, mostBytes, target);
    if (answer == ObjectReader.Answer.MISSING) {
      fetcher.objects(List.of(id));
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
    Stream.of(git.text("config", "--no-includes", "--null", "--list", "--blob", blob).split("\0"))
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
  Clone submodule(Remote other) {
    return submodules.computeIfAbsent(other, cache::openShallow);
  }

  Commit pinned(String id) {
    if (commit(id).isEmpty()) {
      fetcher.shallow(id);
    }
    return commit(id).orElseThrow(() -> refusal("has no commit " + id));
  }

  AsamanException refusal(String what) {
    return AsamanException.badFile(remote, what, "");
  }

  @Override
  public void close() {
    objects.close();
    submodules.values().forEach(Clone::close);
  }
}
