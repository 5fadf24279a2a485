package org.asaman.engine.execution.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.execution.action.MerkleDirectory.Node;
import org.asaman.engine.execution.sandbox.ArchiveExtractor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.Digest;

/// The members of a root as they come: their digest, and on demand a copy of them.
///
/// Modes are reduced to whether a file is executable; of folders that no box shows only the folder
/// itself is kept.
final class RootfsTreeBuilder implements ArchiveMemberSink {
  private final Optional<ArchiveExtractor> copy;
  private final MerkleTreeBuilder tree = new MerkleTreeBuilder();
  private final Map<String, Node.File> files = new HashMap<>();

  /// @param copy an empty folder to write the members to, if they are to be written
  RootfsTreeBuilder(Optional<Path> copy) throws IOException {
    this.copy = copy.map(folder -> new ArchiveExtractor(new ConfinedDirectory(folder)));
    if (copy.isPresent()) {
      FilePermissions.makeTraversable(copy.get());
    }
  }

  /// Whether what is at a path is part of a root.
  static boolean holds(String path) {
    int slash = path.indexOf('/');
    return slash < 0 || !RootfsDirectory.NOT_SHOWN.contains(path.substring(0, slash));
  }

  /// Returns the digest of each file, by its path in a folder.
  Map<Path, Digest> contents(Path folder) {
    return files.entrySet().stream()
        .collect(
            Collectors.toMap(
                file -> folder.resolve(file.getKey()), file -> file.getValue().content()));
  }

  Digest digest() {
    return tree.digest();
  }

  @Override
  public void directory(String path) {
    if (holds(path)) {
      tree.directory(path);
      copy.ifPresent(writer -> writer.directory(path));
    }
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    if (!holds(path)) {
      return;
    }
    try (OutputStream out =
        copy.isPresent() ? copy.get().newFile(path, executable) : OutputStream.nullOutputStream()) {
      add(path, new Node.File(Digest.copy(content, out), executable));
    }
  }

  private void add(String path, Node.File file) {
    files.put(path, file);
    tree.file(path, file.content(), file.executable());
  }

  @Override
  public void symlink(String path, String target) {
    if (holds(path)) {
      tree.symlink(path, target);
      copy.ifPresent(writer -> writer.symlink(path, target));
    }
  }

  @Override
  public void hardLink(String path, String existing) {
    if (!holds(path)) {
      return;
    }
    Node.File known = files.get(existing);
    if (known == null) {
      throw new UncheckedIOException(
          new IOException(
              path + " is a hard link to " + existing + ", which is not part of a root"));
    }
    add(path, known);
    copy.ifPresent(writer -> writer.hardLink(path, existing));
  }
}
