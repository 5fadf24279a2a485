package org.asaman.formats.archive;

import static org.asaman.formats.archive.ZipConstants.MAX_16;
import static org.asaman.formats.archive.ZipConstants.MAX_32;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/// Where the central directory is: the end record, which must be the very last bytes of the file.
record ZipEndRecord(long entries, long directoryOffset, long directorySize) {

  static ZipEndRecord read(FileChannel channel, ArchiveReadContext reading) throws IOException {
    long at = channel.size() - ZipConstants.END_SIZE;
    reading.refuseIf(at < 0, "", "is not a zip archive");
    ByteBuffer end = FileRangeInputStream.readFully(channel, at, ZipConstants.END_SIZE);
    if (end.getInt(0) != ZipConstants.END || end.getShort(20) != 0) {
      throw reading.refused(whyNoEnd(channel));
    }
    int entries = ZipConstants.u16(end, 10);
    long size = ZipConstants.u32(end, 12);
    long offset = ZipConstants.u32(end, 16);
    if (end.getInt(4) != 0 || ZipConstants.u16(end, 8) != entries) {
      throw reading.refused("is one part of a zip archive in several files");
    }
    ZipEndRecord found = new ZipEndRecord(entries, offset, size);
    if (entries == MAX_16 || size == MAX_32 || offset == MAX_32) {
      ZipEndRecord big = read64(channel, at, reading);
      found.requireFits(big, reading);
      big.requireEndsAt(at - ZipConstants.LOCATOR_64_SIZE - ZipConstants.END_64_SIZE, reading);
      return big;
    }
    found.requireEndsAt(at, reading);
    return found;
  }

  /// Whether the bytes, the last ones of a file, hold what some reader would take for the end of a
  /// zip archive.
  static boolean looksLikeOne(ByteBuffer tail) {
    for (int i = 0; i <= tail.limit() - ZipConstants.END_SIZE; i++) {
      if (tail.getInt(i) == ZipConstants.END && tail.getInt(i + 4) == 0) {
        return true;
      }
    }
    return false;
  }

  /// The last bytes of a file, as many as an end record with its comment may have.
  static ByteBuffer tail(FileChannel channel) throws IOException {
    int length = (int) Math.min(channel.size(), ZipConstants.END_SIZE + MAX_16);
    return FileRangeInputStream.readFully(channel, channel.size() - length, length);
  }

  private static String whyNoEnd(FileChannel channel) throws IOException {
    return looksLikeOne(tail(channel))
        ? "has a comment or other bytes after the end of the zip archive"
        : "is not a zip archive, or its end is missing";
  }

  private static ZipEndRecord read64(FileChannel channel, long endAt, ArchiveReadContext reading)
      throws IOException {
    long locatorAt = endAt - ZipConstants.LOCATOR_64_SIZE;
    long recordAt = locatorAt - ZipConstants.END_64_SIZE;
    reading.refuseIf(recordAt < 0, "", "lacks the ZIP64 end record that its end record asks for");
    ByteBuffer in =
        FileRangeInputStream.readFully(
            channel, recordAt, ZipConstants.END_64_SIZE + ZipConstants.LOCATOR_64_SIZE);
    boolean located =
        in.getInt(ZipConstants.END_64_SIZE) == ZipConstants.LOCATOR_64
            && in.getInt(ZipConstants.END_64_SIZE + 4) == 0
            && in.getLong(ZipConstants.END_64_SIZE + 8) == recordAt
            && in.getInt(ZipConstants.END_64_SIZE + 16) == 1;
    boolean plain =
        in.getInt(0) == ZipConstants.END_64
            && in.getLong(4) == ZipConstants.END_64_SIZE - 12
            && in.getInt(16) == 0
            && in.getInt(20) == 0
            && in.getLong(24) == in.getLong(32);
    reading.refuseIf(!located || !plain, "", "has a missing or malformed ZIP64 end record");
    return new ZipEndRecord(in.getLong(32), in.getLong(48), in.getLong(40));
  }

  private void requireFits(ZipEndRecord big, ArchiveReadContext reading) {
    boolean same =
        (entries == MAX_16 || entries == big.entries)
            && (directorySize == MAX_32 || directorySize == big.directorySize)
            && (directoryOffset == MAX_32 || directoryOffset == big.directoryOffset);
    boolean needed =
        big.entries >= MAX_16 || big.directorySize >= MAX_32 || big.directoryOffset >= MAX_32;
    reading.refuseIf(
        !same || !needed, "", "has a ZIP64 end record that does not fit its end record");
  }

  private void requireEndsAt(long expected, ArchiveReadContext reading) {
    boolean fits =
        entries >= 0
            && directoryOffset >= 0
            && directorySize >= 0
            && directoryOffset <= expected
            && directorySize == expected - directoryOffset;
    reading.refuseIf(!fits, "", "has bytes between, before or after its parts, or is cut short");
  }
}
