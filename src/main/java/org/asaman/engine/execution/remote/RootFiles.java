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
import org.asaman.engine.execution.sandbox.RootFolder;
import org.asaman.engine.execution.action.Tree;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;

/// The regular files of a root file system; the messages of its folders are in the store.
///
/// @param files the digest of each file, by its path in the root without a leading '/'
/// @param places where content is, by its digest
record RootFiles(RootFolder root, SortedMap<String, Digest> files, Map<Digest, Path> places) {

  /// Reads the whole root, which has to be what its digest says.
  static RootFiles read(RootFolder root, Store store) {
    RootFiles found = new RootFiles(root, new TreeMap<>(), new HashMap<>());
    Tree tree = new Tree();
    try (Stream<Path> all = Files.walk(root.folder())) {
      for (Path file : all.skip(1).toList()) {
        found.add(file, tree);
      }
    } catch (IOException e) {
      throw unusable(root, "cannot be read (" + Wording.why(e) + ")");
    } catch (UncheckedIOException e) {
      throw unusable(root, "cannot be read (" + e.getMessage() + ")");
    }
    if (!tree.store(store).equals(root.digest())) {
      throw unusable(root, "was changed in the cache");
    }
    return found;
  }

  private void add(Path file, Tree tree) throws IOException {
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

  private static AsamanException unusable(RootFolder root, String what) {
    return AsamanException.badFile(root.folder(), what, "remove it and run the same command again");
  }
}
