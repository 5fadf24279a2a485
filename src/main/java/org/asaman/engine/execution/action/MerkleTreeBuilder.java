package org.asaman.engine.execution.action;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;

/// A folder in the making, path by path, that becomes [MerkleDirectory] messages in the store.
///
/// Paths are relative and '/'-separated; folders come to be with what is put into them.
public final class MerkleTreeBuilder {
  private final SortedMap<String, Node> nodes = new TreeMap<>();
  private final Map<String, MerkleTreeBuilder> folders = new TreeMap<>();

  /// Adds a file that is not executable.
  public void file(String path, Digest digest) {
    file(path, digest, /* executable= */ false);
  }

  public void file(String path, Digest digest, boolean executable) {
    put(path, new Node.File(digest, executable));
  }

  public void executableFile(String path, Digest digest) {
    file(path, digest, /* executable= */ true);
  }

  public void symlink(String path, String target) {
    put(path, new Node.Link(target));
  }

  public void directory(String path) {
    folder(path);
  }

  /// Puts a folder that is in the store already at a path.
  public void directory(String path, Digest directory) {
    put(path, new Node.Folder(directory));
  }

  /// Stores this folder with all that is in it and returns the digest of its message.
  public Digest store(CacheStore store) {
    return fold(store::put);
  }

  /// Stores only this folder's own message, so that its names can be looked up.
  public Digest storeTop(CacheStore store) {
    folders.forEach((name, tree) -> nodes.put(name, new Node.Folder(tree.digest())));
    return store.put(new MerkleDirectory(nodes).toBytes());
  }

  /// The digest of this folder's message, with nothing stored.
  public Digest digest() {
    return fold(Digest::of);
  }

  private Digest fold(Function<byte[], Digest> keep) {
    folders.forEach((name, tree) -> nodes.put(name, new Node.Folder(tree.fold(keep))));
    return keep.apply(new MerkleDirectory(nodes).toBytes());
  }

  /// Whether a folder of the store is there with all that is in it.
  public static boolean isWhole(Digest folder, CacheStore store) {
    return store.has(folder)
        && new MerkleTreeStore(store).read(folder).values().stream().allMatch(node -> isWhole(node, store));
  }

  private static boolean isWhole(Node node, CacheStore store) {
    return switch (node) {
      case Node.File(Digest content, boolean _) -> store.has(content);
      case Node.Folder(Digest inner) -> isWhole(inner, store);
      case Node.Link _ -> true;
    };
  }

  private void put(String path, Node node) {
    int slash = path.lastIndexOf('/');
    MerkleTreeBuilder parent = slash < 0 ? this : folder(path.substring(0, slash));
    parent.nodes.put(path.substring(slash + 1), node);
  }

  private MerkleTreeBuilder folder(String path) {
    MerkleTreeBuilder tree = this;
    for (String name : path.split("/")) {
      tree = tree.folders.computeIfAbsent(name, _ -> new MerkleTreeBuilder());
    }
    return tree;
  }
}
