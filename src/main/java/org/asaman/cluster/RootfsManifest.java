package org.asaman.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;

/// An index of the regular files in a root file system, used to upload it to a server.
///
/// @param files the digest of each file, by its path in the rootfs without a leading slash
/// @param pathsByDigest the local file to read for each digest
record RootfsManifest(
    RootfsDirectory rootfs, SortedMap<String, Digest> files, Map<Digest, Path> pathsByDigest) {

  /// Creates the manifest by hashing every file of a root file system. Also saves the resulting
  /// Merkle tree in the cache, so that it can be uploaded to a build server. Throws if the tree
  /// does not match `rootfs.digest()`.
  static RootfsManifest read(RootfsDirectory rootfs, DiskCacheStore store) {
    RootfsManifest manifest = new RootfsManifest(rootfs, new TreeMap<>(), new HashMap<>());
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    try (Stream<Path> paths = Files.walk(rootfs.folder())) {
      for (Path file : paths.skip(1).toList()) {
        manifest.add(file, tree);
      }
    } catch (IOException e) {
      throw invalidRootfs(rootfs, ProblemFormatter.describe(e));
    } catch (UncheckedIOException e) {
      throw invalidRootfs(rootfs, String.valueOf(e.getMessage()));
    }
    if (!tree.store(store).equals(rootfs.digest())) {
      throw invalidRootfs(rootfs, "its files were changed in the cache");
    }
    return manifest;
  }

  private void add(Path file, MerkleTreeBuilder tree) throws IOException {
    String path = rootfs.folder().relativize(file).toString();
    if (Files.isSymbolicLink(file)) {
      tree.addSymlink(path, Files.readSymbolicLink(file).toString());
    } else if (Files.isDirectory(file)) {
      tree.addDirectory(path);
    } else {
      Digest digest = Digest.ofFile(file);
      tree.addFile(path, digest, Files.isExecutable(file));
      files.put(path, digest);
      pathsByDigest.put(digest, file);
    }
  }

  private static AsamanException invalidRootfs(RootfsDirectory rootfs, String cause) {
    return AsamanException.badFile(
        rootfs.folder(),
        Message.of("cannot use the cached root file system")
            .withCause(cause)
            .withDetail(
                "this is asaman's copy of the system that builds run in, which it can recreate")
            .withHints(Hint.of("delete this directory and run the same command again")));
  }
}
