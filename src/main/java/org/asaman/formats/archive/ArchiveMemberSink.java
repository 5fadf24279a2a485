package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// Receives the members of an archive in the order in which they are stored.
///
/// Every path is already validated. It is unique and relative, uses `/` as its separator, and has
/// no `.` or `..` segment. None of its parents is a file or symlink. In
/// [ArchiveValidationMode#SOURCE] mode, no two paths differ only in case or Unicode form.
///
/// An archive need not list parent folders: `a/b.txt` can arrive without `a`.
///
/// By default, a sink ignores everything but regular files.
public interface ArchiveMemberSink {
  default void directory(String path) {}

  /// Receives a regular file. Implementations do not have to read or close `content`.
  void file(String path, boolean executable, InputStream content) throws IOException;

  /// Receives a symlink, which may be dangling.
  ///
  /// For a source archive, `target` is already validated: it is relative, and stays inside the
  /// top-level folder, such as `demo-1.0/`. For a root file system, `target` may point anywhere.
  default void symlink(String path, String target) {}

  /// Receives a tar member's mode, owner and timestamp. Called just before [#file], [#directory] or
  /// a link method receives that member. Not called for ZIP archives.
  default void tarMetadata(String path, TarMemberMetadata metadata) {}

  /// Receives a ZIP member's header fields. Called just before the sink receives the member itself.
  default void zipMetadata(ZipMember member) {}

  /// Receives a hard link to `target`, a regular file that appeared earlier in the archive.
  default void hardLink(String path, String target) {}
}
