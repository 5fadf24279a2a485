package org.asaman.build.execution.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.build.execution.sandbox.ArchiveExtractor;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.formats.archive.ArchiveMemberSink;
import org.asaman.formats.digest.Digest;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;

/// Computes the Merkle digest of a root file system, and optionally copies the files to a folder.
///
/// Of a file's permissions, only the executable bit is kept. Folders such as `/proc` and `/tmp` are
/// left empty, because builds never see their contents.
final class RootfsMerkleTreeBuilder implements ArchiveMemberSink {
  private final Optional<ArchiveExtractor> extractor;
  private final MerkleTreeBuilder tree = new MerkleTreeBuilder();
  private final Map<String, Node.File> files = new HashMap<>();

  /// Starts an empty tree.
  ///
  /// @param destination an empty folder to copy the files to; if absent, the files are only hashed
  RootfsMerkleTreeBuilder(Optional<Path> destination) throws IOException {
    this.extractor =
        destination.map(folder -> new ArchiveExtractor(new ExtractionDirectory(folder)));
    if (destination.isPresent()) {
      FilePermissions.makeTraversable(destination.get());
    }
  }

  /// Returns true unless the path is inside an excluded top-level folder such as `proc` or `tmp`.
  static boolean isIncluded(String path) {
    int slash = path.indexOf('/');
    return slash < 0 || !RootfsDirectory.EXCLUDED_DIRECTORIES.contains(path.substring(0, slash));
  }

  /// Returns the digest of each regular file, keyed by the file's path under `folder`.
  Map<Path, Digest> fileDigests(Path folder) {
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
    if (isIncluded(path)) {
      tree.addDirectory(path);
      extractor.ifPresent(writer -> writer.directory(path));
    }
  }

  @Override
  public void file(String path, boolean executable, InputStream content) throws IOException {
    if (!isIncluded(path)) {
      return;
    }
    try (OutputStream out =
        extractor.isPresent()
            ? extractor.get().createFile(path, executable)
            : OutputStream.nullOutputStream()) {
      addFile(path, new Node.File(Digest.copyAndHash(content, out), executable));
    }
  }

  private void addFile(String path, Node.File file) {
    files.put(path, file);
    tree.addFile(path, file.content(), file.executable());
  }

  @Override
  public void symlink(String path, String target) {
    if (isIncluded(path)) {
      tree.addSymlink(path, target);
      extractor.ifPresent(writer -> writer.symlink(path, target));
    }
  }

  @Override
  public void hardLink(String path, String target) {
    if (!isIncluded(path)) {
      return;
    }
    Node.File targetFile = files.get(target);
    if (targetFile == null) {
      throw new UncheckedIOException(
          new IOException(
              path + " is a hard link to " + target + ", which is missing or excluded"));
    }
    addFile(path, targetFile);
    extractor.ifPresent(writer -> writer.hardLink(path, target));
  }
}
