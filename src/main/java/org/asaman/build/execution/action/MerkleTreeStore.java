package org.asaman.build.execution.action;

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
import java.util.function.Predicate;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;

/// Reads and edits the directory trees in the cache, and writes them to disk. Each tree is
/// identified by its digest. Paths are relative and '/'-separated.
public record MerkleTreeStore(DiskCacheStore store) {
  public Optional<Node> findNode(Digest folder, String path) {
    Optional<Node> current = Optional.of(new Node.Folder(folder));
    for (String name : path.split("/")) {
      current =
          current.flatMap(node ->
              node instanceof Node.Folder(Digest subdirectory)
                  ? Optional.ofNullable(readEntries(subdirectory).get(name))
                  : Optional.empty());
    }
    return current;
  }

  public Optional<Digest> findFile(Digest folder, String path) {
    return findNode(folder, path).orElse(null) instanceof Node.File file
        ? Optional.of(file.content())
        : Optional.empty();
  }

  /// Adds a file to a copy of the tree `folder`, and returns the copy's digest. The file's parent
  /// directories must already exist.
  public Digest withFile(Digest folder, String path, Digest content) {
    SortedMap<String, Node> nodes = readEntries(folder);
    int slash = path.indexOf('/');
    if (slash < 0) {
      nodes.put(path, new Node.File(content));
    } else {
      String name = path.substring(0, slash);
      if (!(nodes.get(name) instanceof Node.Folder(Digest subdirectory))) {
        throw new IllegalArgumentException("no folder " + name);
      }
      nodes.put(name, new Node.Folder(withFile(subdirectory, path.substring(slash + 1), content)));
    }
    return putDirectory(nodes);
  }

  /// Applies a function to every regular file in a tree, and returns the new tree's digest. No file
  /// in the new tree is executable.
  ///
  /// @param transform maps a file's path and digest to the digest of its new content. An empty
  ///   result removes the file
  public Digest transformFiles(
      Digest folder, BiFunction<String, Digest, Optional<Digest>> transform) {
    SortedMap<String, Node> nodes = new TreeMap<>();
    readEntries(folder)
        .forEach((name, node) -> {
          switch (node) {
            case Node.File(Digest content, boolean _) ->
                transform
                    .apply(name, content)
                    .ifPresent(newContent -> nodes.put(name, new Node.File(newContent)));
            case Node.Folder(Digest subdirectory) ->
                nodes.put(
                    name,
                    new Node.Folder(
                        transformFiles(
                            subdirectory,
                            (path, content) -> transform.apply(name + "/" + path, content))));
            case Node.Link link -> nodes.put(name, link);
          }
        });
    return putDirectory(nodes);
  }

  /// Merges two trees recursively, and returns the new digest. On a conflict, the entry of `upper`
  /// wins.
  public Digest merge(Digest lower, Digest upper) {
    SortedMap<String, Node> nodes = readEntries(lower);
    readEntries(upper)
        .forEach((name, node) ->
            nodes.put(
                name,
                nodes.get(name) instanceof Node.Folder(Digest lowerChild)
                        && node instanceof Node.Folder(Digest upperChild)
                    ? new Node.Folder(merge(lowerChild, upperChild))
                    : node));
    return putDirectory(nodes);
  }

  /// Lists all regular files below `subpath`, relative to it. An empty `subpath` lists the whole
  /// tree.
  public List<String> listFiles(Digest folder, String subpath) {
    Optional<Node> startNode =
        subpath.isEmpty() ? Optional.of(new Node.Folder(folder)) : findNode(folder, subpath);
    List<String> paths = new ArrayList<>();
    if (startNode.orElse(null) instanceof Node.Folder(Digest subdirectory)) {
      forEachFile(subdirectory, (path, _) -> paths.add(path));
    }
    return paths;
  }

  /// Visits every regular file in a tree, with its relative path.
  public void forEachFile(Digest folder, BiConsumer<String, Node.File> visitor) {
    readEntries(folder)
        .forEach((name, node) -> {
          switch (node) {
            case Node.File file -> visitor.accept(name, file);
            case Node.Folder(Digest subdirectory) ->
                forEachFile(subdirectory, (path, file) -> visitor.accept(name + "/" + path, file));
            case Node.Link _ -> {}
          }
        });
  }

  /// Writes a tree to disk, into the new directory `target`.
  ///
  /// Files are hard-linked from the cache where possible, so they must never be modified.
  public void materialize(Digest folder, Path target) throws IOException {
    materialize(folder, target, store::materialize);
  }

  /// Creates a file on disk from a cached blob.
  public interface FileMaterializer {
    void materialize(Digest content, Path target, boolean executable) throws IOException;
  }

  /// Writes a tree into the new directory `target`, using `materializer` to create each file.
  public void materialize(Digest folder, Path target, FileMaterializer materializer)
      throws IOException {
    FilePermissions.createPublicFolder(target);
    for (var node : readEntries(folder).entrySet()) {
      Path path = target.resolve(node.getKey());
      switch (node.getValue()) {
        case Node.File(Digest content, boolean executable) ->
            materializer.materialize(content, path, executable);
        case Node.Folder(Digest subdirectory) -> materialize(subdirectory, path, materializer);
        case Node.Link(String linkTarget) -> Files.createSymbolicLink(path, Path.of(linkTarget));
      }
    }
  }

  /// Returns true if the cache has the listings of `folder` and all its subdirectories. File
  /// contents are not checked.
  public boolean hasAllDirectories(Digest folder) {
    return isCached(folder, _ -> true);
  }

  /// Returns true if the cache has every directory listing of a tree, and `hasFile` accepts the
  /// digest of every file.
  boolean isCached(Digest folder, Predicate<Digest> hasFile) {
    return store.has(folder)
        && readEntries(folder).values().stream()
            .allMatch(node ->
                switch (node) {
                  case Node.File(Digest content, boolean _) -> hasFile.test(content);
                  case Node.Folder(Digest subdirectory) -> isCached(subdirectory, hasFile);
                  case Node.Link _ -> true;
                });
  }

  /// Stores one directory listing in the cache, and returns its digest.
  public Digest putDirectory(SortedMap<String, Node> nodes) {
    return store.put(new MerkleTreeDirectory(nodes).toBytes());
  }

  public SortedMap<String, Node> readEntries(Digest folder) {
    try {
      return MerkleTreeDirectory.parse(store.read(folder)).nodes();
    } catch (IOException e) {
      throw new IllegalStateException("no folder: " + folder, e);
    }
  }

  /// Returns the entries of the subdirectory at `path`, or an empty map if there is no such
  /// directory.
  public SortedMap<String, Node> readEntries(Digest folder, String path) {
    return findNode(folder, path).orElse(null) instanceof Node.Folder(Digest subdirectory)
        ? readEntries(subdirectory)
        : new TreeMap<>();
  }
}
