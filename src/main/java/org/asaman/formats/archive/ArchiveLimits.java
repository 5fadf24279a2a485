package org.asaman.formats.archive;

/// Limits that protect against archive bombs. They bound sizes and counts rather than time, so that
/// the result does not depend on the machine's load.
///
/// @param maxUnpackedBytes the total decompressed size, including tar headers and padding
/// @param maxMembers the number of members, including implied parent folders
/// @param maxCompressionRatio unpacked bytes per compressed byte, enforced only above
///   [#RATIO_EXEMPT_BYTES]
public record ArchiveLimits(long maxUnpackedBytes, int maxMembers, long maxCompressionRatio) {
  public static final ArchiveLimits DEFAULT = new ArchiveLimits(2L << 30, 100_000, 1000);

  /// Archives that unpack to at most this size may have any compression ratio.
  private static final long RATIO_EXEMPT_BYTES = 10L << 20;

  /// The maximum length of a member's path, encoded as UTF-8.
  static final int MAX_PATH_BYTES = 4096;

  static final int MAX_SEGMENT_BYTES = 255;
  static final int MAX_PATH_DEPTH = 100;

  /// Subtracts `usedBytes` from the size limit, so that several archives can share one budget.
  public ArchiveLimits minusBytes(long usedBytes) {
    return new ArchiveLimits(
        Math.max(0, maxUnpackedBytes - usedBytes), maxMembers, maxCompressionRatio);
  }

  /// Returns how many bytes an archive of `compressedSize` bytes is allowed to unpack to.
  long maxUnpackedBytesFor(long compressedSize) {
    boolean limitedByRatio = compressedSize < maxUnpackedBytes / maxCompressionRatio;
    return limitedByRatio
        ? Math.min(
            maxUnpackedBytes, Math.max(RATIO_EXEMPT_BYTES, compressedSize * maxCompressionRatio))
        : maxUnpackedBytes;
  }

  /// Returns the limit on the combined length of all paths, which allows 1 KiB per member on
  /// average.
  long maxTotalPathBytes() {
    return maxMembers * 1024L;
  }
}
