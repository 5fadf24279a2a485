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

/// Brings to a server what it lacks: content is asked for and sent once in a run, however many
/// actions need it.
final class BlobUploader {
  private final CasClient cas;
  private final CacheStore store;

  /// One thread sends at a time, in many calls: most of it the others need too.
  private final ReentrantLock sending = new ReentrantLock();

  /// Content that the server has.
  private final Set<Digest> known = ConcurrentHashMap.newKeySet();

  /// Folders of which it has all that is in them.
  private final Set<Digest> whole = ConcurrentHashMap.newKeySet();

  BlobUploader(CasClient cas, CacheStore store) {
    this.cas = cas;
    this.store = store;
  }

  /// Returns when the server has all of it.
  void ensure(Collection<UploadBlob> blobs) throws InterruptedException {
    sending.lockInterruptibly();
    try {
      Map<Digest, UploadBlob> unknown = new LinkedHashMap<>();
      for (UploadBlob blob : blobs) {
        if (blob.digest().size() > 0 && !known.contains(blob.digest())) {
          unknown.put(blob.digest(), blob);
        }
      }
      cas.send(cas.missing(unknown.values()));
      known.addAll(unknown.keySet());
    } finally {
      sending.unlock();
    }
  }

  /// Returns when the server has all that an action needs: its command, its input root and the root
  /// file system, where that travels.
  ///
  /// @param sent the action's bytes, as the server gets them
  void ensure(Action action, UploadBlob sent, Optional<RootfsManifest> root) throws InterruptedException {
    List<UploadBlob> needed = new ArrayList<>(List.of(sent, UploadBlob.of(action.command(), store)));
    Set<Digest> folders = new HashSet<>();
    add(action.inputRoot(), Map.of(), needed, folders);
    if (root.isPresent()) {
      add(root.get().root().digest(), root.get().places(), needed, folders);
    }
    ensure(needed);
    whole.addAll(folders);
  }

  private void add(
      Digest folder, Map<Digest, Path> places, List<UploadBlob> needed, Set<Digest> folders) {
    if (whole.contains(folder) || !folders.add(folder)) {
      return;
    }
    needed.add(UploadBlob.of(folder, store));
    for (Node node : new MerkleTreeStore(store).read(folder).values()) {
      switch (node) {
        case Node.File(Digest content, boolean _) -> {
          Path place = places.get(content);
          needed.add(place == null ? UploadBlob.of(content, store) : UploadBlob.of(content, place));
        }
        case Node.Folder(Digest inner) -> add(inner, places, needed, folders);
        case Node.Link _ -> {}
      }
    }
  }

  /// Takes nothing for known any more: the server lost some of it.
  void forget() {
    known.clear();
    whole.clear();
  }
}
