package org.asaman.formats.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import org.asaman.formats.text.TextDecoder;

/// Reads a ZIP member's central directory header and local header, and checks that they agree.
record ZipHeaderReader(FileChannel channel, ArchiveValidationRules rules) {

  private static final int TYPE_DIRECTORY = 0040000;
  private static final int SUPPORTED_FLAGS =
      ZipConstants.FLAGS_DEFLATE_LEVEL | ZipConstants.FLAG_DESCRIPTOR | ZipConstants.FLAG_UTF8;

  /// Reads the next central directory header. The member's data offset stays 0 until
  /// [#readLocalHeader] fills it in.
  ZipMember readCentralHeader(ZipHeaderBuffer reader) throws IOException {
    String truncatedMessage = "has a central directory that is too short";
    long offset = reader.position();
    ByteBuffer fields = readFully(reader, ZipConstants.CENTRAL_HEADER_SIZE, "", truncatedMessage);
    rules.rejectIf(
        fields.getInt(0) != ZipConstants.CENTRAL_SIGNATURE,
        "",
        "has a malformed central directory");
    byte[] rawName = readFully(reader, ZipConstants.u16(fields, 28), "", truncatedMessage).array();
    ByteBuffer extraFields = readFully(reader, ZipConstants.u16(fields, 30), "", truncatedMessage);
    int flags = ZipConstants.u16(fields, 8);
    String name = decodeName(rawName, flags);
    rules.rejectIf(ZipConstants.u16(fields, 32) != 0, name, "has a comment");
    if ((ZipConstants.u16(fields, 6) & 0xff) > ZipConstants.MAX_VERSION) {
      throw rules.badArchive(name, "uses a zip feature that is not supported");
    }
    rules.rejectIf(ZipConstants.u16(fields, 34) != 0, name, "lies in another file");
    ZipMemberSizes sizes =
        new ZipMemberSizes(
                ZipConstants.u32(fields, 24),
                ZipConstants.u32(fields, 20),
                ZipConstants.u32(fields, 42))
            .applyExtraFields(extraFields, name, rules);
    boolean isDirectory = name.endsWith("/");
    int createSystem = ZipConstants.u16(fields, 4) >> 8;
    ZipMember member =
        new ZipMember(
            isDirectory ? name.substring(0, name.length() - 1) : name,
            isDirectory,
            createSystem,
            ZipConstants.u16(fields, 40),
            flags,
            ZipConstants.u16(fields, 10),
            fields.getInt(12),
            ZipConstants.u32(fields, 16),
            sizes.size(),
            sizes.compressedSize(),
            extraFields.capacity() > 0,
            offset,
            sizes.offset(),
            0);
    validate(member);
    return member;
  }

