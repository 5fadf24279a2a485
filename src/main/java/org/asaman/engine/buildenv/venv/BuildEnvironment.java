package org.asaman.engine.buildenv.venv;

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
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.FolderListing;
import org.asaman.formats.requirements.PortablePath;

/// A build environment: a virtual environment as an immutable tree of files.
///
/// @param digest of the tree alone: equal trees have equal digests, wherever and whenever made
/// @param entries the tree, sorted by path; contents are in its wheels or in the store
public record BuildEnvironment(Digest digest, List<Entry> entries) {
  /// What uv leaves beside the packages.
  private static final Set<String> LEFT_OUT = Set.of(".lock", ".gitignore", "CACHEDIR.TAG");

  /// A file or link of the tree; folders are there with what is in them. Paths are relative and
  /// '/'-separated.
  public sealed interface Entry {
    String path();

    record File(String path, boolean executable, Digest content) implements Entry {}

    record Link(String path, String target) implements Entry {}
  }

  /// Takes a folder into the store, leaving out what says where or when it was made, and bytecode,
  /// which is made where an environment is laid out.
  static BuildEnvironment take(Path folder, CacheStore store) throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Path file : FolderListing.walk(folder)) {
      String path = PortablePath.between(folder, file);
      if (LEFT_OUT.contains(path) || ("/" + path + "/").contains("/__pycache__/")) {
        continue;
      }
      if (Files.isSymbolicLink(file)) {
        entries.add(new Entry.Link(path, Files.readSymbolicLink(file).toString()));
      } else if (!Files.isDirectory(file)) {
        entries.add(new Entry.File(path, FilePermissions.isExecutable(file), store.putFile(file)));
      }
    }
    return of(entries, store);
  }

  /// Of entries with the same path, the last one counts.
  static BuildEnvironment of(List<Entry> entries, CacheStore store) {
    SortedMap<String, Entry> byPath = new TreeMap<>();
    entries.forEach(entry -> byPath.put(entry.path(), entry));
    List<Entry> sorted = List.copyOf(byPath.values());
    return new BuildEnvironment(store.put(listing(sorted)), sorted);
  }

  /// Some entries of an environment. Nothing is stored.
  static BuildEnvironment part(List<Entry> entries) {
    return new BuildEnvironment(Digest.of(listing(entries)), entries);
  }

  /// What [#take] gave, of which the store has at least the listing.
  static BuildEnvironment read(Digest digest, CacheStore store) {
    String listing = store.readText(digest);
    List<String> fields = List.of(listing.split("\0", -1));
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i + 4 < fields.size(); i += 4) {
      String path = fields.get(i + 1);
      String third = fields.get(i + 2);
      entries.add(
          fields.get(i).equals("l")
              ? new Entry.Link(path, third)
              : new Entry.File(
                  path,
                  fields.get(i).equals("x"),
                  new Digest(third, Long.parseLong(fields.get(i + 3)))));
    }
    return new BuildEnvironment(digest, entries);
  }

  /// Returns the digest of each file, by its path in a folder.
  Map<Path, Digest> contents(Path folder) {
    Map<Path, Digest> contents = new HashMap<>();
    for (Entry entry : entries) {
      if (entry instanceof Entry.File file) {
        contents.put(folder.resolve(file.path()), file.content());
      }
    }
    return contents;
  }

  /// The tree as a folder of an action's inputs.
  MerkleTreeBuilder tree() {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    for (Entry entry : entries) {
      switch (entry) {
        case Entry.File(String path, boolean executable, Digest content) ->
            tree.file(path, content, executable);
        case Entry.Link(String path, String target) -> tree.symlink(path, target);
      }
    }
    return tree;
  }

  /// The tree as bytes: of every entry its fields, each ended by a NUL.
  private static byte[] listing(List<Entry> entries) {
    StringBuilder text = new StringBuilder();
    for (Entry entry : entries) {
      List<String> fields =
          switch (entry) {
            case Entry.File(String path, boolean executable, Digest content) ->
                List.of(executable ? "x" : "f", path, content.hash(), "" + content.size());
            case Entry.Link(String path, String target) -> List.of("l", path, target, "");
          };
      fields.forEach(field -> text.append(field).append('\0'));
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}
