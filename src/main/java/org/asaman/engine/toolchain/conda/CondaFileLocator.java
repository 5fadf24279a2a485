package org.asaman.engine.toolchain.conda;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.VerifiedDirectoryCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.files.FileStatus;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Locates files by digest in the folders of unpacked conda packages, so that the cache need not
/// also store each file as a blob. A file's hash is verified once per run, before its first use.
final class CondaFileLocator {
  private final CacheStore store;
  private final FileDigestCache digestCache;
  private final Map<Digest, Location> locations = new ConcurrentHashMap<>();
  private final Set<Path> damagedFolders = ConcurrentHashMap.newKeySet();

  private record Location(Path packageFolder, String path, boolean verified) {}

  CondaFileLocator(CacheStore store) {
    this.store = store;
    this.digestCache = new FileDigestCache(store, "conda packages");
  }

  /// Returns a cache for directories that contain or hard-link package files.
  ///
  /// @param cacheSubfolder where the directories are stored, such as `trees` or `roots`
  VerifiedDirectoryCache directoryCache(String cacheSubfolder) {
    return new VerifiedDirectoryCache(store, cacheSubfolder, digestCache);
  }

  Digest digest(Path file) throws IOException {
    return digestCache.digest(file, FileStatus.of(file));
  }

  /// Registers the files of the package that is unpacked in `folder`.
  ///
  /// @param verified true if this run has already hashed `folder` and found that it matches `tree`
  void addPackage(Digest tree, Path folder, boolean verified) {
    new MerkleTreeStore(store)
        .forEachFile(
            tree,
            (path, file) ->
                locations.putIfAbsent(file.content(), new Location(folder, path, verified)));
  }

  /// Creates `target` as a hard link to the package file with this digest. Content that exists only
  /// as a cached blob is copied instead, so that a corrupted `target` can be restored from the
  /// blob.
  void materialize(Digest content, Path target, boolean executable) throws IOException {
    if (locations.containsKey(content)) {
      CacheStore.linkOrCopy(locate(content), target, executable);
    } else {
      FilePermissions.makeReadOnly(Files.copy(store.verifiedPath(content), target), executable);
    }
  }

  String readText(Digest content) {
    Path file = locate(content);
    return new String(
        ExceptionTranslator.read(file, () -> Files.readAllBytes(file)), StandardCharsets.UTF_8);
  }

  /// Stores every file of `tree` as a blob in the cache, as remote execution requires.
  void storeBlobs(Digest tree) {
    new MerkleTreeStore(store)
        .forEachFile(
            tree,
            (_, file) -> {
              if (!store.has(file.content())) {
                Digest _ = store.putFile(locate(file.content()));
              }
            });
  }

  /// Returns the path of the file with this digest. If a package file is corrupt, evicts the whole
  /// package from the cache and throws.
  private Path locate(Digest content) {
    Location location = locations.get(content);
    if (location == null) {
      return store.verifiedPath(content);
    }
    Path file = location.packageFolder().resolve(location.path());
    if (damagedFolders.contains(location.packageFolder())) {
      throw CacheStore.corruptionError(location.packageFolder());
    }
    if (!location.verified()) {
      if (!ExceptionTranslator.tryRead(() -> digest(file)).equals(Optional.of(content))) {
        damagedFolders.add(location.packageFolder());
        store.removeFolder(location.packageFolder());
        throw CacheStore.corruptionError(file);
      }
      locations.put(
          content, new Location(location.packageFolder(), location.path(), /* verified= */ true));
    }
    return file;
  }
}
