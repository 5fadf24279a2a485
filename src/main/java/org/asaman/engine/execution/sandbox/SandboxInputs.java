package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.MerkleDirectory;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.execution.action.LazyInputDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.engine.execution.sandbox.SandboxSpec.Bind;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// Turns the inputs of an action into the mounts of its sandbox.
final class SandboxInputs {
  final List<Bind> binds = new ArrayList<>();
  final List<Bind> archives = new ArrayList<>();

  private final CacheStore store;
  private final Map<Digest, LazyInputDirectory> offered;

  private final Path scratch;

  SandboxInputs(CacheStore store, Map<Digest, LazyInputDirectory> offered, Path scratch) {
    this.store = store;
    this.offered = offered;

    this.scratch = scratch;
  }

  /// Adds what the working directory at `path` holds.
  void add(Digest inputs, String path) throws IOException {
    for (var input : new MerkleTreeStore(store).read(inputs).entrySet()) {
      String target = "/" + path + "/" + input.getKey();
      switch (input.getValue()) {
        case Node.File(Digest content, boolean _) ->
            binds.add(new Bind(store.verifiedPath(content), target));
        case Node.Folder(Digest directory) -> addFolder(directory, input.getKey(), target);
        case Node.Link _ -> {}
      }
    }
  }

  private void addFolder(Digest directory, String name, String target) throws IOException {
    Optional<LazyInputDirectory> input = Optional.ofNullable(offered.get(directory));
    switch (input.flatMap(LazyInputDirectory::here).orElse(null)) {
      case LazyInputDirectory.OnDisk(Path folder, SortedMap<String, Path> mounts) -> {
        binds.add(new Bind(folder, target));
        mounts.forEach((below, source) -> binds.add(new Bind(source, target + "/" + below)));
      }
      case LazyInputDirectory.Packed(Digest tar) ->
          archives.add(new Bind(store.verifiedPath(tar), SandboxSpec.ARCHIVES + name));
      case null -> {
        input.ifPresent(LazyInputDirectory::storeFiles);
        new MerkleTreeStore(store).write(directory, scratch.resolve(name));
        binds.add(new Bind(scratch.resolve(name), target));
      }
    }
  }
}
