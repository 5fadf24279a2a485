package org.asaman.formats.archive;

/// How far an archive may expand before it is refused. These bound the work, so a busy machine
/// gives the same result.
///
/// @param unpackedBytes all that comes out of it, tar headers and padding included
/// @param members members and the folders that their names imply
/// @param ratio unpacked to packed bytes, once more than [#FREE_BYTES] have come out
public record ArchiveLimits(long unpackedBytes, int members, long ratio) {
  public static final ArchiveLimits DEFAULT = new ArchiveLimits(2L << 30, 100_000, 1000);

  /// So much may come out of an archive however small it is.
  private static final long FREE_BYTES = 10L << 20;

  /// The most bytes of one whole name in UTF-8, bytes of one part of it, and parts.
  static final int PATH_LENGTH = 4096;

  static final int PART_LENGTH = 255;
  static final int DEPTH = 100;

  /// What is left for the next archive of several that count as one.
  public ArchiveLimits without(long bytes) {
    return new ArchiveLimits(Math.max(0, unpackedBytes - bytes), members, ratio);
  }

  /// The unpacked bytes that an archive of so many packed bytes may give.
  long unpackedBytesOf(long packed) {
    boolean small = packed < unpackedBytes / ratio;
    return small ? Math.min(unpackedBytes, Math.max(FREE_BYTES, packed * ratio)) : unpackedBytes;
  }

  /// The bytes that all names together may have: 1 KiB each on average.
  long nameBytes() {
    return members * 1024L;
  }
}
