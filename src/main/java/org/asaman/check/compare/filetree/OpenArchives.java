package org.asaman.check.compare.filetree;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// Keeps the sdists and wheels of one release open, so that all checks share one reading of each.
/// This class is not thread-safe.
public final class OpenArchives implements AutoCloseable {
  private static final int MAX_IDLE_WHEELS = 8;

  private record Key(String fileName, Path file) {}

  private final DiskCacheStore store;
  private final Map<Key, SdistOrWheelWithGitBlobIds> archives = new LinkedHashMap<>();

  public OpenArchives(DiskCacheStore store) {
    this.store = store;
  }

  /// Opens a file from the cache. Checks its hash, unless it is already open.
  public SdistOrWheelWithGitBlobIds open(String fileName, Digest digest) {
    return open(new Key(fileName, store.unverifiedPath(digest)), () -> store.verifiedPath(digest));
  }

  public SdistOrWheelWithGitBlobIds open(String fileName, Path file) {
    return open(new Key(fileName, file), () -> file);
  }

  private SdistOrWheelWithGitBlobIds open(Key key, Supplier<Path> file) {
    return archives.computeIfAbsent(
        key, _ -> SdistOrWheelWithGitBlobIds.read(key.fileName(), file.get(), store));
  }

  /// Closes all but a few wheels, because a release can have a hundred. Call this when no wheel is
  /// in use.
  public void closeSurplusWheels() {
    List<Key> wheels =
        archives.keySet().stream().filter(key -> key.fileName().endsWith(".whl")).toList();
    wheels.stream()
        .skip(MAX_IDLE_WHEELS)
        .map(archives::remove)
        .forEach(SdistOrWheelWithGitBlobIds::close);
  }

  @Override
  public void close() {
    archives.values().forEach(SdistOrWheelWithGitBlobIds::close);
  }
}
