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
import org.asaman.engine.execution.action.Directory.Node;
import org.asaman.engine.execution.action.Folders;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;

/// Brings to a server what it lacks: content is asked for and sent once in a run, however many
/// actions need it.
final class Uploads {
  private final Cas cas;
  private final Store store;

  /// One thread sends at a time, in many calls: most of it the others need too.
  private final ReentrantLock sending = new ReentrantLock();

  /// Content that the server has.
  private final Set<Digest> known = ConcurrentHashMap.newKeySet();

  /// Folders of which it has all that is in them.
  private final Set<Digest> whole = ConcurrentHashMap.newKeySet();

  Uploads(Cas cas, Store store) {
    this.cas = cas;
    this.store = store;
  }

  /// Returns when the server has all of it.
  void ensure(Collection<Blob> blobs) throws InterruptedException {
    sending.lockInterruptibly();
    try {
      Map<Digest, Blob> unknown = new LinkedHashMap<>();
      for (Blob blob : blobs) {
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
  void ensure(Action action, Blob sent, Optional<RootFiles> root) throws InterruptedException {
    List<Blob> needed = new ArrayList<>(List.of(sent, Blob.of(action.command(), store)));
    Set<Digest> folders = new HashSet<>();
    add(action.inputRoot(), Map.of(), needed, folders);
    if (root.isPresent()) {
      add(root.get().root().digest(), root.get().places(), needed, folders);
    }
    ensure(needed);
    whole.addAll(folders);
  }

  private void add(
      Digest folder, Map<Digest, Path> places, List<Blob> needed, Set<Digest> folders) {
    if (whole.contains(folder) || !folders.add(folder)) {
      return;
    }
    needed.add(Blob.of(folder, store));
    for (Node node : new Folders(store).read(folder).values()) {
      switch (node) {
        case Node.File(Digest content, boolean _) -> {
          Path place = places.get(content);
          needed.add(place == null ? Blob.of(content, store) : Blob.of(content, place));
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
