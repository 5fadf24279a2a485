package org.asaman.cluster;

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
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// Uploads the blobs that a remote build server does not have yet. Remembers which blobs are on the
/// server, so that builds with shared inputs do not query or upload them twice.
final class BlobUploader {
  private final ContentAddressableStorageClient cas;
  private final DiskCacheStore store;

  /// Allows one `uploadMissing` call at a time. Concurrent builds share most of their input files,
  /// and would otherwise upload the same files twice.
  private final ReentrantLock uploadLock = new ReentrantLock();

  private final Set<Digest> blobsOnServer = ConcurrentHashMap.newKeySet();

  /// The digests of folders that are fully uploaded, including all files and subfolders.
  private final Set<Digest> treesOnServer = ConcurrentHashMap.newKeySet();

  BlobUploader(ContentAddressableStorageClient cas, DiskCacheStore store) {
    this.cas = cas;
    this.store = store;
  }

  /// Uploads the blobs that the server lacks, and waits for the uploads to finish.
  void uploadMissing(Collection<UploadableBlob> blobs) throws InterruptedException {
    uploadLock.lockInterruptibly();
    try {
      Map<Digest, UploadableBlob> uncheckedBlobs = new LinkedHashMap<>();
      for (UploadableBlob blob : blobs) {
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

  /// Uploads everything that a remote build needs: its command, its input files and its root file
  /// system, if any. Skips blobs that the server already has.
  void uploadAction(
      BuildAction action, UploadableBlob serializedAction, Optional<RootfsManifest> rootfs)
      throws InterruptedException {
    List<UploadableBlob> blobs =
        new ArrayList<>(List.of(serializedAction, UploadableBlob.of(action.command(), store)));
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
      List<UploadableBlob> blobs,
      Set<Digest> visitedFolders) {
    if (treesOnServer.contains(folder) || !visitedFolders.add(folder)) {
      return;
    }
    blobs.add(UploadableBlob.of(folder, store));
    for (Node node : new MerkleTreeStore(store).readEntries(folder).values()) {
      switch (node) {
        case Node.File(Digest content, boolean _) -> {
          Path path = pathsByDigest.get(content);
          blobs.add(
              path == null ? UploadableBlob.of(content, store) : UploadableBlob.of(content, path));
        }
        case Node.Folder(Digest subfolder) ->
            collectBlobs(subfolder, pathsByDigest, blobs, visitedFolders);
        case Node.Link _ -> {}
      }
    }
  }

  /// Forgets which blobs the server has, so that later uploads ask again. Call this after the
  /// server has evicted a blob.
  void invalidate() {
    blobsOnServer.clear();
    treesOnServer.clear();
  }
}
