package org.asaman.engine.source.checkout;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.source.sdist.SourceTree;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.requirements.PortablePath;

/// Collects what a build sees of a checkout. Files are read only once it is known that they fit.
final class CheckoutSnapshot {
  static final String LIMITS = "2 GiB or 100,000 files";

  private final Path top;
  private final CacheStore store;
  private final SortedMap<String, SourceTree.Entry> entries = new TreeMap<>();
  private final SortedMap<String, Path> files = new TreeMap<>();
  private final Set<String> executables = new HashSet<>();
  private long bytes;

  CheckoutSnapshot(Path top, CacheStore store) {
    this.top = top;
    this.store = store;
  }

  Path top() {
    return top;
  }

  String name(Path place) {
    return PortablePath.between(top, place);
  }

  boolean has(Path place) {
    return entries.containsKey(name(place)) || files.containsKey(name(place));
  }

  /// Adds a regular file; anything else is skipped.
  void file(Path place, Path content) throws IOException {
    if (Files.isRegularFile(content, LinkOption.NOFOLLOW_LINKS)
        && files.putIfAbsent(name(place), content) == null) {
      bytes += Files.size(content);
    }
  }

  /// The same where the file system does not know what is executable.
  void file(Path place, Path content, boolean executable) throws IOException {
    file(place, content);
    if (executable) {
      executables.add(name(place));
    }
  }

  void text(Path place, String text) {
    entries.put(name(place), new SourceTree.Entry.File(store.putText(text)));
  }

  void content(Path place, byte[] content, boolean executable) {
    bytes += content.length;
    entries.put(name(place), new SourceTree.Entry.File(store.put(content), executable));
  }

  CacheStore store() {
    return store;
  }

  void folder(Path place) {
    entries.put(name(place), new SourceTree.Entry.Folder());
  }

  void link(Path place, Path target) {
    link(place, text(target));
  }

  void link(Path place, String target) {
    entries.put(name(place), new SourceTree.Entry.Link(target));
  }

  /// The target of a link, as git stores it.
  static String text(Path target) {
    return target.toString().replace(File.separatorChar, '/');
  }

  boolean isTooLarge() {
    return bytes > ArchiveLimits.DEFAULT.maxUnpackedBytes()
        || files.size() + entries.size() > ArchiveLimits.DEFAULT.maxMembers();
  }

  SourceTree read() throws IOException {
    for (var file : files.entrySet()) {
      entries.put(
          file.getKey(),
          new SourceTree.Entry.File(
              store.putFile(file.getValue()),
              executables.contains(file.getKey()) || FilePermissions.isExecutable(file.getValue())));
    }
    return new SourceTree(entries);
  }
}
