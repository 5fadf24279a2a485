package org.asaman.formats.archive;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.zip.Adler32;
import org.asaman.formats.text.TextDecoder;

/// A 512-byte tar header in the ustar (POSIX.1-1988), GNU or older v7 format.
///
/// @param isV7 true for a v7 header, which marks a directory only by a trailing slash in its name
record TarHeader(
    String name,
    String linkTarget,
    char type,
    long size,
    boolean isV7,
    TarMemberMetadata metadata) {
  static final int BLOCK_SIZE = 512;

  private static final int CHECKSUM_OFFSET = 148;
  private static final int MAGIC_OFFSET = 257;
  private static final byte[] USTAR_MAGIC = "ustar\00000".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] GNU_MAGIC = "ustar  \0".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] ZEROS = new byte[BLOCK_SIZE];
  private static final byte[] V7_MAGIC = new byte[8];

  static TarHeader parse(byte[] block, ArchiveValidationRules rules) {
    if (!hasValidChecksum(block)) {
      throw rules.badArchive("has a tar header with a wrong checksum, or bytes between members");
    }
    byte[] magic = Arrays.copyOfRange(block, MAGIC_OFFSET, MAGIC_OFFSET + 8);
    boolean isUstar = Arrays.equals(magic, USTAR_MAGIC);
    boolean isV7 = Arrays.equals(magic, V7_MAGIC);
    rules.rejectIf(
        !isUstar && !isV7 && !Arrays.equals(magic, GNU_MAGIC),
        "",
        "has a tar header of an unknown form");
    String name = parseString(block, 0, 100, "name", rules);
    String prefix = isUstar ? parseString(block, 345, 155, "name", rules) : "";
    String path = prefix.isEmpty() ? name : prefix + "/" + name;
    TarMemberMetadata metadata =
        new TarMemberMetadata(
            parseNumber(block, 100, 8, path, "mode", rules),
            String.valueOf(parseNumber(block, 108, 8, path, "user", rules)),
            String.valueOf(parseNumber(block, 116, 8, path, "group", rules)),
            isV7 ? "" : parseLenientString(block, 265, 32),
            isV7 ? "" : parseLenientString(block, 297, 32),
            parseMtime(block, path, rules),
            isUstar ? "ustar" : isV7 ? "v7" : "gnu");
    parseNumber(block, 329, 8, path, "device", rules);
    parseNumber(block, 337, 8, path, "device", rules);
    return new TarHeader(
        path,
        parseString(block, 157, 100, "link target", rules),
        (char) (block[156] & 0xff),
        parseNumber(block, 124, 12, path, "size", rules),
        isV7,
        metadata);
  }

  /// Returns true if a file's first block has a valid tar header checksum. Some tools treat any
  /// such file as a tar archive.
  static boolean looksLikeTar(ByteBuffer firstBlock) {
    if (firstBlock.remaining() < BLOCK_SIZE) {
      return false;
    }
    byte[] block = new byte[BLOCK_SIZE];
    firstBlock.get(0, block);
    return hasValidChecksum(block);
  }

  /// Reads the first 512 bytes of a file, or the whole file if it is shorter.
  static ByteBuffer readFirstBlock(FileChannel channel) throws IOException {
    return FileRangeInputStream.readFully(channel, 0, (int) Math.min(channel.size(), BLOCK_SIZE));
  }

  /// Returns true if the range contains only zeros. `length` must not exceed [#BLOCK_SIZE].
  static boolean isZero(byte[] bytes, int offset, int length) {
    return Arrays.equals(bytes, offset, offset + length, ZEROS, 0, length);
  }

  boolean isExecutable() {
    return (metadata.mode() & 0111) != 0;
  }

  /// Returns the modification time in seconds since 1970, as text. A negative time gives the text
  /// "before 1970". Negative times are not validated, because other tar tools accept malformed
  /// ones.
  private static String parseMtime(byte[] block, String path, ArchiveValidationRules rules) {
    return block[136] == (byte) 0xff
        ? "before 1970"
        : String.valueOf(parseNumber(block, 136, 12, path, "time", rules));
  }

  /// Decodes a field up to its first NUL without validation. This is only for informational fields,
  /// such as the owner's name.
  private static String parseLenientString(byte[] block, int offset, int length) {
    String text = new String(block, offset, length, StandardCharsets.UTF_8);
    int end = text.indexOf('\0');
    return end < 0 ? text : text.substring(0, end);
  }

  private static boolean hasValidChecksum(byte[] block) {
    return parseNumber(block, CHECKSUM_OFFSET, 8).equals(OptionalLong.of(checksum(block)));
  }

  /// Returns the sum of a header's bytes, counting the checksum field as spaces.
  static int checksum(byte[] block) {
    // This is a fast way to sum bytes, because Adler32 runs in native code. For an input of up to
    // 256 bytes, the low 16 bits of the Adler-32 checksum equal 1 + the sum of the bytes.
    Adler32 adler = new Adler32();
    int sum = 0;
    for (int i = 0; i < BLOCK_SIZE; i += 256) {
      adler.reset();
      adler.update(block, i, 256);
      sum += ((int) adler.getValue() & 0xffff) - 1;
    }
    for (int i = CHECKSUM_OFFSET; i < CHECKSUM_OFFSET + 8; i++) {
      sum += ' ' - (block[i] & 0xff);
    }
    return sum;
  }

  /// Decodes a NUL-padded UTF-8 field. Throws if it is invalid UTF-8 or has data after the first
  /// NUL.
  private static String parseString(
      byte[] block, int offset, int length, String fieldName, ArchiveValidationRules rules) {
    if (isZero(block, offset, length)) {
      return "";
    }
    int end = offset + length;
    while (end > offset && block[end - 1] == 0) {
      end--;
    }
    return TextDecoder.tryDecodeUtf8(Arrays.copyOfRange(block, offset, end))
        .filter(text -> text.indexOf(0) < 0)
        .orElseThrow(() ->
            rules.badArchive(
                new String(block, offset, length, StandardCharsets.US_ASCII)
                    .replaceAll("\\x00+$", ""),
                "has a " + fieldName + " that is not UTF-8, or with bytes after its NUL"));
  }

  private static long parseNumber(
      byte[] block,
      int offset,
      int length,
      String memberName,
      String fieldName,
      ArchiveValidationRules rules) {
    return parseNumber(block, offset, length)
        .orElseThrow(
            () -> rules.badArchive(memberName, "has a malformed or negative " + fieldName));
  }

  /// Parses a numeric field, or returns empty if it is malformed or negative. The field is either
  /// octal, with optional leading spaces and trailing spaces or NULs, or in GNU's base-256
  /// encoding.
  private static OptionalLong parseNumber(byte[] block, int offset, int length) {
    if (block[offset] < 0) {
      BigInteger value = new BigInteger(1, block, offset + 1, length - 1);
      return block[offset] == (byte) 0x80 && value.bitLength() < Long.SIZE
          ? OptionalLong.of(value.longValue())
          : OptionalLong.empty();
    }
    int end = offset + length;
    int i = offset;
    long value = 0;
    while (i < end && block[i] == ' ') {
      i++;
    }
    for (; i < end && block[i] >= '0' && block[i] <= '7'; i++) {
      value = 8 * value + block[i] - '0';
    }
    while (i < end && (block[i] == ' ' || block[i] == 0)) {
      i++;
    }
    return i == end ? OptionalLong.of(value) : OptionalLong.empty();
  }
}
