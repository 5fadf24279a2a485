package org.asaman.formats.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.CommandScope;

/// The digests that one command has computed, so that it hashes each file once. A digest holds
/// while the file has the same inode, size, mtime and ctime.
public final class FileDigests {
  /// Bounds the memory of a server, whose command never ends.
  private static final int MAX_FILES = 50_000;

  private record Known(UnixFileStat stat, Digest digest) {}

  private final Map<Path, Known> known = new ConcurrentHashMap<>();

  private FileDigests() {}

  private static Map<Path, Known> current() {
    return CommandScope.get(FileDigests.class, FileDigests::new).known;
  }

  public static Digest of(Path file) throws IOException {
    UnixFileStat stat = UnixFileStat.ofTarget(file);
    Known earlier = current().get(file);
    if (earlier != null && earlier.stat().equals(stat)) {
      return earlier.digest();
    }
    boolean revealsNextWrite = stat.revealsNextWrite();
    Digest digest = Digest.ofFile(file);
    if (revealsNextWrite) {
      put(file, new Known(stat, digest));
    }
    return digest;
  }

  /// Notes the digest of a read-only file that asaman has just written or linked.
  public static void remember(Path file, Digest digest) throws IOException {
    put(file, new Known(UnixFileStat.ofTarget(file), digest));
  }

  private static void put(Path file, Known value) {
    if (current().size() >= MAX_FILES) {
      current().clear();
    }
    current().put(file, value);
  }
}
