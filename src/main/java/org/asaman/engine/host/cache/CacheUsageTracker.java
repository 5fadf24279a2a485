package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.FileLocks;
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
import java.util.concurrent.CancellationException;
import org.apache.commons.io.function.IORunnable;

/// When the files and folders of a store were used last.
///
/// On Unix, that is the time at which the system says that an entry itself was changed. Setting the
/// permissions that it has sets this time, and nothing that a build could read. On Windows builds
/// get copies, so the time of modification serves.
record CacheUsageTracker(Path lockFile) {
  /// Uses are noted so often at most: what was used later than that may look as old as this.
  static final Duration NOTED = Duration.ofHours(1);

  private static final String FACTS = "unix:size,ctime,mode,nlink";

  /// What is known of an entry.
  record Facts(long size, Instant used, int mode, int links) {
    static Facts of(Path path) throws IOException {
      if (!isUnix(path)) {
        BasicFileAttributes facts = Files.readAttributes(path, BasicFileAttributes.class);
        return new Facts(
            facts.size(),
            Collections.max(List.of(facts.creationTime(), facts.lastModifiedTime())).toInstant(),
            0,
            1);
      }
      Map<String, Object> facts = Files.readAttributes(path, FACTS, LinkOption.NOFOLLOW_LINKS);
      return new Facts(
          fact(facts, "size", Long.class),
          fact(facts, "ctime", FileTime.class).toInstant(),
          fact(facts, "mode", Integer.class),
          fact(facts, "nlink", Integer.class));
    }

    private static <T> T fact(Map<String, Object> facts, String name, Class<T> type) {
      return type.cast(Objects.requireNonNull(facts.get(name)));
    }
  }

  /// Notes that an entry is in use from now on, and gives its size.
  ///
  /// @throws java.nio.file.NoSuchFileException if it is not there, or was removed just now
  long note(Path path) throws IOException {
    Facts facts = Facts.of(path);
    if (facts.used().isBefore(Instant.now().minus(NOTED))) {
      alone(() -> {
        if (isUnix(path)) {
          Files.setAttribute(path, "unix:mode", Facts.of(path).mode(), LinkOption.NOFOLLOW_LINKS);
        } else {
          Files.setLastModifiedTime(path, FileTime.from(Instant.now()));
        }
      });
    }
    return facts.size();
  }

  private static boolean isUnix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /// Does a short step while nobody, in no process, notes a use, takes something away or begins a
  /// run.
  void alone(IORunnable step) throws IOException {
    synchronized (CacheUsageTracker.class) {
      try (FileChannel channel =
              FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = locked(channel)) {
        step.run();
      }
    }
  }

  private static FileLock locked(FileChannel channel) throws IOException {
    try {
      return FileLocks.await(channel);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted while another process cleans the cache");
    }
  }
}
