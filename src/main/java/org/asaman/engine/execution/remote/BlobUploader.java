package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// Uploads the blobs that a server lacks. Each blob is checked and uploaded once per run, however
/// many actions need it.
final class BlobUploader {
  private final CasClient cas;
  private final CacheStore store;

  /// Lets one thread upload at a time, because actions share most of their blobs. That thread still
  /// makes concurrent calls.
  private final ReentrantLock uploadLock = new ReentrantLock();

  private final Set<Digest> blobsOnServer = ConcurrentHashMap.newKeySet();

  /// Digests of the folders that the server is known to have with all their descendants.
  private final Set<Digest> treesOnServer = ConcurrentHashMap.newKeySet();

  BlobUploader(CasClient cas, CacheStore store) {
    this.cas = cas;
    this.store = store;
  }

  /// Uploads the blobs that the server lacks, and blocks until it has them all.
  void uploadMissing(Collection<UploadBlob> blobs) throws InterruptedException {
    uploadLock.lockInterruptibly();
    try {
      Map<Digest, UploadBlob> uncheckedBlobs = new LinkedHashMap<>();
      for (UploadBlob blob : blobs) {
        if (blob.digest().size() > 0 && !blobsOnServer.contains(blob.digest())) {
          uncheckedBlobs.put(blob.digest(), blob);
        }
      }
      cas.upload(cas.findMissing(uncheckedBlobs.values()));
      blobsOnServer.addAll(uncheckedBlobs.keySet());
    } finally {
      uploadLock.unlock();
    }
  }

  /// Uploads whatever the server lacks of an action, its command, its input root and its rootfs.
  ///
  /// @param actionBlob the action as serialized for this server
  /// @param rootfs empty if no rootfs is uploaded with the action
  void uploadAction(Action action, UploadBlob actionBlob, Optional<RootfsManifest> rootfs)
      throws InterruptedException {
    List<UploadBlob> blobs =
        new ArrayList<>(List.of(actionBlob, UploadBlob.of(action.command(), store)));
    Set<Digest> visitedFolders = new HashSet<>();
    collectBlobs(action.inputRoot(), Map.of(), blobs, visitedFolders);
    if (rootfs.isPresent()) {
      collectBlobs(
          rootfs.get().rootfs().digest(), rootfs.get().pathsByDigest(), blobs, visitedFolders);
    }
    uploadMissing(blobs);
    treesOnServer.addAll(visitedFolders);
  }

  private void collectBlobs(
      Digest folder,
      Map<Digest, Path> pathsByDigest,
      List<UploadBlob> blobs,
      Set<Digest> visitedFolders) {
    if (treesOnServer.contains(folder) || !visitedFolders.add(folder)) {
      return;
    }
    blobs.add(UploadBlob.of(folder, store));
    for (Node node : new MerkleTreeStore(store).readEntries(folder).values()) {
      switch (node) {
        case Node.File(Digest content, boolean _) -> {
          Path path = pathsByDigest.get(content);
          blobs.add(path == null ? UploadBlob.of(content, store) : UploadBlob.of(content, path));
        }
        case Node.Folder(Digest subfolder) ->
            collectBlobs(subfolder, pathsByDigest, blobs, visitedFolders);
        case Node.Link _ -> {}
      }
    }
  }

  /// Makes later uploads check every blob again. Call this after the server has lost a blob.
  void invalidate() {
    blobsOnServer.clear();
    treesOnServer.clear();
  }
}
