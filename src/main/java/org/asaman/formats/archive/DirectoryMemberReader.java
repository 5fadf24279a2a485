package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// Gives the members of a folder to a sink as a tar of the folder would: with the same names and
/// links, within the same limits.
public final class DirectoryMemberReader {
  private final ArchiveReadContext reading;
  private final MemberPathValidator tree;
  private final ArchiveMemberSink sink;
  private long left;

  public DirectoryMemberReader(String name, ArchiveLimits limits, ArchiveMemberSink sink) {
    this.reading = new ArchiveReadContext(name, ArchiveKind.ROOT, limits);
    this.tree = new MemberPathValidator(reading);
    this.sink = sink;
    this.left = limits.unpackedBytes();
  }

  public void directory(String path) {
    tree.add(path, MemberPathValidator.Kind.FOLDER);
    sink.directory(path);
  }

  /// Gives a file of a size; a sparse one counts as what reading it gives.
  public void file(String path, boolean executable, long size, InputStream content)
      throws IOException {
    tree.add(path, MemberPathValidator.Kind.FILE);
    left -= size;
    if (left < 0) {
      throw reading.refused(
          path,
          "makes all files larger than the limit of "
              + reading.limits().unpackedBytes()
              + " bytes");
    }
    sink.file(path, executable, new SizeLimitedInputStream(content, size, reading));
  }

  public void symlink(String path, String target) {
    tree.add(path, MemberPathValidator.Kind.LINK);
    sink.symlink(path, reading.linkTarget(path, target));
  }
}
