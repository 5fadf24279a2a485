package org.asaman.engine.source.sdist;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.asaman.engine.source.sdist.UnifiedDiff.FileDiff;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// A source tree that is changed before it is built: files and folders put in, patches applied.
///
/// What does not fit is an IllegalArgumentException that names the path in the tree.
public final class SourceTreeEditor {
  private final SortedMap<String, Entry> entries;
  private final CacheStore store;

  public SourceTreeEditor(SourceTree tree, CacheStore store) {
    this.entries = new TreeMap<>(tree.entries());
    this.store = store;
  }

  public SourceTree result() {
    return new SourceTree(entries);
  }

  /// Puts a file where there is none.
  public void add(String path, Digest content) {
    put(path, new Entry.File(content));
  }

  /// Puts a tree where there is nothing, or an empty folder, as that of a submodule is.
  public void add(String path, SourceTree tree) {
    if (isFilled(path)) {
      throw new IllegalArgumentException("'" + path + "' is there already");
    }
    if (entries.get(path) instanceof Entry.Folder) {
      entries.remove(path);
    }
    tree.entries().forEach((below, entry) -> put(path + "/" + below, entry));
  }

  private void put(String path, Entry entry) {
    for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
      String parent = path.substring(0, slash);
      if (!(entries.get(parent) instanceof Entry.Folder) && entries.containsKey(parent)) {
        throw new IllegalArgumentException("'" + parent + "' is in the way: it is no folder");
      }
    }
    if (isFilled(path) || entries.putIfAbsent(path, entry) != null) {
      throw new IllegalArgumentException("'" + path + "' is there already");
    }
  }

  private boolean isFilled(String path) {
    return !entries.subMap(path + "/", path + "0").isEmpty(); // which follows the slash
  }

  public void apply(byte[] patch) {
    UnifiedDiff.parse(patch).forEach(this::apply);
  }

  private void apply(FileDiff diff) {
    String path =
        diff.before()
            .or(diff::after)
            .orElseThrow(() -> new IllegalArgumentException("a change of /dev/null"));
    String after = diff.after().orElse(path);
    if (!after.equals(path)) {
      throw new IllegalArgumentException("'" + path + "' and '" + after + "' differ");
    }
    Optional<Entry.File> old = diff.before().map(this::file);
    byte[] fresh;
    try {
      fresh =
          UnifiedDiff.apply(diff, old.map(file -> store.read(file.content())).orElse(new byte[0]));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + path + "': " + e.getMessage(), e);
    }
    if (diff.after().isPresent()) {
      if (old.isPresent()) {
        entries.put(path, new Entry.File(store.put(fresh), old.get().executable()));
      } else {
        add(path, store.put(fresh));
      }
    } else if (fresh.length > 0) {
      throw new IllegalArgumentException(
          "'" + path + "' is removed but holds more than the patch says");
    } else {
      entries.remove(path);
    }
  }

  private Entry.File file(String path) {
    if (entries.get(path) instanceof Entry.File file) {
      return file;
    }
    throw new IllegalArgumentException("'" + path + "' is not a file of the source");
  }
}
