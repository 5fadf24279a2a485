package org.asaman.formats.archive;

import java.time.LocalDateTime;

/// The header fields of a member of a [ZipArchive].
///
/// @param name the path, without the trailing slash of a directory
/// @param createSystem the system in the "version made by" field: 3 for Unix, 0 for FAT
/// @param mode the stored file type and permission bits, even if the system is not Unix
/// @param flags the general purpose bit flags
/// @param method the compression method: 0 for stored, 8 for deflated
/// @param centralOffset the file offset of the member's central directory header
/// @param dataOffset the file offset of the compressed content
public record ZipMember(
    String name,
    boolean isDirectory,
    int createSystem,
    int mode,
    int flags,
    int method,
    int dosTime,
    long crc,
    long size,
    long compressedSize,
    boolean hasExtraFields,
    long centralOffset,
    long localOffset,
    long dataOffset) {
  static final int TYPE_MASK = 0170000;
  static final int TYPE_REGULAR = 0100000;
  static final int TYPE_SYMLINK = 0120000;

  private static final int SYSTEM_UNIX = 3;
  private static final int SYSTEM_MACOS = 19;

  /// Returns the file type and permission bits, or 0 if the member was not created on Unix or
  /// macOS.
  public int unixMode() {
    return createSystem == SYSTEM_UNIX || createSystem == SYSTEM_MACOS ? mode : 0;
  }

  /// Returns true if pip would install this member as executable. pip requires a mode that marks a
  /// regular file and has an execute bit. It does not check which OS created the archive.
  public boolean isExecutableForPip() {
    return (mode & TYPE_MASK) == TYPE_REGULAR && (mode & 0111) != 0;
  }

  /// Returns true if uv would install this member as executable. uv checks only the execute bits,
  /// not the file type or the OS that created the archive.
  public boolean isExecutableForUv() {
    return (mode & 0111) != 0;
  }

  public boolean isSymlink() {
    return (unixMode() & TYPE_MASK) == TYPE_SYMLINK;
  }

  public boolean isRegularFile() {
    return !isDirectory && !isSymlink();
  }

  public boolean isExecutable() {
    return isRegularFile() && (unixMode() & 0111) != 0;
  }

  /// Returns the modification time, or 1980-01-01 if the stored timestamp is invalid.
  public LocalDateTime modifiedTime() {
    return DosTime.toLocalDateTime(dosTime);
  }

  public boolean hasDataDescriptor() {
    return (flags & ZipConstants.FLAG_DESCRIPTOR) != 0;
  }

  /// Returns a copy with `dataOffset` and `hasExtraFields` updated from the member's local header.
  ZipMember withLocalHeader(long newDataOffset, boolean hasLocalExtraFields) {
    return new ZipMember(
        name,
        isDirectory,
        createSystem,
        mode,
        flags,
        method,
        dosTime,
        crc,
        size,
        compressedSize,
        hasExtraFields || hasLocalExtraFields,
        centralOffset,
        localOffset,
        newDataOffset);
  }
}
