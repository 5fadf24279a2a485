package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// Receives the members of an archive in the order in which they are stored.
///
/// Every path is already validated: it is relative, uses `/` as its separator, has no `.` or `..`
/// segment, and is not below a file or symlink. Paths are unique, and for [ArchiveKind#SOURCE]
/// remain so after Unicode normalization and case folding. Parent folders may be omitted.
public interface ArchiveMemberSink {
  /// Receives a directory. Does nothing by default.
  default void directory(String path) {}

  /// Receives a regular file. The sink does not have to read or close `content`.
  void file(String path, boolean executable, InputStream content) throws IOException;

  /// Receives a symlink, which may be dangling. Unless the archive is read as a rootfs, `target` is
  /// relative, has `..` segments only at its start, and stays inside the symlink's top-level
  /// folder.
  void symlink(String path, String target);

  /// Receives a member's tar header metadata, just before the member itself. Not called for ZIP
  /// archives.
  default void tarMetadata(String path, TarMemberMetadata metadata) {}

  /// Receives a hard link to `target`, a regular file that appeared earlier in the archive.
  void hardLink(String path, String target);
}
