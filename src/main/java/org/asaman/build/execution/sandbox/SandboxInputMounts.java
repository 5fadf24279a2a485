package org.asaman.build.execution.sandbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.execution.sandbox.SandboxSpec.BindMount;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// Collects the bind mounts that make a build's input files visible in its sandbox.
final class SandboxInputMounts {
  final List<BindMount> binds = new ArrayList<>();
  final List<BindMount> archives = new ArrayList<>();

  private final DiskCacheStore store;
  private final Map<Digest, LazyBuildInputDirectory> lazyInputs;

  private final Path scratch;

  SandboxInputMounts(
      DiskCacheStore store, Map<Digest, LazyBuildInputDirectory> lazyInputs, Path scratch) {
    this.store = store;
    this.lazyInputs = lazyInputs;

    this.scratch = scratch;
  }

  /// Adds the mounts that make a build's input files appear in the sandbox's working directory.
  ///
  /// @param inputs the digest of the directory that holds the input files
  void add(Digest inputs, String workingDirectory) throws IOException {
    for (var input : new MerkleTreeStore(store).readEntries(inputs).entrySet()) {
      String target = "/" + workingDirectory + "/" + input.getKey();
      switch (input.getValue()) {
        case Node.File(Digest content, boolean _) ->
            binds.add(new BindMount(store.verifiedPath(content), target));
        case Node.Folder(Digest directory) -> addFolder(directory, input.getKey(), target);
        case Node.Link _ -> {}
      }
    }
  }

  private void addFolder(Digest directory, String name, String target) throws IOException {
    Optional<LazyBuildInputDirectory> lazyInput = Optional.ofNullable(lazyInputs.get(directory));
    switch (lazyInput.flatMap(LazyBuildInputDirectory::localForm).orElse(null)) {
      case LazyBuildInputDirectory.OnDisk(Path folder, SortedMap<String, Path> mounts) -> {
        binds.add(new BindMount(folder, target));
        mounts.forEach((relativePath, source) ->
            binds.add(new BindMount(source, target + "/" + relativePath)));
      }
      case LazyBuildInputDirectory.TarArchive(Digest tar) ->
          archives.add(
              new BindMount(store.verifiedPath(tar), SandboxSpec.ARCHIVE_DIRECTORY + name));
      case null -> {
        lazyInput.ifPresent(LazyBuildInputDirectory::storeFiles);
        new MerkleTreeStore(store).materialize(directory, scratch.resolve(name));
        binds.add(new BindMount(scratch.resolve(name), target));
      }
    }
  }
}
