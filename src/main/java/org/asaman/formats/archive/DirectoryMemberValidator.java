package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// Validates the entries of a rootfs directory and forwards them to a sink. Paths, symlinks and
/// limits are checked as they would be in a tar archive of that directory.
public final class DirectoryMemberValidator {
  private final ArchiveReadContext context;
  private final MemberPathValidator pathValidator;
  private final ArchiveMemberSink sink;
  private long remainingBytes;

  public DirectoryMemberValidator(
      String displayName, ArchiveLimits limits, ArchiveMemberSink sink) {
    this.context = new ArchiveReadContext(displayName, ArchiveKind.ROOTFS, limits);
    this.pathValidator = new MemberPathValidator(context);
    this.sink = sink;
    this.remainingBytes = limits.maxUnpackedBytes();
  }

  public void directory(String path) {
    pathValidator.add(path, MemberPathValidator.MemberType.FOLDER);
    sink.directory(path);
  }

  /// Validates and forwards a regular file. A sparse file counts toward the size limit with its
  /// full logical size.
  public void file(String path, boolean executable, long size, InputStream content)
      throws IOException {
    pathValidator.add(path, MemberPathValidator.MemberType.FILE);
    remainingBytes -= size;
    if (remainingBytes < 0) {
      throw context.badArchive(
          path,
          "makes all files larger than the limit of "
              + context.limits().maxUnpackedBytes()
              + " bytes");
    }
    sink.file(path, executable, new SizeLimitedInputStream(content, size, context));
  }

  public void symlink(String path, String target) {
    pathValidator.add(path, MemberPathValidator.MemberType.LINK);
    sink.symlink(path, context.validateLinkTarget(path, target));
  }
}
