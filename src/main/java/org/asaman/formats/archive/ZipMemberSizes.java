package org.asaman.formats.archive;

import static org.asaman.formats.archive.ZipConstants.MAX_U32;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;

/// A ZIP member's sizes and local header offset. A header value of `0xffffffff` is a placeholder
/// for a value in the ZIP64 extra field.
///
/// @param isZip64 true if any value came from a ZIP64 extra field
record ZipMemberSizes(long size, long compressedSize, long offset, boolean isZip64) {

  /// Creates an instance from the 32-bit fields of a ZIP header. Call [#applyExtraFields]
  /// afterwards to read any ZIP64 values.
  ZipMemberSizes(long size, long compressedSize, long offset) {
    this(size, compressedSize, offset, /* isZip64= */ false);
  }

  /// Parses the extra fields of a ZIP header, and replaces each `0xffffffff` placeholder with its
  /// 64-bit value from the ZIP64 field.
  ///
  /// Rejects truncated or duplicate fields, and missing or surplus ZIP64 values. Also rejects a
  /// Unicode path field, because it would give the member a second name.
  ZipMemberSizes applyExtraFields(ByteBuffer in, String memberName, ArchiveValidationRules rules) {
    Set<Integer> seenIds = new HashSet<>();
    ZipMemberSizes result = this;
    while (in.hasRemaining()) {
      rules.rejectIf(in.remaining() < 4, memberName, "has a malformed extra field");
      int fieldId = Short.toUnsignedInt(in.getShort());
      int length = Short.toUnsignedInt(in.getShort());
      rules.rejectIf(length > in.remaining(), memberName, "has a malformed extra field");
      if (!seenIds.add(fieldId)) {
        throw rules.badArchive(memberName, String.format("has extra field 0x%04x twice", fieldId));
      }
      rules.rejectIf(
          fieldId == ZipConstants.EXTRA_UNICODE_PATH,
          memberName,
          "has a second name in an extra field");
      ByteBuffer fieldData = in.slice(in.position(), length).order(ByteOrder.LITTLE_ENDIAN);
      if (fieldId == ZipConstants.EXTRA_ZIP64) {
        result = applyZip64Field(fieldData, memberName, rules);
      }
      in.position(in.position() + length);
    }
    rules.rejectIf(
        !result.isZip64 && countZip64Placeholders() > 0,
        memberName,
        "lacks the ZIP64 field that its header asks for");
    return result;
  }

  private ZipMemberSizes applyZip64Field(
      ByteBuffer fieldData, String memberName, ArchiveValidationRules rules) {
    if (isRedundantZip64Field(fieldData)) {
      return this;
    }
    if (countZip64Placeholders() == 0 || fieldData.remaining() != 8 * countZip64Placeholders()) {
      throw rules.badArchive(memberName, "has a ZIP64 field that does not fit its header");
    }
    long zip64Size = size == MAX_U32 ? fieldData.getLong() : size;
    long zip64CompressedSize = compressedSize == MAX_U32 ? fieldData.getLong() : compressedSize;
    long zip64Offset = offset == MAX_U32 ? fieldData.getLong() : offset;
    if (zip64Size < 0 || zip64CompressedSize < 0 || zip64Offset < 0) {
      throw rules.badArchive(memberName, "has a negative size or offset");
    }
    return new ZipMemberSizes(zip64Size, zip64CompressedSize, zip64Offset, /* isZip64= */ true);
  }

  /// Returns true if the ZIP64 field only repeats the header's sizes. Python writes such fields
  /// into local headers even when they are not needed.
  private boolean isRedundantZip64Field(ByteBuffer fieldData) {
    return countZip64Placeholders() == 0
        && fieldData.remaining() == 16
        && fieldData.getLong(0) == size
        && fieldData.getLong(8) == compressedSize;
  }

  private int countZip64Placeholders() {
    return (size == MAX_U32 ? 1 : 0)
        + (compressedSize == MAX_U32 ? 1 : 0)
        + (offset == MAX_U32 ? 1 : 0);
  }
}
