package org.asaman.host.sdist;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.host.sdist.SourceTree.Entry;

/// Modifies a source tree before the build, by adding and removing files and folders.
///
/// A conflicting change throws an `IllegalArgumentException` that names the affected path.
public final class SourceTreeEditor {
  private final SortedMap<String, Entry> entries;

  public SourceTreeEditor(SourceTree tree) {
    this.entries = new TreeMap<>(tree.entries());
  }

  public SourceTree build() {
    return new SourceTree(entries);
  }

  /// Adds a file, and throws if `path` already exists.
  public void addFile(String path, Entry.File file) {
    put(path, file);
  }

  /// Adds the files of `tree` under `path`. Throws if `path` exists, unless it is an empty folder,
  /// such as a git submodule's placeholder.
  public void addTree(String path, SourceTree tree) {
    if (hasChildren(path)) {
      throw new IllegalArgumentException("'" + path + "' already exists in the source");
    }
    if (entries.get(path) instanceof Entry.Folder) {
      entries.remove(path);
    }
    tree.entries().forEach((relativePath, entry) -> put(path + "/" + relativePath, entry));
  }

  private void put(String path, Entry entry) {
    for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
      String parent = path.substring(0, slash);
      if (!(entries.get(parent) instanceof Entry.Folder) && entries.containsKey(parent)) {
        throw new IllegalArgumentException(
            "'" + parent + "' exists in the source, but is not a directory");
      }
    }
    if (hasChildren(path) || entries.putIfAbsent(path, entry) != null) {
      throw new IllegalArgumentException("'" + path + "' already exists in the source");
    }
  }

  private boolean hasChildren(String path) {
    // This range holds all paths that start with `path + "/"`, because '0' follows '/' in ASCII.
    return !entries.subMap(path + "/", path + "0").isEmpty();
  }

  /// Returns the regular file at `path`, without following symlinks.
  public Optional<Entry.File> findFile(String path) {
    return entries.get(path) instanceof Entry.File file ? Optional.of(file) : Optional.empty();
  }

  public void remove(String path) {
    entries.remove(path);
  }
}
