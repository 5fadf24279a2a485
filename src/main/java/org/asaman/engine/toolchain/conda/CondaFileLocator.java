package org.asaman.engine.toolchain.conda;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.engine.execution.action.VerifiedDirectoryCache;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.FileDigestCache;
import org.asaman.engine.host.files.FileStatus;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Finds files in the folders of unpacked conda packages, so that the store needs no blob for each.
/// A run checks each file once, before it first uses it.
final class CondaFileLocator {
  private final CacheStore store;
  private final FileDigestCache digests;
  private final Map<Digest, Location> locations = new ConcurrentHashMap<>();
  private final Set<Path> damagedFolders = ConcurrentHashMap.newKeySet();

  /// @param folder that of the whole package
  private record Location(Path folder, String path, boolean hashed) {}

  CondaFileLocator(CacheStore store) {
    this.store = store;
    this.digests = new FileDigestCache(store, "conda packages");
  }

  /// Returns the folders in a part of the store that hold or link the files of packages.
  VerifiedDirectoryCache folders(String part) {
    return new VerifiedDirectoryCache(store, part, digests);
  }

  /// Returns the digest of a package's file.
  Digest digest(Path file) throws IOException {
    return digests.of(file, FileStatus.of(file));
  }

  /// Adds the files of a package.
  ///
  /// @param hashed whether this run has computed `tree` from that very folder
  void add(Digest tree, Path folder, boolean hashed) {
    new MerkleTreeStore(store)
        .forEachFile(
            tree,
            (path, file) ->
                locations.putIfAbsent(file.content(), new Location(folder, path, hashed)));
  }

  /// Links a file of a package to a new path. A blob of the store is copied, so that damage to the
  /// new file leaves the blob intact for the repair.
  void place(Digest content, Path target, boolean executable) throws IOException {
    if (locations.containsKey(content)) {
      CacheStore.link(path(content), target, executable);
    } else {
      FilePermissions.readOnly(Files.copy(store.path(content), target), executable);
    }
  }

  String text(Digest content) {
    Path file = path(content);
    return new String(ExceptionTranslator.read(file, () -> Files.readAllBytes(file)), StandardCharsets.UTF_8);
  }

  /// Makes a blob of each file in a folder, as a cluster needs them.
  void storeBlobs(Digest tree) {
    new MerkleTreeStore(store)
        .forEachFile(
            tree,
            (_, file) -> {
              if (!store.has(file.content())) {
                Digest _ = store.putFile(path(file.content()));
              }
            });
  }

  private Path path(Digest content) {
    Location location = locations.get(content);
    if (location == null) {
      return store.path(content);
    }
    Path file = location.folder().resolve(location.path());
    if (damagedFolders.contains(location.folder())) {
      throw CacheStore.changed(location.folder());
    }
    if (!location.hashed()) {
      if (!ExceptionTranslator.orEmpty(() -> digest(file)).equals(Optional.of(content))) {
        damagedFolders.add(location.folder());
        store.removeFolder(location.folder());
        throw CacheStore.changed(file);
      }
      locations.put(content, new Location(location.folder(), location.path(), /* hashed= */ true));
    }
    return file;
  }
}
