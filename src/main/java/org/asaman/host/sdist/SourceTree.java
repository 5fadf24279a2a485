package org.asaman.host.sdist;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;

/// The files of an sdist, sorted by their path relative to its top-level folder. File contents are
/// referenced by their digest in the cache.
public record SourceTree(SortedMap<String, Entry> entries) {
  /// The maximum number of symlinks to follow in one path. Linux has the same limit.
  private static final int MAX_SYMLINK_HOPS = 40;

  /// A file, symlink or folder in the tree. Parent folders are implied and need no entry.
  public sealed interface Entry {
    record File(Digest content, boolean executable) implements Entry {
      /// Creates a file that is not executable.
      public File(Digest content) {
        this(content, /* executable= */ false);
      }
    }

    /// A symlink whose target is inside the tree.
    record Symlink(String target) implements Entry {}

    /// An explicit folder entry, which allows the folder to be empty.
    record Folder() implements Entry {}
  }

  /// Returns the digest of the regular file at `path`, following symlinks. Returns empty if there
  /// is no such file or the symlinks form a cycle.
  public Optional<Digest> findFile(String path) {
    String currentPath = path;
    for (int hops = 0; hops <= MAX_SYMLINK_HOPS; hops++) {
      Optional<String> nextPath = resolveFirstSymlink(currentPath);
      if (nextPath.isEmpty()) {
        return entries.get(currentPath) instanceof Entry.File file
            ? Optional.of(file.content())
            : Optional.empty();
      }
      currentPath = nextPath.get();
    }
    return Optional.empty();
  }

  /// Replaces the first symlink in `path` with its target. Returns empty if the path has no
  /// symlink.
  ///
  /// A `..` in the target removes the previous path segment. That would be wrong if the segment
  /// were a symlink, but it never is: a symlink's parents are real folders, and asaman rejects
  /// targets such as `link/../a`.
  private Optional<String> resolveFirstSymlink(String path) {
    Deque<String> segments = new ArrayDeque<>();
    for (String name : path.split("/")) {
      segments.addLast(name);
      String prefix = String.join("/", segments);
      if (entries.get(prefix) instanceof Entry.Symlink(String target)) {
        segments.removeLast();
        for (String segment : (target + path.substring(prefix.length())).split("/")) {
          switch (segment) {
            case "." -> {}
            case ".." -> segments.pollLast();
            default -> segments.addLast(segment);
          }
        }
        return Optional.of(String.join("/", segments));
      }
    }
    return Optional.empty();
  }

  /// Returns the paths that were added, removed or changed since `earlier`.
  public SortedSet<String> changesFrom(SourceTree earlier) {
    return Stream.concat(entries.keySet().stream(), earlier.entries.keySet().stream())
        .filter(path -> !Objects.equals(entries.get(path), earlier.entries.get(path)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Returns a copy in which these paths are as in `earlier`.
  public SourceTree revert(Collection<String> paths, SourceTree earlier) {
    NavigableMap<String, Entry> newEntries = new TreeMap<>(entries);
    paths.forEach(path -> newEntries.compute(path, (_, _) -> earlier.entries.get(path)));
    // If a patch replaced a file with a directory of the same name, remove the directory's contents
    // so that the file can be restored.
    paths.stream()
        .filter(newEntries::containsKey)
        .forEach(path -> newEntries.subMap(path + "/", true, path + "0", false).clear());
    return new SourceTree(newEntries);
  }

  /// Returns the subtree rooted at `folder`, or this tree if `folder` is the empty string.
  public SourceTree subtree(String folder) {
    if (folder.isEmpty()) {
      return this;
    }
    SortedMap<String, Entry> subtreeEntries = new TreeMap<>();
    entries
        // This range holds all paths inside the folder, because '0' follows '/' in ASCII.
        .subMap(folder + "/", folder + "0")
        .forEach((path, entry) -> subtreeEntries.put(path.substring(folder.length() + 1), entry));
    return new SourceTree(subtreeEntries);
  }
}
