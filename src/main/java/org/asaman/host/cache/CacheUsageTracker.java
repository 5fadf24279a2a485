package org.asaman.host.cache;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.io.function.IORunnable;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.files.PollingFileLocker;

/// Tracks when each cache entry was last used, for LRU eviction.
///
/// On Unix the time of last use is the file's ctime, which a no-op `chmod` updates. Changing the
/// mtime could affect builds, because their inputs are hard links to cached files. On Windows
/// builds get copies, so the mtime is used.
record CacheUsageTracker(Path lockFile) {
  /// The minimum time between two updates of a cache entry's last-use time. The stored time can
  /// therefore be up to an hour too early.
  static final Duration UPDATE_INTERVAL = Duration.ofHours(1);

  private static final String UNIX_ATTRIBUTES = "unix:size,ctime,mode,nlink";

  record EntryAttributes(long size, Instant lastUsed, int mode, int linkCount) {
    static EntryAttributes read(Path path) throws IOException {
      if (!isUnix(path)) {
        BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
        return new EntryAttributes(
            attributes.size(),
            Collections.max(List.of(attributes.creationTime(), attributes.lastModifiedTime()))
                .toInstant(),
            0,
            1);
      }
      Map<String, Object> attributes =
          Files.readAttributes(path, UNIX_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
      return new EntryAttributes(
          attribute(attributes, "size", Long.class),
          attribute(attributes, "ctime", FileTime.class).toInstant(),
          attribute(attributes, "mode", Integer.class),
          attribute(attributes, "nlink", Integer.class));
    }

    private static <T> T attribute(Map<String, Object> attributes, String name, Class<T> type) {
      return type.cast(Objects.requireNonNull(attributes.get(name)));
    }
  }

  /// Marks an entry as used now, and returns its size in bytes.
  ///
  /// @throws java.nio.file.NoSuchFileException if the entry does not exist or was just evicted
  long markUsed(Path path) throws IOException {
    EntryAttributes attributes = EntryAttributes.read(path);
    if (attributes.lastUsed().isBefore(Instant.now().minus(UPDATE_INTERVAL))) {
      runLocked(() -> {
        if (isUnix(path)) {
          Files.setAttribute(
              path, "unix:mode", EntryAttributes.read(path).mode(), LinkOption.NOFOLLOW_LINKS);
        } else {
          Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
        }
      });
    }
    return attributes.size();
  }

  private static boolean isUnix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /// Runs a short action under the cache-wide lock. Meanwhile no other thread or process can update
  /// a last-use time, evict an entry or finish opening the cache.
  void runLocked(IORunnable action) throws IOException {
    synchronized (CacheUsageTracker.class) {
      try (FileChannel channel =
              FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = acquireLock(channel)) {
        action.run();
      }
    }
  }

  private static FileLock acquireLock(FileChannel channel) throws IOException {
    try {
      return PollingFileLocker.acquire(channel);
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while another process cleans the cache");
    }
  }
}
