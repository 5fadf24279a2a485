package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// Gives the members of a folder to a sink as a tar of the folder would: with the same names and
/// links, within the same limits.
public final class CheckedFolder {
  private final ArchiveReading reading;
  private final MemberTree tree;
  private final MemberSink sink;
  private long left;

  public CheckedFolder(String name, Limits limits, MemberSink sink) {
    this.reading = new ArchiveReading(name, TreeKind.ROOT, limits);
    this.tree = new MemberTree(reading);
    this.sink = sink;
    this.left = limits.unpackedBytes();
  }

  public void directory(String path) {
    tree.add(path, MemberTree.Kind.FOLDER);
    sink.directory(path);
  }

  /// Gives a file of a size; a sparse one counts as what reading it gives.
  public void file(String path, boolean executable, long size, InputStream content)
      throws IOException {
    tree.add(path, MemberTree.Kind.FILE);
    left -= size;
    if (left < 0) {
      throw reading.refused(
          path,
          "makes all files larger than the limit of "
              + reading.limits().unpackedBytes()
              + " bytes");
    }
    sink.file(path, executable, new LimitedInput(content, size, reading));
  }

  public void symlink(String path, String target) {
    tree.add(path, MemberTree.Kind.LINK);
    sink.symlink(path, reading.linkTarget(path, target));
  }
}
