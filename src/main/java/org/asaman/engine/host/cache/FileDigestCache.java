package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.FileStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.digest.Digest;

/// Caches the digests of many unpacked files in one entry of the store, as git's index does.
///
/// A file is hashed again if its size, mtime or ctime has changed. Entries are by inode, because a
/// new hard link changes the ctime for every folder that shares the file.
public final class FileDigestCache {
  /// Beyond this number, the entries that this run has not used are dropped.
  private static final int MAX_ENTRIES = 100_000;

  private static final int HASH_CHARS = 64;
  private static final int ENTRY_BYTES = 4 * Long.BYTES + HASH_CHARS;

  private final CacheStore store;
  private final Digest key;
  private final Map<Long, Entry> entries = new HashMap<>();
  private final Set<Long> usedInodes = new HashSet<>();
  private boolean loaded;
  private boolean modified;

  private record Entry(long mtime, long ctime, Digest content) {}

  /// @param name the same for all folders that share files
  public FileDigestCache(CacheStore store, String name) {
    this.store = store;
    this.key = Digest.ofLines("file digests 1", name);
  }

  /// Returns the digest of a file, and reads it only if it may have changed.
  public Digest of(Path file, FileStatus status) throws IOException {
    Optional<Digest> cached = find(status);
    if (cached.isPresent()) {
      return cached.get();
    }
    Digest content = Digest.ofFile(file);
    put(status, content);
    return content;
  }

  private synchronized Optional<Digest> find(FileStatus status) {
    load();
    usedInodes.add(status.inode());
    Entry entry = entries.get(status.inode());
    return entry != null
            && entry.ctime() == status.ctime()
            && entry.mtime() == status.mtime()
            && entry.content().size() == status.size()
        ? Optional.of(entry.content())
        : Optional.empty();
  }

  /// Records the digest of a file that the caller has just written or linked.
  public synchronized void put(FileStatus status, Digest content) {
    if (status.revealsChanges()) {
      load();
      usedInodes.add(status.inode());
      entries.put(status.inode(), new Entry(status.mtime(), status.ctime(), content));
      modified = true;
    }
  }

  private void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    ByteBuffer bytes = ByteBuffer.wrap(store.cached(key).orElse(new byte[0]));
    byte[] hash = new byte[HASH_CHARS];
    while (bytes.remaining() >= ENTRY_BYTES) {
      bytes.get(hash);
      Digest content = new Digest(new String(hash, StandardCharsets.US_ASCII), bytes.getLong());
      entries.put(bytes.getLong(), new Entry(bytes.getLong(), bytes.getLong(), content));
    }
  }

  /// Writes the digests to the store. If another run overwrites them, files are only hashed again.
  public synchronized void save() {
    if (!modified) {
      return;
    }
    if (entries.size() > MAX_ENTRIES) {
      entries.keySet().retainAll(usedInodes);
    }
    ByteBuffer bytes = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
    entries.forEach((inode, entry) ->
        bytes
            .put(entry.content().hash().getBytes(StandardCharsets.US_ASCII))
            .putLong(entry.content().size())
            .putLong(inode)
            .putLong(entry.mtime())
            .putLong(entry.ctime()));
    store.cache(key, bytes.array());
    modified = false;
  }
}
