package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// Validates the entries of a root file system that is stored as a directory, and passes them to an
/// [ArchiveMemberSink]. Applies the same path, symlink and size checks as for a tar archive.
public final class RootfsEntryValidator {
  private final ArchiveValidationRules rules;
  private final ArchivePathValidator pathValidator;
  private final ArchiveMemberSink sink;
  private long remainingBytes;

  public RootfsEntryValidator(String displayName, ArchiveLimits limits, ArchiveMemberSink sink) {
    this.rules = new ArchiveValidationRules(displayName, ArchiveValidationMode.ROOTFS, limits);
    this.pathValidator = new ArchivePathValidator(rules);
    this.sink = sink;
    this.remainingBytes = limits.maxUnpackedBytes();
  }

  public void directory(String path) {
    pathValidator.add(path, ArchivePathValidator.MemberType.FOLDER);
    sink.directory(path);
  }

  /// Checks a regular file's path and size, and passes the file to `sink`. A sparse file counts
  /// toward the size limit with its full, expanded size.
  public void file(String path, boolean executable, long size, InputStream content)
      throws IOException {
    pathValidator.add(path, ArchivePathValidator.MemberType.FILE);
    remainingBytes -= size;
    if (remainingBytes < 0) {
      throw rules.limitExceeded(
          path,
          "makes all files larger than the limit of "
              + rules.limits().maxUnpackedBytes()
              + " bytes",
          "its files total more than " + rules.limits().maxUnpackedBytes() + " bytes");
    }
    sink.file(path, executable, new SizeLimitedInputStream(content, size, rules));
  }

  public void symlink(String path, String target) {
    pathValidator.add(path, ArchivePathValidator.MemberType.LINK);
    sink.symlink(path, rules.validateLinkTarget(path, target));
  }
}
