package org.asaman.engine.execution.action;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// Folders of the store, looked into, changed and laid out; paths are relative and '/'-separated.
public record MerkleTreeStore(CacheStore store) {
  public Optional<Node> at(Digest folder, String path) {
    Optional<Node> found = Optional.of(new Node.Folder(folder));
    for (String name : path.split("/")) {
      found =
          found.flatMap(node ->
              node instanceof Node.Folder(Digest inner)
                  ? Optional.ofNullable(read(inner).get(name))
                  : Optional.empty());
    }
    return found;
  }

  public Optional<Digest> file(Digest folder, String path) {
    return at(folder, path)
        .flatMap(node ->
            node instanceof Node.File(Digest content, boolean _)
                ? Optional.of(content)
                : Optional.empty());
  }

  /// The folder with one more file, in folders that are there already.
  public Digest with(Digest folder, String path, Digest content) {
    SortedMap<String, Node> nodes = read(folder);
    int slash = path.indexOf('/');
    if (slash < 0) {
      nodes.put(path, new Node.File(content));
    } else {
      String name = path.substring(0, slash);
      if (!(nodes.get(name) instanceof Node.Folder(Digest inner))) {
        throw new IllegalArgumentException("no folder " + name);
      }
      nodes.put(name, new Node.Folder(with(inner, path.substring(slash + 1), content)));
    }
    return store.put(new MerkleDirectory(nodes).toBytes());
  }

  /// The folder with what `change` makes of each regular file, by its path and content; a file that
  /// it makes nothing of is left out.
  public Digest changed(Digest folder, BiFunction<String, Digest, Optional<Digest>> change) {
    SortedMap<String, Node> nodes = new TreeMap<>();
    read(folder)
        .forEach((name, node) -> {
          switch (node) {
            case Node.File(Digest content, boolean _) ->
                change.apply(name, content).ifPresent(made -> nodes.put(name, new Node.File(made)));
            case Node.Folder(Digest inner) ->
                nodes.put(
                    name,
                    new Node.Folder(
                        changed(
                            inner, (path, content) -> change.apply(name + "/" + path, content))));
            case Node.Link link -> nodes.put(name, link);
          }
        });
    return store.put(new MerkleDirectory(nodes).toBytes());
  }

  /// Both folders in one. Where both have a file or a link, the upper one counts.
  public Digest merge(Digest lower, Digest upper) {
    SortedMap<String, Node> nodes = read(lower);
    read(upper)
        .forEach((name, node) ->
            nodes.put(
                name,
                nodes.get(name) instanceof Node.Folder(Digest first)
                        && node instanceof Node.Folder(Digest second)
                    ? new Node.Folder(merge(first, second))
                    : node));
    return store.put(new MerkleDirectory(nodes).toBytes());
  }

  /// The paths of all regular files below a subfolder, which is empty for the top.
  public List<String> files(Digest folder, String below) {
    Optional<Node> start =
        below.isEmpty() ? Optional.of(new Node.Folder(folder)) : at(folder, below);
    List<String> paths = new ArrayList<>();
    if (start.orElse(null) instanceof Node.Folder(Digest top)) {
      forEachFile(top, (path, _) -> paths.add(path));
    }
    return paths;
  }

  /// Visits all regular files in a folder and below it, each with its path.
  public void forEachFile(Digest folder, BiConsumer<String, Node.File> visitor) {
    read(folder)
        .forEach((name, node) -> {
          switch (node) {
            case Node.File file -> visitor.accept(name, file);
            case Node.Folder(Digest inner) ->
                forEachFile(inner, (path, file) -> visitor.accept(name + "/" + path, file));
            case Node.Link _ -> {}
          }
        });
  }

  /// Lays a folder out on disk, in a new one.
  ///
  /// Plain files are hard links into the store where the file system has them: what is made here is
  /// to be read, never written.
  public void write(Digest folder, Path target) throws IOException {
    write(folder, target, store::materialize);
  }

  /// Puts a file of the store at a path.
  public interface Placer {
    void place(Digest content, Path target, boolean executable) throws IOException;
  }

  /// The same, with another way to place files.
  public void write(Digest folder, Path target, Placer files) throws IOException {
    FilePermissions.createPublicFolder(target);
    for (var node : read(folder).entrySet()) {
      Path path = target.resolve(node.getKey());
      switch (node.getValue()) {
        case Node.File(Digest content, boolean executable) ->
            files.place(content, path, executable);
        case Node.Folder(Digest inner) -> write(inner, path, files);
        case Node.Link(String to) -> Files.createSymbolicLink(path, Path.of(to));
      }
    }
  }

  /// Whether the store has the listing of a folder, and of all folders below it.
  public boolean hasListings(Digest folder) {
    return store.has(folder)
        && read(folder).values().stream()
            .allMatch(node -> !(node instanceof Node.Folder(Digest inner)) || hasListings(inner));
  }

  public SortedMap<String, Node> read(Digest folder) {
    try {
      return MerkleDirectory.read(store.read(folder)).nodes();
    } catch (IOException e) {
      throw new IllegalStateException("no folder: " + folder, e);
    }
  }
}
