package org.asaman.host.cache;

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
import org.asaman.formats.snapshot.UnixFileStat;

/// Caches the digests of files. A file is hashed again only if its size, mtime or ctime has
/// changed.
///
/// The cache is keyed by inode, so all hard links to a file share one entry. If it were keyed by
/// path, each new hard link would invalidate the entries of all other links, because linking
/// changes the file's ctime.
public final class FileDigestCache {
  /// When there are more entries than this, [#save] drops those that the current run has not used.
  private static final int MAX_ENTRIES = 100_000;

  private static final int HASH_CHARS = 64;
  private static final int ENTRY_BYTES = 4 * Long.BYTES + HASH_CHARS;

  private final DiskCacheStore store;
  private final Digest key;
  private final Map<Long, Entry> entries = new HashMap<>();
  private final Set<Long> usedInodes = new HashSet<>();
  private boolean loaded;
  private boolean modified;

  private record Entry(long mtime, long ctime, Digest digest) {}

  /// Opens the digest cache with the given name. Use the same name for folders that share
  /// hard-linked files, so that each file is hashed only once.
  public FileDigestCache(DiskCacheStore store, String name) {
    this.store = store;
    this.key = Digest.ofLines("file digests 1", name);
  }

  /// Returns the digest of a file. Uses the cached digest if the file's size and timestamps are
  /// unchanged, and hashes the file otherwise.
  public Digest digest(Path file, UnixFileStat stat) throws IOException {
    Optional<Digest> cachedDigest = find(stat);
    if (cachedDigest.isPresent()) {
      return cachedDigest.get();
    }
    Digest digest = Digest.ofFile(file);
    put(stat, digest);
    return digest;
  }

  private synchronized Optional<Digest> find(UnixFileStat stat) {
    load();
    usedInodes.add(stat.inode());
    Entry entry = entries.get(stat.inode());
    return entry != null
            && entry.ctime() == stat.ctime()
            && entry.mtime() == stat.mtime()
            && entry.digest().size() == stat.size()
        ? Optional.of(entry.digest())
        : Optional.empty();
  }

  /// Stores the digest of a file that the caller has just written or linked.
  public synchronized void put(UnixFileStat stat, Digest digest) {
    if (stat.hasReliableCtime()) {
      load();
      usedInodes.add(stat.inode());
      entries.put(stat.inode(), new Entry(stat.mtime(), stat.ctime(), digest));
      modified = true;
    }
  }

  private void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    ByteBuffer buffer = ByteBuffer.wrap(store.findValue(key).orElse(new byte[0]));
    byte[] hash = new byte[HASH_CHARS];
    while (buffer.remaining() >= ENTRY_BYTES) {
      buffer.get(hash);
      Digest digest = new Digest(new String(hash, StandardCharsets.US_ASCII), buffer.getLong());
      entries.put(buffer.getLong(), new Entry(buffer.getLong(), buffer.getLong(), digest));
    }
  }

  /// Writes the digests to disk. A concurrent run may overwrite them, which only causes files to be
  /// hashed again.
  public synchronized void save() {
    if (!modified) {
      return;
    }
    if (entries.size() > MAX_ENTRIES) {
      entries.keySet().retainAll(usedInodes);
    }
    ByteBuffer buffer = ByteBuffer.allocate(entries.size() * ENTRY_BYTES);
    entries.forEach((inode, entry) ->
        buffer
            .put(entry.digest().hash().getBytes(StandardCharsets.US_ASCII))
            .putLong(entry.digest().size())
            .putLong(inode)
            .putLong(entry.mtime())
            .putLong(entry.ctime()));
    store.putValue(key, buffer.array());
    modified = false;
  }
}
