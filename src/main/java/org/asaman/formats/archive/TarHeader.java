package org.asaman.formats.archive;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.Adler32;

/// One 512-byte tar header (POSIX.1-1988 ustar, GNU, or the older v7 form).
///
/// @param old whether it is a v7 header, in which a folder shows only by its name's last slash
record TarHeader(String name, String link, char type, long size, boolean old, TarMemberMetadata facts) {
  static final int BLOCK = 512;

  private static final int CHECKSUM = 148;
  private static final int MAGIC = 257;
  private static final byte[] USTAR = "ustar\00000".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] GNU = "ustar  \0".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] ZEROS = new byte[BLOCK];
  private static final byte[] V7 = new byte[8];

  static TarHeader parse(byte[] block, ArchiveReadContext reading) {
    if (!hasValidChecksum(block)) {
      throw reading.refused("has a tar header with a wrong checksum, or bytes between members");
    }
    byte[] magic = Arrays.copyOfRange(block, MAGIC, MAGIC + 8);
    boolean ustar = Arrays.equals(magic, USTAR);
    boolean old = Arrays.equals(magic, V7);
    reading.refuseIf(
        !ustar && !old && !Arrays.equals(magic, GNU), "", "has a tar header of an unknown form");
    String name = text(block, 0, 100, "name", reading);
    String prefix = ustar ? text(block, 345, 155, "name", reading) : "";
    String path = prefix.isEmpty() ? name : prefix + "/" + name;
    TarMemberMetadata facts =
        new TarMemberMetadata(
            number(block, 100, 8, path, "mode", reading),
            String.valueOf(number(block, 108, 8, path, "user", reading)),
            String.valueOf(number(block, 116, 8, path, "group", reading)),
            old ? "" : loose(block, 265, 32),
            old ? "" : loose(block, 297, 32),
            time(block, path, reading),
            ustar ? "ustar" : old ? "v7" : "gnu");
    number(block, 329, 8, path, "device", reading);
    number(block, 337, 8, path, "device", reading);
    return new TarHeader(
        path,
        text(block, 157, 100, "link target", reading),
        (char) (block[156] & 0xff),
        number(block, 124, 12, path, "size", reading),
        old,
        facts);
  }

  /// Whether some reader would take the bytes for the start of a tar archive.
  static boolean looksLikeOne(ByteBuffer start) {
    if (start.remaining() < BLOCK) {
      return false;
    }
    byte[] block = new byte[BLOCK];
    start.get(0, block);
    return hasValidChecksum(block);
  }

  /// The start of a file, as long as a header, or all of a shorter file.
  static ByteBuffer firstBlock(FileChannel channel) throws IOException {
    return FileRangeInputStream.readFully(channel, 0, (int) Math.min(channel.size(), BLOCK));
  }

  /// Whether a range of at most one block holds only zeros.
  static boolean isZero(byte[] bytes, int offset, int length) {
    return Arrays.equals(bytes, offset, offset + length, ZEROS, 0, length);
  }

  boolean executable() {
    return (facts.mode() & 0111) != 0;
  }

  /// Seconds since 1970; times before that, negative numbers in base 256, may be malformed, as
  /// readers do not mind.
  private static String time(byte[] block, String path, ArchiveReadContext reading) {
    return block[136] == (byte) 0xff
        ? "before 1970"
        : String.valueOf(number(block, 136, 12, path, "time", reading));
  }

  /// Text up to the first NUL that is told, and nothing else made of it.
  private static String loose(byte[] block, int offset, int length) {
    String text = new String(block, offset, length, StandardCharsets.UTF_8);
    int end = text.indexOf('\0');
    return end < 0 ? text : text.substring(0, end);
  }

  private static boolean hasValidChecksum(byte[] block) {
    return number(block, CHECKSUM, 8).equals(OptionalLong.of(checksum(block)));
  }

  /// The sum of a header's bytes, with spaces in place of the checksum itself.
  static int checksum(byte[] block) {
    // The low half of an Adler-32 is 1 plus the sum of up to 256 bytes, and native code computes
    // it.
    Adler32 adler = new Adler32();
    int sum = 0;
    for (int at = 0; at < BLOCK; at += 256) {
      adler.reset();
      adler.update(block, at, 256);
      sum += ((int) adler.getValue() & 0xffff) - 1;
    }
    for (int at = CHECKSUM; at < CHECKSUM + 8; at++) {
      sum += ' ' - (block[at] & 0xff);
    }
    return sum;
  }

  /// UTF-8 up to the first NUL or the field's end; after a NUL there may be NULs only.
  private static String text(
      byte[] block, int offset, int length, String what, ArchiveReadContext reading) {
    if (isZero(block, offset, length)) {
      return "";
    }
    int end = offset + length;
    while (end > offset && block[end - 1] == 0) {
      end--;
    }
    return utf8(Arrays.copyOfRange(block, offset, end))
        .filter(text -> text.indexOf(0) < 0)
        .orElseThrow(() ->
            reading.refused(
                new String(block, offset, length, StandardCharsets.US_ASCII)
                    .replaceAll("\\x00+$", ""),
                "has a " + what + " that is not UTF-8, or with bytes after its NUL"));
  }

  /// Empty where the bytes are no UTF-8.
  static Optional<String> utf8(byte[] bytes) {
    String lenient = new String(bytes, StandardCharsets.UTF_8);
    if (lenient.indexOf('\ufffd') < 0) {
      return Optional.of(lenient);
    }
    try {
      return Optional.of(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException _) {
      return Optional.empty();
    }
  }

  private static long number(
      byte[] block, int offset, int length, String member, String what, ArchiveReadContext reading) {
    return number(block, offset, length)
        .orElseThrow(() -> reading.refused(member, "has a malformed or negative " + what));
  }

  /// Octal digits among leading spaces and trailing spaces or NULs, or GNU's base 256: never
  /// negative.
  private static OptionalLong number(byte[] block, int offset, int length) {
    if (block[offset] < 0) {
      BigInteger value = new BigInteger(1, block, offset + 1, length - 1);
      return block[offset] == (byte) 0x80 && value.bitLength() < Long.SIZE
          ? OptionalLong.of(value.longValue())
          : OptionalLong.empty();
    }
    int end = offset + length;
    int at = offset;
    long value = 0;
    while (at < end && block[at] == ' ') {
      at++;
    }
    for (; at < end && block[at] >= '0' && block[at] <= '7'; at++) {
      value = 8 * value + block[at] - '0';
    }
    while (at < end && (block[at] == ' ' || block[at] == 0)) {
      at++;
    }
    return at == end ? OptionalLong.of(value) : OptionalLong.empty();
  }
}
