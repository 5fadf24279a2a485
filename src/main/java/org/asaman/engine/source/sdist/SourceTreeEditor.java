package org.asaman.engine.source.sdist;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.sdist.SourceTree.Entry;
import org.asaman.engine.source.sdist.UnifiedDiff.FileDiff;
import org.asaman.formats.digest.Digest;

/// Modifies a source tree before the build, by adding files and folders and applying patches.
///
/// A conflicting change throws an `IllegalArgumentException` that names the affected path.
public final class SourceTreeEditor {
  private final SortedMap<String, Entry> entries;
  private final DiskCacheStore store;

  public SourceTreeEditor(SourceTree tree, DiskCacheStore store) {
    this.entries = new TreeMap<>(tree.entries());
    this.store = store;
  }

  public SourceTree build() {
    return new SourceTree(entries);
  }

  /// Adds a file, and throws if `path` already exists.
  public void addFile(String path, Digest content) {
    put(path, new Entry.File(content));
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

  public void applyPatch(byte[] patch) {
    UnifiedDiff.parse(patch).forEach(this::applyFileDiff);
  }

  private void applyFileDiff(FileDiff diff) {
    String path =
        diff.oldPath()
            .or(diff::newPath)
            .orElseThrow(() ->
                new IllegalArgumentException("both the old and the new file name are /dev/null"));
    String newPath = diff.newPath().orElse(path);
    if (!newPath.equals(path)) {
      throw new IllegalArgumentException(
          "renaming '" + path + "' to '" + newPath + "' is not supported");
    }
    Optional<Entry.File> oldFile = diff.oldPath().map(this::requireFile);
    byte[] newContent;
    try {
      newContent =
          UnifiedDiff.apply(
              diff, oldFile.map(file -> store.read(file.content())).orElse(new byte[0]));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + path + "': " + e.getMessage(), e);
    }
    if (diff.newPath().isPresent()) {
      if (oldFile.isPresent()) {
        entries.put(path, new Entry.File(store.put(newContent), oldFile.get().executable()));
      } else {
        addFile(path, store.put(newContent));
      }
    } else if (newContent.length > 0) {
      throw new IllegalArgumentException(
          "the patch deletes '" + path + "', but does not list all of its lines");
    } else {
      entries.remove(path);
    }
  }

  private Entry.File requireFile(String path) {
    if (entries.get(path) instanceof Entry.File file) {
      return file;
    }
    throw new IllegalArgumentException("the source has no file '" + path + "'");
  }
}
