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

  /// Returns these limits with the size limit reduced by `usedBytes`, so that several archives can
  /// share one budget.
  public ArchiveLimits minusBytes(long usedBytes) {
    return new ArchiveLimits(
        Math.max(0, maxUnpackedBytes - usedBytes), maxMembers, maxCompressionRatio);
  }

  /// Returns the maximum unpacked size of an archive of `compressedSize` bytes.
  long maxUnpackedBytesFor(long compressedSize) {
    boolean limitedByRatio = compressedSize < maxUnpackedBytes / maxCompressionRatio;
    return limitedByRatio
        ? Math.min(
            maxUnpackedBytes, Math.max(RATIO_EXEMPT_BYTES, compressedSize * maxCompressionRatio))
        : maxUnpackedBytes;
  }

  /// Returns the limit on the combined length of all member paths, which is 1 KiB per allowed
  /// member.
  long maxTotalPathBytes() {
    return maxMembers * 1024L;
  }
}
