package org.asaman.formats.archive;

import java.time.LocalDateTime;

/// A member of a [ZipArchive], as its central and local headers agree on it.
///
/// @param name without the slash that ends a folder's name
/// @param system the number of the system that the member says it was made on: 3 is Unix, 0 FAT
/// @param mode type and permission bits as stated, on whatever system
/// @param flags the general purpose flags of the headers
/// @param method 0 stored, 8 deflated
/// @param centralOffset where the member's header in the central directory starts
/// @param dataOffset where its packed content starts
public record ZipMember(
    String name,
    boolean directory,
    int system,
    int mode,
    int flags,
    int method,
    int dosTime,
    long crc,
    long size,
    long compressedSize,
    boolean extras,
    long centralOffset,
    long localOffset,
    long dataOffset) {
  static final int TYPE = 0170000;
  static final int REGULAR = 0100000;
  static final int LINK = 0120000;

  private static final int UNIX = 3;
  private static final int MAC_OS_X = 19;

  /// Type and permission bits, 0 where the archive was not made on a Unix.
  public int unixMode() {
    return system == UNIX || system == MAC_OS_X ? mode : 0;
  }

  /// pip wants the type of a regular file, and ignores the system.
  public boolean executableForPip() {
    return (mode & TYPE) == REGULAR && (mode & 0111) != 0;
  }

  /// uv ignores both the type and the system.
  public boolean executableForUv() {
    return (mode & 0111) != 0;
  }

  public boolean symlink() {
    return (unixMode() & TYPE) == LINK;
  }

  public boolean regular() {
    return !directory && !symlink();
  }

  public boolean executable() {
    return regular() && (unixMode() & 0111) != 0;
  }

  /// 1980-01-01 where the archive holds no valid date.
  public LocalDateTime modified() {
    return DosTime.toLocalDateTime(dosTime);
  }

  /// Whether a data descriptor follows the content.
  public boolean descriptor() {
    return (flags & ZipConstants.FLAG_DESCRIPTOR) != 0;
  }

  /// The same with what its local header says besides.
  ZipMember located(long data, boolean moreExtras) {
    return new ZipMember(
        name,
        directory,
        system,
        mode,
        flags,
        method,
        dosTime,
        crc,
        size,
        compressedSize,
        extras || moreExtras,
        centralOffset,
        localOffset,
        data);
  }
}
