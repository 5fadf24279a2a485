package org.asaman.formats.archive;

import java.nio.ByteBuffer;

/// Constants of the ZIP format (PKWARE APPNOTE 6.3). All header fields are little-endian.
final class ZipConstants {
  static final int LOCAL_SIGNATURE = 0x04034b50;
  static final int CENTRAL_SIGNATURE = 0x02014b50;
  static final int DESCRIPTOR_SIGNATURE = 0x08074b50;
  static final int END_SIGNATURE = 0x06054b50;
  static final int ZIP64_END_SIGNATURE = 0x06064b50;
  static final int ZIP64_LOCATOR_SIGNATURE = 0x07064b50;

  static final int LOCAL_HEADER_SIZE = 30;
  static final int CENTRAL_HEADER_SIZE = 46;
  static final int END_RECORD_SIZE = 22;
  static final int ZIP64_END_SIZE = 56;
  static final int ZIP64_LOCATOR_SIZE = 20;

  /// The newest supported ZIP format version, 6.3, as encoded in a header's "version needed to
  /// extract" field.
  static final int MAX_VERSION = 63;

  static final int STORED = 0;
  static final int DEFLATED = 8;

  static final int FLAG_ENCRYPTED = 1;
  static final int FLAGS_DEFLATE_LEVEL = 6;
  static final int FLAG_DESCRIPTOR = 1 << 3;
  static final int FLAG_UTF8 = 1 << 11;

  static final int EXTRA_ZIP64 = 0x0001;
  static final int EXTRA_UNICODE_PATH = 0x7075;

  static final int MAX_U16 = 0xffff;
  static final long MAX_U32 = 0xffff_ffffL;

  private ZipConstants() {}

  static int u16(ByteBuffer buffer, int offset) {
    return Short.toUnsignedInt(buffer.getShort(offset));
  }

  static long u32(ByteBuffer buffer, int offset) {
    return Integer.toUnsignedLong(buffer.getInt(offset));
  }
}
