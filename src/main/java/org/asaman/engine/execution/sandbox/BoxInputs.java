package org.asaman.engine.execution.sandbox;

import org.asaman.engine.execution.action.Directory;
import org.asaman.engine.execution.action.Folders;
import org.asaman.engine.execution.action.InputFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.engine.execution.sandbox.Box.Bind;
import org.asaman.engine.execution.action.Directory.Node;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;

/// Turns the inputs of an action into the mounts of its sandbox.
final class BoxInputs {
  final List<Bind> binds = new ArrayList<>();
  final List<Bind> archives = new ArrayList<>();

  private final Store store;
  private final Map<Digest, InputFolder> offered;

  private final Path scratch;

  BoxInputs(Store store, Map<Digest, InputFolder> offered, Path scratch) {
    this.store = store;
    this.offered = offered;

    this.scratch = scratch;
  }

  /// Adds what the working directory at `path` holds.
  void add(Digest inputs, String path) throws IOException {
    for (var input : new Folders(store).read(inputs).entrySet()) {
      String target = "/" + path + "/" + input.getKey();
      switch (input.getValue()) {
        case Node.File(Digest content, boolean _) ->
            binds.add(new Bind(store.path(content), target));
        case Node.Folder(Digest directory) -> addFolder(directory, input.getKey(), target);
        case Node.Link _ -> {}
      }
    }
  }

  private void addFolder(Digest directory, String name, String target) throws IOException {
    Optional<InputFolder> input = Optional.ofNullable(offered.get(directory));
    switch (input.flatMap(InputFolder::here).orElse(null)) {
      case InputFolder.OnDisk(Path folder, SortedMap<String, Path> mounts) -> {
        binds.add(new Bind(folder, target));
        mounts.forEach((below, source) -> binds.add(new Bind(source, target + "/" + below)));
      }
      case InputFolder.Packed(Digest tar) ->
          archives.add(new Bind(store.path(tar), Box.ARCHIVES + name));
      case null -> {
        input.ifPresent(InputFolder::storeFiles);
        new Folders(store).write(directory, scratch.resolve(name));
        binds.add(new Bind(scratch.resolve(name), target));
      }
    }
  }
}
