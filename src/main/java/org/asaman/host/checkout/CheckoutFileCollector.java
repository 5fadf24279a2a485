package org.asaman.host.checkout;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.sdist.SourceTree;

/// Collects the files of a local checkout that will be copied into the build sandbox. File contents
/// are not read until [#readIntoCache], so an oversized checkout is rejected cheaply.
final class CheckoutFileCollector {
  static final String LIMITS_DESCRIPTION = "2 GiB or 100,000 files";

  private final Path root;
  private final DiskCacheStore store;
  private final SortedMap<String, SourceTree.Entry> entries = new TreeMap<>();
  private final SortedMap<String, Path> pendingFiles = new TreeMap<>();
  private final Set<String> executables = new HashSet<>();
  private long totalBytes;

  CheckoutFileCollector(Path root, DiskCacheStore store) {
    this.root = root;
    this.store = store;
  }

  Path root() {
    return root;
  }

  String relativePath(Path path) {
    return PortablePath.relativize(root, path);
  }

  boolean contains(Path path) {
    return entries.containsKey(relativePath(path)) || pendingFiles.containsKey(relativePath(path));
  }

  /// Adds `sourceFile`, which the build will see at `path`. Does nothing unless `sourceFile` is a
  /// regular file.
  void addFile(Path path, Path sourceFile) throws IOException {
    if (Files.isRegularFile(sourceFile, LinkOption.NOFOLLOW_LINKS)
        && pendingFiles.putIfAbsent(relativePath(path), sourceFile) == null) {
      totalBytes += Files.size(sourceFile);
    }
  }

  /// Adds a regular file with an explicit executable bit, for file systems that do not store one.
  void addFile(Path path, Path sourceFile, boolean executable) throws IOException {
    addFile(path, sourceFile);
    if (executable) {
      executables.add(relativePath(path));
    }
  }

  void addText(Path path, String text) {
    entries.put(relativePath(path), new SourceTree.Entry.File(store.putText(text)));
  }

  void addBytes(Path path, byte[] content, boolean executable) {
    totalBytes += content.length;
    entries.put(relativePath(path), new SourceTree.Entry.File(store.put(content), executable));
  }

  DiskCacheStore store() {
    return store;
  }

  void addFolder(Path path) {
    entries.put(relativePath(path), new SourceTree.Entry.Folder());
  }

  void addSymlink(Path path, Path target) {
    addSymlink(path, formatSymlinkTarget(target));
  }

  void addSymlink(Path path, String target) {
    entries.put(relativePath(path), new SourceTree.Entry.Symlink(target));
  }

  /// Formats a symlink target with forward slashes, as git stores it.
  static String formatSymlinkTarget(Path target) {
    return target.toString().replace(File.separatorChar, '/');
  }

  boolean isTooLarge() {
    return totalBytes > ArchiveLimits.DEFAULT.maxUnpackedBytes()
        || pendingFiles.size() + entries.size() > ArchiveLimits.DEFAULT.maxMembers();
  }

  SourceTree readIntoCache() throws IOException {
    for (var file : pendingFiles.entrySet()) {
      entries.put(
          file.getKey(),
          new SourceTree.Entry.File(
              store.putFile(file.getValue()),
              executables.contains(file.getKey())
                  || FilePermissions.isExecutable(file.getValue())));
    }
    return new SourceTree(entries);
  }
}
