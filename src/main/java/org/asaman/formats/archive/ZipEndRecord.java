package org.asaman.formats.archive;

import static org.asaman.formats.archive.ZipConstants.MAX_U16;
import static org.asaman.formats.archive.ZipConstants.MAX_U32;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

/// A ZIP archive's end of central directory record, which locates the central directory. No comment
/// or other bytes may follow the record, except for the commit ID in a source archive.
record ZipEndRecord(long entryCount, long directoryOffset, long directorySize) {
  /// The number of hexadecimal digits in a commit ID, with SHA-1 and with SHA-256.
  private static final List<Integer> COMMIT_ID_LENGTHS = List.of(40, 64);

  /// @param isSource true to accept a commit ID as the comment. `git archive` writes that, and so
  ///   it is in the archives of all code hosts
  static ZipEndRecord read(FileChannel channel, ArchiveValidationRules rules, boolean isSource)
      throws IOException {
    for (int length : COMMIT_ID_LENGTHS) {
      if (isSource && endsWithCommitId(channel, length)) {
        return read(channel, length, rules);
      }
    }
    return read(channel, /* commentLength= */ 0, rules);
  }

  /// Other tools search backwards for the record's signature. So it must not appear again inside
  /// the record, where it would show them other members.
  private static boolean endsWithCommitId(FileChannel channel, int length) throws IOException {
    int tailLength = ZipConstants.END_RECORD_SIZE + length;
    if (channel.size() < tailLength) {
      return false;
    }
    ByteBuffer tail =
        FileRangeInputStream.readFully(channel, channel.size() - tailLength, tailLength);
    return tail.getInt(0) == ZipConstants.END_SIGNATURE
        && IntStream.range(1, ZipConstants.END_RECORD_SIZE)
            .noneMatch(i -> tail.getInt(i) == ZipConstants.END_SIGNATURE)
        && IntStream.range(ZipConstants.END_RECORD_SIZE, tailLength)
            .allMatch(i -> HexFormat.isHexDigit(tail.get(i)));
  }

  private static ZipEndRecord read(
      FileChannel channel, int commentLength, ArchiveValidationRules rules) throws IOException {
    long endOffset = channel.size() - commentLength - ZipConstants.END_RECORD_SIZE;
    rules.rejectIf(endOffset < 0, "", "is not a zip archive");
    ByteBuffer fields =
        FileRangeInputStream.readFully(channel, endOffset, ZipConstants.END_RECORD_SIZE);
    if (fields.getInt(0) != ZipConstants.END_SIGNATURE || fields.getShort(20) != commentLength) {
      throw rules.badArchive(explainMissingRecord(channel));
    }
    int entryCount = ZipConstants.u16(fields, 10);
    long size = ZipConstants.u32(fields, 12);
    long offset = ZipConstants.u32(fields, 16);
    if (fields.getInt(4) != 0 || ZipConstants.u16(fields, 8) != entryCount) {
      throw rules.badArchive("is one part of a zip archive in several files");
    }
    ZipEndRecord endRecord = new ZipEndRecord(entryCount, offset, size);
    if (entryCount == MAX_U16 || size == MAX_U32 || offset == MAX_U32) {
      ZipEndRecord zip64Record = readZip64(channel, endOffset, rules);
      endRecord.requireConsistentWith(zip64Record, rules);
      zip64Record.requireDirectoryEndsAt(
          endOffset - ZipConstants.ZIP64_LOCATOR_SIZE - ZipConstants.ZIP64_END_SIZE, rules);
      return zip64Record;
    }
    endRecord.requireDirectoryEndsAt(endOffset, rules);
    return endRecord;
  }

  /// Returns true if `tail`, the last bytes of a file, contains something that a lenient tool would
  /// accept as a ZIP end record.
  static boolean isPresentIn(ByteBuffer tail) {
    for (int i = 0; i <= tail.limit() - ZipConstants.END_RECORD_SIZE; i++) {
      if (tail.getInt(i) == ZipConstants.END_SIGNATURE && tail.getInt(i + 4) == 0) {
        return true;
      }
    }
    return false;
  }

  /// Reads the last 64 KiB or so of a file. A ZIP end record can be anywhere in this range, because
  /// a comment of up to 65,535 bytes may follow it.
  static ByteBuffer readTail(FileChannel channel) throws IOException {
    int length = (int) Math.min(channel.size(), ZipConstants.END_RECORD_SIZE + MAX_U16);
    return FileRangeInputStream.readFully(channel, channel.size() - length, length);
  }

  private static String explainMissingRecord(FileChannel channel) throws IOException {
    return isPresentIn(readTail(channel))
        ? "has a comment or other bytes after the end of the zip archive"
        : "is not a zip archive, or its end is missing";
  }

  private static ZipEndRecord readZip64(
      FileChannel channel, long endOffset, ArchiveValidationRules rules) throws IOException {
    long locatorOffset = endOffset - ZipConstants.ZIP64_LOCATOR_SIZE;
    long recordOffset = locatorOffset - ZipConstants.ZIP64_END_SIZE;
    rules.rejectIf(recordOffset < 0, "", "lacks the ZIP64 end record that its end record asks for");
    ByteBuffer in =
        FileRangeInputStream.readFully(
            channel, recordOffset, ZipConstants.ZIP64_END_SIZE + ZipConstants.ZIP64_LOCATOR_SIZE);
    boolean isLocatorValid =
        in.getInt(ZipConstants.ZIP64_END_SIZE) == ZipConstants.ZIP64_LOCATOR_SIGNATURE
            && in.getInt(ZipConstants.ZIP64_END_SIZE + 4) == 0
            && in.getLong(ZipConstants.ZIP64_END_SIZE + 8) == recordOffset
            && in.getInt(ZipConstants.ZIP64_END_SIZE + 16) == 1;
    boolean isRecordValid =
        in.getInt(0) == ZipConstants.ZIP64_END_SIGNATURE
            && in.getLong(4) == ZipConstants.ZIP64_END_SIZE - 12
            && in.getInt(16) == 0
            && in.getInt(20) == 0
            && in.getLong(24) == in.getLong(32);
    rules.rejectIf(
        !isLocatorValid || !isRecordValid, "", "has a missing or malformed ZIP64 end record");
    return new ZipEndRecord(in.getLong(32), in.getLong(48), in.getLong(40));
  }

  private void requireConsistentWith(ZipEndRecord zip64Record, ArchiveValidationRules rules) {
    boolean valuesMatch =
        (entryCount == MAX_U16 || entryCount == zip64Record.entryCount)
            && (directorySize == MAX_U32 || directorySize == zip64Record.directorySize)
            && (directoryOffset == MAX_U32 || directoryOffset == zip64Record.directoryOffset);
    boolean needsZip64 =
        zip64Record.entryCount >= MAX_U16
            || zip64Record.directorySize >= MAX_U32
            || zip64Record.directoryOffset >= MAX_U32;
    rules.rejectIf(
        !valuesMatch || !needsZip64, "", "has a ZIP64 end record that does not fit its end record");
  }

  private void requireDirectoryEndsAt(long expectedEnd, ArchiveValidationRules rules) {
    boolean isValid =
        entryCount >= 0
            && directoryOffset >= 0
            && directorySize >= 0
            && directoryOffset <= expectedEnd
            && directorySize == expectedEnd - directoryOffset;
    rules.rejectIf(!isValid, "", "has bytes between, before or after its parts, or is cut short");
  }
}
