package org.asaman.build.execution.action;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;

/// Builds a Merkle tree of files and directories, one path at a time.
///
/// Paths are relative and '/'-separated. Parent directories are created implicitly.
public final class MerkleTreeBuilder {
  private final SortedMap<String, Node> nodes = new TreeMap<>();
  private final Map<String, MerkleTreeBuilder> subdirectories = new TreeMap<>();

  /// Adds a file that is not executable.
  public void addFile(String path, Digest digest) {
    addFile(path, digest, /* executable= */ false);
  }

  public void addFile(String path, Digest digest, boolean executable) {
    put(path, new Node.File(digest, executable));
  }

  public void addExecutable(String path, Digest digest) {
    addFile(path, digest, /* executable= */ true);
  }

  public void addSymlink(String path, String target) {
    put(path, new Node.Link(target));
  }

  public void addDirectory(String path) {
    getOrCreateDirectory(path);
  }

  /// Adds an already cached directory by its digest.
  public void addDirectory(String path, Digest directory) {
    put(path, new Node.Folder(directory));
  }

  /// Writes this tree's directory listings to the cache, and returns the root directory's digest.
  public Digest store(DiskCacheStore store) {
    return serializeTree(store::put);
  }

  /// Stores only the root directory's listing in the cache, and returns its digest. This is enough
  /// to look up top-level files.
  public Digest storeTopLevel(DiskCacheStore store) {
    subdirectories.forEach((name, tree) -> nodes.put(name, new Node.Folder(tree.digest())));
    return store.put(new MerkleTreeDirectory(nodes).toBytes());
  }

  /// Computes the root digest without storing anything.
  public Digest digest() {
    return serializeTree(Digest::of);
  }

  private Digest serializeTree(Function<byte[], Digest> toDigest) {
    subdirectories.forEach(
        (name, tree) -> nodes.put(name, new Node.Folder(tree.serializeTree(toDigest))));
    return toDigest.apply(new MerkleTreeDirectory(nodes).toBytes());
  }

  /// Returns true if the cache contains a directory and all files and subdirectories below it.
  public static boolean isFullyCached(Digest folder, DiskCacheStore store) {
    return new MerkleTreeStore(store).isCached(folder, store::has);
  }

  private void put(String path, Node node) {
    int slash = path.lastIndexOf('/');
    MerkleTreeBuilder parent = slash < 0 ? this : getOrCreateDirectory(path.substring(0, slash));
    parent.nodes.put(path.substring(slash + 1), node);
  }

  private MerkleTreeBuilder getOrCreateDirectory(String path) {
    MerkleTreeBuilder tree = this;
    for (String name : path.split("/")) {
      tree = tree.subdirectories.computeIfAbsent(name, _ -> new MerkleTreeBuilder());
    }
    return tree;
  }
}
