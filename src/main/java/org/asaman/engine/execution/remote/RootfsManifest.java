package org.asaman.engine.execution.remote;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;

/// The regular files of a root file system; the messages of its folders are in the store.
///
/// @param files the digest of each file, by its path in the root without a leading '/'
/// @param places where content is, by its digest
record RootfsManifest(RootfsDirectory root, SortedMap<String, Digest> files, Map<Digest, Path> places) {

  /// Reads the whole root, which has to be what its digest says.
  static RootfsManifest read(RootfsDirectory root, CacheStore store) {
    RootfsManifest found = new RootfsManifest(root, new TreeMap<>(), new HashMap<>());
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    try (Stream<Path> all = Files.walk(root.folder())) {
      for (Path file : all.skip(1).toList()) {
        found.add(file, tree);
      }
    } catch (IOException e) {
      throw unusable(root, "cannot be read (" + ProblemFormatter.why(e) + ")");
    } catch (UncheckedIOException e) {
      throw unusable(root, "cannot be read (" + e.getMessage() + ")");
    }
    if (!tree.store(store).equals(root.digest())) {
      throw unusable(root, "was changed in the cache");
    }
    return found;
  }

  private void add(Path file, MerkleTreeBuilder tree) throws IOException {
    String path = root.folder().relativize(file).toString();
    if (Files.isSymbolicLink(file)) {
      tree.symlink(path, Files.readSymbolicLink(file).toString());
    } else if (Files.isDirectory(file)) {
      tree.directory(path);
    } else {
      Digest digest = Digest.ofFile(file);
      tree.file(path, digest, Files.isExecutable(file));
      files.put(path, digest);
      places.put(digest, file);
    }
  }

  private static AsamanException unusable(RootfsDirectory root, String what) {
    return AsamanException.badFile(root.folder(), what, "remove it and run the same command again");
  }
}
