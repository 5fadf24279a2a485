package org.asaman.formats.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;

/// Reads the two headers of each member of a ZIP archive: the one in the central directory, and the
/// local one before the content, which must say the same.
record ZipHeaderReader(FileChannel channel, ArchiveReadContext reading) {

  private static final int DIRECTORY = 0040000;
  private static final int KNOWN_FLAGS =
      ZipConstants.FLAGS_DEFLATE_LEVEL | ZipConstants.FLAG_DESCRIPTOR | ZipConstants.FLAG_UTF8;

  /// The next member of a central directory, without what only its local header says.
  ZipMember next(BufferedHeaderReader headers) throws IOException {
    String tooShort = "has a central directory that is too short";
    long offset = headers.position();
    ByteBuffer head = part(headers, ZipConstants.CENTRAL_SIZE, "", tooShort);
    reading.refuseIf(head.getInt(0) != ZipConstants.CENTRAL, "", "has a malformed central directory");
    byte[] rawName = part(headers, ZipConstants.u16(head, 28), "", tooShort).array();
    ByteBuffer extras = part(headers, ZipConstants.u16(head, 30), "", tooShort);
    int flags = ZipConstants.u16(head, 8);
    String name = name(rawName, flags);
    reading.refuseIf(ZipConstants.u16(head, 32) != 0, name, "has a comment");
    if ((ZipConstants.u16(head, 6) & 0xff) > ZipConstants.VERSION) {
      throw reading.refused(name, "uses a zip feature that is not supported");
    }
    reading.refuseIf(ZipConstants.u16(head, 34) != 0, name, "lies in another file");
    ZipSizes sizes =
        new ZipSizes(ZipConstants.u32(head, 24), ZipConstants.u32(head, 20), ZipConstants.u32(head, 42))
            .withExtras(extras, name, reading);
    boolean directory = name.endsWith("/");
    int madeBy = ZipConstants.u16(head, 4) >> 8;
    ZipMember member =
        new ZipMember(
            directory ? name.substring(0, name.length() - 1) : name,
            directory,
            madeBy,
            ZipConstants.u16(head, 40),
            flags,
            ZipConstants.u16(head, 10),
            head.getInt(12),
            ZipConstants.u32(head, 16),
            sizes.size(),
            sizes.compressedSize(),
            extras.capacity() > 0,
            offset,
            sizes.offset(),
            0);
    check(member);
    return member;
  }

