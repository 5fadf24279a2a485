package org.asaman.engine.source.git;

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
import org.asaman.formats.problem.ProblemFormatter;

/// Reads a commit folder by folder, so that memory does not grow with the repository.
final class LazyCommitTree implements CommitTree {
  private static final int MOST_ENTRIES = 2_000_000;
  private static final int MOST_PATH = 1024;
  private static final int MOST_SUBMODULES = 100;

  /// The repository itself or a submodule, with the path at which its tree lies.
  private record Mount(CachedClone copy, String path, String tree) {}

  private record Located(Mount mount, Entry entry) {}

  private final Mount root;
  private final GitCommit commit;
  private final Optional<String> tag;
  private final Map<String, Mount> modules = new HashMap<>();
  private final Map<String, Submodule> submodules = new HashMap<>();

  LazyCommitTree(CachedClone copy, GitCommit commit, Optional<String> tag) {
    this.root = new Mount(copy, "", commit.tree());
    this.commit = commit;
    this.tag = tag;
  }

  @Override
  public String commit() {
    return commit.id();
  }

  @Override
  public Instant time() {
    return commit.time();
  }

  @Override
  public Optional<String> tag() {
    return tag;
  }

  @Override
  public List<String> tags() {
    return root.copy().refs().tags().stream()
        .filter(one -> one.commit().equals(commit.id()))
        .map(GitRefs.Ref::name)
        .toList();
  }

  @Override
  public Optional<String> formatted(String placeholder) {
    return Optional.of(placeholder)
        .filter(text -> text.matches("%([ac][nNeElLdDtiIs]|[HTPsfbBn%]|x\\p{XDigit}{2})"))
        .map(text -> root.copy().formatted(commit.id(), text));
  }

  @Override
  public Optional<Entry> entry(String path) {
    return locate(path).map(Located::entry);
  }

  private Optional<Located> locate(String path) {
    Located here = new Located(root, new Entry("", Mode.FOLDER, root.tree()));
    for (String name : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      Located folder = enter(here);
      Entry entry = entries(folder).get(name);
      if (entry == null) {
        return Optional.empty();
      }
      here = child(folder, entry);
    }
    return Optional.of(here);
  }

  private static Map<String, Entry> entries(Located folder) {
    return folder.entry().mode() == Mode.FOLDER
        ? folder.mount().copy().folder(folder.entry().id())
        : Map.of();
  }

  private static Located child(Located folder, Entry entry) {
    String path = folder.entry().path();
    return new Located(
        folder.mount(),
        path.isEmpty() ? entry : new Entry(path + "/" + entry.path(), entry.mode(), entry.id()));
  }

  private List<Located> children(Located parent) {
    Located folder = enter(parent);
    return entries(folder).values().stream().map(entry -> child(folder, entry)).toList();
  }

  /// Turns an available submodule into its root folder.
  private Located enter(Located place) {
    Entry entry = place.entry();
    if (entry.mode() != Mode.SUBMODULE) {
      return place;
    }
    if (!submodules.containsKey(entry.path())) {
      Optional<String> unavailable = Optional.empty();
      try {
        modules.put(entry.path(), fetch(place.mount(), entry));
      } catch (AsamanException e) {
        unavailable = Optional.of(ProblemFormatter.oneLine(e.problem()));
      }
      submodules.put(entry.path(), new Submodule(entry.path(), entry.id(), unavailable));
    }
    Mount mount = modules.get(entry.path());
    return mount == null
        ? place
        : new Located(mount, new Entry(entry.path(), Mode.FOLDER, mount.tree()));
  }

  private Mount fetch(Mount parent, Entry pin) {
    CachedClone copy = parent.copy();
    if (submodules.size() >= MOST_SUBMODULES) {
      throw copy.refusal("has more than " + MOST_SUBMODULES + " submodules");
    }
    Entry list = copy.folder(parent.tree()).get(".gitmodules");
    String path =
        parent.path().isEmpty() ? pin.path() : pin.path().substring(parent.path().length() + 1);
    String url = list == null ? "" : copy.submoduleUrls(list.id()).getOrDefault(path, "");
    if (url.isEmpty()) {
      throw copy.refusal("names no address for the submodule " + path);
    }
    CachedClone other =
        copy.submodule(
            copy.cache()
                .hosts()
                .submodule(copy.remote(), url)
                .orElseThrow(() ->
                    AsamanException.badFile(
                        GitRemote.fromPackage(url), "is not on a known code host", "")));
    return new Mount(other, pin.path(), other.pinned(pin.id()).tree());
  }

  @Override
  public List<Entry> list(String folder) {
    return locate(folder).map(this::children).orElse(List.of()).stream()
        .map(Located::entry)
        .toList();
  }

  @Override
  public void walk(String folder, Consumer<Entry> visitor) {
    Deque<Located> rest = new ArrayDeque<>(locate(folder).stream().toList());
    int count = 0;
    while (!rest.isEmpty()) {
      for (Located child : children(rest.pop())) {
        if (++count > MOST_ENTRIES || child.entry().path().length() > MOST_PATH) {
          throw root.copy()
              .remote()
              .overLimit(
                  "has more than %d files, or a path of more than %d characters"
                      .formatted(MOST_ENTRIES, MOST_PATH));
        }
        if (child.entry().mode() == Mode.FOLDER) {
          rest.push(child);
        } else {
          visitor.accept(child.entry());
        }
      }
    }
  }

  @Override
  public Optional<Submodule> submodule(String path) {
    var _ = locate(path).map(this::enter);
    return innermost(submodules, path);
  }

  private static <T> Optional<T> innermost(Map<String, T> byFolder, String path) {
    return byFolder.keySet().stream()
        .filter(folder -> (path + "/").startsWith(folder + "/"))
        .max(Comparator.comparingInt(String::length))
        .map(folder -> Objects.requireNonNull(byFolder.get(folder)));
  }

  /// Those that were entered so far.
  List<Submodule> submodules() {
    return List.copyOf(submodules.values());
  }

  private CachedClone owner(Entry blob) {
    return owner(blob.path());
  }

  CachedClone owner(String path) {
    return innermost(modules, path).orElse(root).copy();
  }

  @Override
  public void prefetch(Collection<Entry> blobs) {
    blobs.stream()
        .filter(Entry::isBlob)
        .collect(
            Collectors.groupingBy(this::owner, Collectors.mapping(Entry::id, Collectors.toSet())))
        .forEach(CachedClone::fetchObjects);
  }

  @Override
  public Optional<byte[]> content(Entry blob, int mostBytes) {
    return owner(blob).read(blob.id(), "blob", mostBytes);
  }

  @Override
  public void export(Path target) {
    new CommitExporter(this, this::owner, target, root.copy().cache().mostBytes()).run();
  }

  @Override
  public boolean checkOut(Path target, List<String> tags) throws IOException {
    new CommitCheckout(root.copy(), commit, target).write(this, tags);
    return submodules().stream().allMatch(one -> one.unavailable().isEmpty());
  }
}
