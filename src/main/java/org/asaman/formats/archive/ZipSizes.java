package org.asaman.formats.archive;

import static org.asaman.formats.archive.ZipConstants.MAX_32;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;

/// The sizes and offset in a ZIP header, taken from its ZIP64 field where the header says so.
///
/// @param big whether there was a ZIP64 field
record ZipSizes(long size, long compressedSize, long offset, boolean big) {

  /// The values of the header itself, before its extra fields are read.
  ZipSizes(long size, long compressedSize, long offset) {
    this(size, compressedSize, offset, /* big= */ false);
  }

  /// Checks a header's extra fields: each whole, no kind twice, none that gives another name, and
  /// ZIP64 values exactly where the header's own are saturated.
  ZipSizes withExtras(ByteBuffer in, String member, ArchiveReadContext reading) {
    Set<Integer> kinds = new HashSet<>();
    ZipSizes result = this;
    while (in.hasRemaining()) {
      reading.refuseIf(in.remaining() < 4, member, "has a malformed extra field");
      int kind = Short.toUnsignedInt(in.getShort());
      int length = Short.toUnsignedInt(in.getShort());
      reading.refuseIf(length > in.remaining(), member, "has a malformed extra field");
      if (!kinds.add(kind)) {
        throw reading.refused(member, String.format("has extra field 0x%04x twice", kind));
      }
      reading.refuseIf(
          kind == ZipConstants.EXTRA_UNICODE_PATH, member, "has a second name in an extra field");
      ByteBuffer value = in.slice(in.position(), length).order(ByteOrder.LITTLE_ENDIAN);
      if (kind == ZipConstants.EXTRA_ZIP64) {
        result = zip64(value, member, reading);
      }
      in.position(in.position() + length);
    }
    reading.refuseIf(
        !result.big && saturated() > 0, member, "lacks the ZIP64 field that its header asks for");
    return result;
  }

  private ZipSizes zip64(ByteBuffer value, String member, ArchiveReadContext reading) {
    if (repeats(value)) {
      return this;
    }
    if (saturated() == 0 || value.remaining() != 8 * saturated()) {
      throw reading.refused(member, "has a ZIP64 field that does not fit its header");
    }
    long realSize = size == MAX_32 ? value.getLong() : size;
    long realCompressed = compressedSize == MAX_32 ? value.getLong() : compressedSize;
    long realOffset = offset == MAX_32 ? value.getLong() : offset;
    if (realSize < 0 || realCompressed < 0 || realOffset < 0) {
      throw reading.refused(member, "has a negative size or offset");
    }
    return new ZipSizes(realSize, realCompressed, realOffset, /* big= */ true);
  }

  /// Python writes the field into local headers also where it is not needed: then it must say the
  /// same.
  private boolean repeats(ByteBuffer value) {
    return saturated() == 0
        && value.remaining() == 16
        && value.getLong(0) == size
        && value.getLong(8) == compressedSize;
  }

  private int saturated() {
    return (size == MAX_32 ? 1 : 0)
        + (compressedSize == MAX_32 ? 1 : 0)
        + (offset == MAX_32 ? 1 : 0);
  }
}
