package org.asaman.build.buildenv.venv;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.files.FilePermissions;

/// An immutable list of the files in a build's virtual environment. It holds paths and hashes; the
/// contents stay in the wheels or in the cache.
///
/// @param digest the hash of the list, which does not depend on where or when the environment was
///   created
/// @param entries the files and symlinks, sorted by path
public record BuildEnvironment(Digest digest, List<Entry> entries) {
  /// Bookkeeping files that uv creates in a virtual environment.
  private static final Set<String> IGNORED_FILES = Set.of(".lock", ".gitignore", "CACHEDIR.TAG");

  /// A file or symlink, with a relative, slash-separated path. Folders are implied by the paths.
  public sealed interface Entry {
    String path();

    record File(String path, boolean executable, Digest content) implements Entry {}

    record Symlink(String path, String target) implements Entry {}
  }

  /// Copies the files of a virtual environment into the cache, and returns a list of them.
  ///
  /// Skips uv's bookkeeping files, which are not reproducible. Also skips `__pycache__`, because
  /// bytecode is compiled in a later step.
  static BuildEnvironment snapshot(Path folder, DiskCacheStore store) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Path file : DirectoryLister.walk(folder)) {
      String path = PortablePath.relativize(folder, file);
      if (IGNORED_FILES.contains(path) || ("/" + path + "/").contains("/__pycache__/")) {
        continue;
      }
      if (Files.isSymbolicLink(file)) {
        entries.add(new Entry.Symlink(path, Files.readSymbolicLink(file).toString()));
      } else if (!Files.isDirectory(file)) {
        entries.add(new Entry.File(path, FilePermissions.isExecutable(file), store.putFile(file)));
      }
    }
    return of(entries, store);
  }

  /// Sorts the entries by path, and stores the resulting file list in the cache. If several entries
  /// have the same path, the last one wins.
  static BuildEnvironment of(List<Entry> entries, DiskCacheStore store) {
    SortedMap<String, Entry> byPath = new TreeMap<>();
    entries.forEach(entry -> byPath.put(entry.path(), entry));
    List<Entry> sorted = List.copyOf(byPath.values());
    return new BuildEnvironment(store.put(serialize(sorted)), sorted);
  }

  /// Creates an in-memory [BuildEnvironment] from some of a virtual environment's files, such as
  /// the files of one package.
  static BuildEnvironment ofSubset(List<Entry> entries) {
    return new BuildEnvironment(Digest.of(serialize(entries)), entries);
  }

  /// Loads the list of a virtual environment's files from the cache. The files themselves may be
  /// missing from the cache.
  static BuildEnvironment read(Digest digest, DiskCacheStore store) {
    String listing = store.readText(digest);
    List<String> fields = List.of(listing.split("\0", -1));
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i + 4 < fields.size(); i += 4) {
      String path = fields.get(i + 1);
      String hashOrTarget = fields.get(i + 2);
      entries.add(
          fields.get(i).equals("l")
              ? new Entry.Symlink(path, hashOrTarget)
              : new Entry.File(
                  path,
                  fields.get(i).equals("x"),
                  new Digest(hashOrTarget, Long.parseLong(fields.get(i + 3)))));
    }
    return new BuildEnvironment(digest, entries);
  }

  /// Returns the digest of each file, keyed by its path resolved against `folder`.
  Map<Path, Digest> fileDigests(Path folder) {
    Map<Path, Digest> digests = new HashMap<>();
    for (Entry entry : entries) {
      if (entry instanceof Entry.File file) {
        digests.put(folder.resolve(file.path()), file.content());
      }
    }
    return digests;
  }

  /// Converts the file list to a Merkle tree, the format for input directories in Bazel's Remote
  /// Execution API.
  MerkleTreeBuilder toMerkleTree() {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    for (Entry entry : entries) {
      switch (entry) {
        case Entry.File(String path, boolean executable, Digest content) ->
            tree.addFile(path, content, executable);
        case Entry.Symlink(String path, String target) -> tree.addSymlink(path, target);
      }
    }
    return tree;
  }

  /// Serializes each entry as four NUL-terminated fields: type, path, hash or symlink target, and
  /// size.
  private static byte[] serialize(List<Entry> entries) {
    StringBuilder text = new StringBuilder();
    for (Entry entry : entries) {
      List<String> fields =
          switch (entry) {
            case Entry.File(String path, boolean executable, Digest content) ->
                List.of(executable ? "x" : "f", path, content.hash(), "" + content.size());
            case Entry.Symlink(String path, String target) -> List.of("l", path, target, "");
          };
      fields.forEach(field -> text.append(field).append('\0'));
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}