  /// The next bytes of a header, as a little-endian buffer.
  ///
  /// @param tooShort why the member is refused if there are fewer
  private ByteBuffer part(BufferedHeaderReader header, int length, String member, String tooShort)
      throws IOException {
    byte[] bytes = header.take(length);
    if (bytes.length < length) {
      throw reading.refused(member, tooShort);
    }
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private String name(byte[] raw, int flags) {
    String ascii = new String(raw, StandardCharsets.US_ASCII);
    if (ascii.indexOf('\ufffd') < 0) {
      return ascii;
    }
    reading.refuseIf(
        (flags & ZipConstants.FLAG_UTF8) == 0, ascii, "has a name that is not said to be UTF-8");
    return TarHeader.utf8(raw)
        .orElseThrow(() -> reading.refused(ascii, "has a name that is not UTF-8"));
  }

  private void check(ZipMember member) {
    String name = member.name();
    int method = member.method();
    reading.refuseIf((member.flags() & ZipConstants.FLAG_ENCRYPTED) != 0, name, "is encrypted");
    reading.refuseIf(
        (member.flags() & ~KNOWN_FLAGS) != 0, name, "uses a zip feature that is not supported");
    if (method != ZipConstants.STORED && method != ZipConstants.DEFLATED) {
      throw reading.refused(
          name, "is compressed with method " + method + "; only stored and deflated are known");
    }
    if (method == ZipConstants.STORED && member.size() != member.compressedSize()) {
      throw reading.refused(name, "is stored but has two different sizes");
    }
    if (method == ZipConstants.STORED && member.descriptor() && member.size() > 0) {
      throw reading.refused(name, "is stored with its size only after the content");
    }
    int type = member.unixMode() & ZipMember.TYPE;
    if (type != 0 && type != ZipMember.REGULAR && type != DIRECTORY && type != ZipMember.LINK) {
      throw reading.refused(name, "is a device, FIFO or socket");
    }
    if (type != 0 && member.directory() != (type == DIRECTORY)) {
      throw reading.refused(name, "has a type that does not fit its name");
    }
    reading.refuseIf(member.directory() && member.size() != 0, name, "is a folder with content");
  }

  /// The member with what its local header says besides; nothing of it may lie at or after `limit`,
  /// where the next one (or the central directory) must begin.
  ZipMember located(ZipMember central, long limit) throws IOException {
    String member = central.name();
    String overlaps = "overlaps what follows it";
    BufferedHeaderReader header = new BufferedHeaderReader(channel, central.localOffset(), limit, 256);
    ByteBuffer head = part(header, ZipConstants.LOCAL_SIZE, member, overlaps);
    if (head.getInt(0) != ZipConstants.LOCAL) {
      throw reading.refused(member, "has no local header where the central directory says");
    }
    ByteBuffer name = part(header, ZipConstants.u16(head, 26), member, overlaps);
    ByteBuffer extras = part(header, ZipConstants.u16(head, 28), member, overlaps);
    long dataOffset = header.position();
    if (central.compressedSize() > limit - dataOffset) {
      throw reading.refused(member, overlaps);
    }
    ZipSizes sizes =
        new ZipSizes(ZipConstants.u32(head, 22), ZipConstants.u32(head, 18), 0)
            .withExtras(extras, member, reading);
    String rawName = central.directory() ? member + "/" : member;
    boolean agrees =
        name.equals(ByteBuffer.wrap(rawName.getBytes(StandardCharsets.UTF_8)))
            && (ZipConstants.u16(head, 4) & 0xff) <= ZipConstants.VERSION
            && ZipConstants.u16(head, 6) == central.flags()
            && ZipConstants.u16(head, 8) == central.method()
            && head.getInt(10) == central.dosTime()
            && agrees(ZipConstants.u32(head, 14), sizes, central);
    reading.refuseIf(!agrees, member, "has a local header that differs from the central directory");
    if (central.descriptor()) {
      checkDescriptor(dataOffset + central.compressedSize(), limit, central, sizes.big());
    }
    return central.located(dataOffset, extras.capacity() > 0);
  }

  /// With a data descriptor the header may leave the numbers out, all three of them.
  private static boolean agrees(long crc, ZipSizes sizes, ZipMember central) {
    boolean same =
        crc == central.crc()
            && sizes.size() == central.size()
            && sizes.compressedSize() == central.compressedSize();
    boolean leftOut = crc == 0 && sizes.size() == 0 && sizes.compressedSize() == 0;
    return same || (central.descriptor() && leftOut);
  }

  /// The descriptor must fill the room up to `limit`, so that no reader can see it elsewhere.
  private void checkDescriptor(long at, long limit, ZipMember central, boolean big)
      throws IOException {
    int plain = big ? 20 : 12;
    long length = limit - at;
    if (length != plain && length != plain + 4) {
      throw reading.refused(central.name(), "is not followed by its data descriptor alone");
    }
    ByteBuffer expected = ByteBuffer.allocate((int) length).order(ByteOrder.LITTLE_ENDIAN);
    if (length > plain) {
      expected.putInt(ZipConstants.DESCRIPTOR);
    }
    expected.putInt((int) central.crc());
    if (big) {
      expected.putLong(central.compressedSize()).putLong(central.size());
    } else {
      expected.putInt((int) central.compressedSize());
      expected.putInt((int) central.size());
    }
    if (!expected.flip().equals(FileRangeInputStream.readFully(channel, at, (int) length))) {
      throw reading.refused(
          central.name(), "has a data descriptor that differs from the central directory");
    }
  }
}