  /// Reads the next `length` bytes as a little-endian buffer, or rejects the archive with
  /// `truncatedMessage` if fewer remain.
  private ByteBuffer readFully(
      ZipHeaderBuffer reader, int length, String memberName, String truncatedMessage)
      throws IOException {
    byte[] bytes = reader.read(length);
    rules.rejectIf(bytes.length < length, memberName, truncatedMessage);
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  private String decodeName(byte[] rawName, int flags) {
    String asciiName = new String(rawName, StandardCharsets.US_ASCII);
    if (asciiName.indexOf('\ufffd') < 0) {
      return asciiName;
    }
    rules.rejectIf(
        (flags & ZipConstants.FLAG_UTF8) == 0,
        asciiName,
        "has a name that is not said to be UTF-8");
    return TextDecoder.tryDecodeUtf8(rawName)
        .orElseThrow(() -> rules.badArchive(asciiName, "has a name that is not UTF-8"));
  }

  private void validate(ZipMember member) {
    String name = member.name();
    int method = member.method();
    rules.rejectIf((member.flags() & ZipConstants.FLAG_ENCRYPTED) != 0, name, "is encrypted");
    rules.rejectIf(
        (member.flags() & ~SUPPORTED_FLAGS) != 0, name, "uses a zip feature that is not supported");
    if (method != ZipConstants.STORED && method != ZipConstants.DEFLATED) {
      throw rules.badArchive(
          name, "is compressed with method " + method + "; only stored and deflated are known");
    }
    if (method == ZipConstants.STORED && member.size() != member.compressedSize()) {
      throw rules.badArchive(name, "is stored but has two different sizes");
    }
    if (method == ZipConstants.STORED && member.hasDataDescriptor() && member.size() > 0) {
      throw rules.badArchive(name, "is stored with its size only after the content");
    }
    int type = member.unixMode() & ZipMember.TYPE_MASK;
    if (type != 0
        && type != ZipMember.TYPE_REGULAR
        && type != TYPE_DIRECTORY
        && type != ZipMember.TYPE_SYMLINK) {
      throw rules.badArchive(name, "is a device, FIFO or socket");
    }
    if (type != 0 && member.isDirectory() != (type == TYPE_DIRECTORY)) {
      throw rules.badArchive(name, "has a type that does not fit its name");
    }
    rules.rejectIf(member.isDirectory() && member.size() != 0, name, "is a folder with content");
  }

  /// Checks that a ZIP member's local header matches the central directory. Returns a copy of
  /// `member` with its data offset filled in.
  ///
  /// @param limit the file offset by which the member must end, because the next member or the
  ///   central directory starts there
  ZipMember readLocalHeader(ZipMember member, long limit) throws IOException {
    String memberName = member.name();
    String overlapMessage = "overlaps what follows it";
    ZipHeaderBuffer reader = new ZipHeaderBuffer(channel, member.localOffset(), limit, 256);
    ByteBuffer fields =
        readFully(reader, ZipConstants.LOCAL_HEADER_SIZE, memberName, overlapMessage);
    if (fields.getInt(0) != ZipConstants.LOCAL_SIGNATURE) {
      throw rules.badArchive(memberName, "has no local header where the central directory says");
    }
    ByteBuffer localName =
        readFully(reader, ZipConstants.u16(fields, 26), memberName, overlapMessage);
    ByteBuffer extraFields =
        readFully(reader, ZipConstants.u16(fields, 28), memberName, overlapMessage);
    long dataOffset = reader.position();
    rules.rejectIf(member.compressedSize() > limit - dataOffset, memberName, overlapMessage);
    ZipMemberSizes sizes =
        new ZipMemberSizes(ZipConstants.u32(fields, 22), ZipConstants.u32(fields, 18), 0)
            .applyExtraFields(extraFields, memberName, rules);
    String centralName = member.isDirectory() ? memberName + "/" : memberName;
    boolean headersMatch =
        localName.equals(ByteBuffer.wrap(centralName.getBytes(StandardCharsets.UTF_8)))
            && (ZipConstants.u16(fields, 4) & 0xff) <= ZipConstants.MAX_VERSION
            && ZipConstants.u16(fields, 6) == member.flags()
            && ZipConstants.u16(fields, 8) == member.method()
            && fields.getInt(10) == member.dosTime()
            && matchesCrcAndSizes(ZipConstants.u32(fields, 14), sizes, member);
    rules.rejectIf(
        !headersMatch, memberName, "has a local header that differs from the central directory");
    if (member.hasDataDescriptor()) {
      checkDescriptor(dataOffset + member.compressedSize(), limit, member, sizes.isZip64());
    }
    return member.withLocalHeader(dataOffset, extraFields.capacity() > 0);
  }

  /// Returns true if a ZIP member's local header has the same CRC and sizes as the central
  /// directory.
  ///
  /// All-zero values are accepted too if the member has a data descriptor, which stores the real
  /// values after the content.
  private static boolean matchesCrcAndSizes(long crc, ZipMemberSizes sizes, ZipMember member) {
    boolean valuesMatch =
        crc == member.crc()
            && sizes.size() == member.size()
            && sizes.compressedSize() == member.compressedSize();
    boolean valuesOmitted = crc == 0 && sizes.size() == 0 && sizes.compressedSize() == 0;
    return valuesMatch || (member.hasDataDescriptor() && valuesOmitted);
  }

  /// Checks that a member's data descriptor has the same CRC and sizes as the central directory.
  ///
  /// The descriptor must start at `offset` and end exactly at `limit`. Extra bytes could hide a
  /// second descriptor, which another ZIP tool might use.
  private void checkDescriptor(long offset, long limit, ZipMember member, boolean isZip64)
      throws IOException {
    int sizeWithoutSignature = isZip64 ? 20 : 12;
    long length = limit - offset;
    if (length != sizeWithoutSignature && length != sizeWithoutSignature + 4) {
      throw rules.badArchive(member.name(), "is not followed by its data descriptor alone");
    }
    ByteBuffer expected = ByteBuffer.allocate((int) length).order(ByteOrder.LITTLE_ENDIAN);
    if (length > sizeWithoutSignature) {
      expected.putInt(ZipConstants.DESCRIPTOR_SIGNATURE);
    }
    expected.putInt((int) member.crc());
    if (isZip64) {
      expected.putLong(member.compressedSize()).putLong(member.size());
    } else {
      expected.putInt((int) member.compressedSize());
      expected.putInt((int) member.size());
    }
    if (!expected.flip().equals(FileRangeInputStream.readFully(channel, offset, (int) length))) {
      throw rules.badArchive(
          member.name(), "has a data descriptor that differs from the central directory");
    }
  }
}
