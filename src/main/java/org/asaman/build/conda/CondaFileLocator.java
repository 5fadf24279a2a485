package org.asaman.build.conda;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.build.execution.action.ExtractedDirectoryCache;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDigestCache;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.files.FilePermissions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Looks up files by hash in the folders of unpacked conda packages. The files can then be used in
/// place, without copying them into the content-addressed cache.
///
/// Each file's hash is verified the first time that a run uses the file.
final class CondaFileLocator {
  private final DiskCacheStore store;
  private final MerkleTreeStore treeStore;
  private final FileDigestCache digestCache;
  private final Map<Digest, Location> locations = new ConcurrentHashMap<>();
  private final Set<Path> corruptFolders = ConcurrentHashMap.newKeySet();

  private record Location(Path packageFolder, String path, boolean verified) {}

  CondaFileLocator(DiskCacheStore store) {
    this.store = store;
    this.treeStore = new MerkleTreeStore(store);
    this.digestCache = new FileDigestCache(store, "conda packages");
  }

  /// Returns the part of asaman's cache that holds extracted conda files.
  ///
  /// @param cacheSubfolder `trees` for unpacked packages, or `roots` for root file systems
  ExtractedDirectoryCache directoryCache(String cacheSubfolder) {
    return new ExtractedDirectoryCache(store, cacheSubfolder, digestCache);
  }

  Digest digest(Path file) throws IOException {
    return digestCache.digest(file, UnixFileStat.of(file));
  }

  /// Registers the files of an unpacked conda package, so that each file can later be found by its
  /// hash.
  ///
  /// @param tree the digest of the package's directory listing
  /// @param verified true if this run has already checked the files' hashes
  void addPackage(Digest tree, Path folder, boolean verified) {
    treeStore.forEachFile(
        tree,
        (path, file) ->
            locations.putIfAbsent(file.content(), new Location(folder, path, verified)));
  }

  /// Writes a toolchain's file tree or root file system to the cache folder
  /// `cacheSubfolder/DIGEST`, and returns that folder. Files from conda packages are hard-linked to
  /// save disk space.
  Path materializeTree(Digest tree, String cacheSubfolder) {
    try (ScratchFolder scratch = store.createScratchFolder("toolchain")) {
      Path folder = scratch.resolve("tree");
      Map<Path, Digest> digestsByPath = new HashMap<>();
      treeStore.materialize(
          tree,
          folder,
          (content, target, executable) -> {
            materialize(content, target, executable);
            digestsByPath.put(target, content);
          });
      return directoryCache(cacheSubfolder).put(folder, tree.hash(), digestsByPath);
    } catch (IOException e) {
      throw AsamanException.badFile(
          store.root(),
          "failed to install the compiler toolchain into the cache",
          e,
          DiskCacheStore.ioErrorHints());
    }
  }

  /// Creates the file `target` with the given content. If an unpacked conda package has an
  /// identical file, hard-links that file where possible.
  ///
  /// If no package has the file, copies the blob from the cache. Blobs are not hard-linked, because
  /// a write to `target` would then corrupt them.
  private void materialize(Digest content, Path target, boolean executable) throws IOException {
    if (locations.containsKey(content)) {
      DiskCacheStore.linkOrCopy(locate(content), target, executable);
    } else {
      FilePermissions.makeReadOnly(Files.copy(store.verifiedPath(content), target), executable);
    }
  }

  String readText(Digest content) {
    Path file = locate(content);
    return new String(
        ExceptionTranslator.read(file, () -> Files.readAllBytes(file)), StandardCharsets.UTF_8);
  }

  /// Parses the `info/index.json` of a package. Returns a missing node if `tree` has no such file.
  JsonNode readIndex(Digest tree) {
    return JsonMapper.shared()
        .readTree(treeStore.findFile(tree, "info/index.json").map(this::readText).orElse(""));
  }

  /// Copies every file of `tree` into the content-addressed cache, as remote execution requires.
  void storeBlobs(Digest tree) {
    treeStore.forEachFile(
        tree,
        (_, file) -> {
          if (!store.has(file.content())) {
            Digest _ = store.putFile(locate(file.content()));
          }
        });
  }

  /// Returns the path of the cached file with this digest. If the file is corrupt, removes the
  /// conda package that contains it from the cache, and throws.
  private Path locate(Digest content) {
    Location location = locations.get(content);
    if (location == null) {
      return store.verifiedPath(content);
    }
    Path file = location.packageFolder().resolve(location.path());
    if (corruptFolders.contains(location.packageFolder())) {
      throw DiskCacheStore.corruptionError(location.packageFolder());
    }
    if (!location.verified()) {
      if (!ExceptionTranslator.tryRead(() -> digest(file)).equals(Optional.of(content))) {
        corruptFolders.add(location.packageFolder());
        store.removeFolder(location.packageFolder());
        throw DiskCacheStore.corruptionError(file);
      }
      locations.put(
          content, new Location(location.packageFolder(), location.path(), /* verified= */ true));
    }
    return file;
  }
}
