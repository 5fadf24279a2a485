package org.asaman.formats.archive;

import static org.asaman.formats.archive.HostileArchiveCase.file;
import static org.asaman.formats.archive.HostileZipCases.concat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// Archives that must be rejected for invalid compression, a wrong file name suffix, or being
/// readable as both tar and ZIP.
final class HostileCompressionCases {
  private static final byte[] TAR = TarBuilder.tar().file("p-1/a").build();
  private static final byte[] ZIP = ZipBuilder.zip().file("p-1/a").build();
  private static final byte[] GZIP = HostileArchiveCase.gzip(TAR);
  private static final byte[] BZIP2 = HostileArchiveCase.bzip2(TAR);
  private static final byte[] XZ = HostileArchiveCase.xz(TAR);
  private static final String DAMAGED_ERROR = "is damaged or cut short";
  private static final String TRAILING_BYTES_ERROR = "there are bytes after";

  private HostileCompressionCases() {}

  static Stream<HostileArchiveCase> all() {
    return Stream.of(gzipCases(), bzip2AndXzCases(), fileNameCases(), polyglotCases(), bombCases())
        .flatMap(List::stream);
  }

  private static List<HostileArchiveCase> gzipCases() {
    int end = GZIP.length;
    return List.of(
        gzipCase("gzip, then bytes", concat(GZIP, new byte[] {1}), TRAILING_BYTES_ERROR),
        gzipCase("gzip, then zeros", concat(GZIP, new byte[512]), TRAILING_BYTES_ERROR),
        gzipCase(
            "gzip, then very many bytes", concat(GZIP, new byte[1 << 20]), TRAILING_BYTES_ERROR),
        gzipCase("two gzip members", concat(GZIP, GZIP), TRAILING_BYTES_ERROR),
        gzipCase(
            "two gzip members that are one tar", tarSplitAcrossGzipMembers(), TRAILING_BYTES_ERROR),
        gzipCase(
            "gzip of another CRC", withCorruptByte(GZIP, end - 8), "does not fit the checksum"),
        gzipCase(
            "gzip of another length", withCorruptByte(GZIP, end - 4), "does not fit the checksum"),
        gzipCase("gzip cut in its header", Arrays.copyOf(GZIP, 8), DAMAGED_ERROR),
        gzipCase("gzip cut in its data", Arrays.copyOf(GZIP, end - 20), DAMAGED_ERROR),
        gzipCase("gzip without a trailer", Arrays.copyOf(GZIP, end - 8), DAMAGED_ERROR),
        gzipCase("gzip with half a trailer", Arrays.copyOf(GZIP, end - 3), DAMAGED_ERROR),
        gzipCase("gzip of another method", withByte(GZIP, 2, 7), "malformed gzip header"),
        gzipCase("gzip with reserved flags", withByte(GZIP, 3, 0x20), "malformed gzip header"),
        gzipCase(
            "gzip with a wrong header checksum",
            gzipWithHeaderField(2, new byte[] {1, 2}),
            "header does not fit"),
        gzipCase(
            "gzip with an extra field past the end",
            gzipWithHeaderField(4, new byte[] {-1, -1}),
            DAMAGED_ERROR),
        gzipCase(
            "gzip with a name without end",
            gzipWithHeaderField(8, longText()),
            "malformed gzip header"),
        gzipCase(
            "gzip with a comment without end",
            gzipWithHeaderField(16, longText()),
            "malformed gzip header"),
        gzipCase("gzip of damaged data", withByte(GZIP, 10, 0xff), DAMAGED_ERROR),
        gzipCase("gzip magic alone", Arrays.copyOf(GZIP, 2), DAMAGED_ERROR),
        gzipCase(
            "gzip in gzip",
            HostileArchiveCase.gzip(concat(GZIP, new byte[600])),
            "wrong checksum"));
  }

  private static byte[] tarSplitAcrossGzipMembers() {
    byte[] secondPart = TarBuilder.tar().file("p-1/b").build();
    return concat(
        HostileArchiveCase.gzip(TarBuilder.tar().file("p-1/a").buildUnterminated()),
        HostileArchiveCase.gzip(secondPart));
  }

  private static List<HostileArchiveCase> bzip2AndXzCases() {
    return List.of(
        file(
            "bzip2, then bytes",
            "p-1.tar.bz2",
            concat(BZIP2, new byte[] {1}),
            "",
            TRAILING_BYTES_ERROR),
        file("two bzip2 streams", "p-1.tar.bz2", concat(BZIP2, BZIP2), "", TRAILING_BYTES_ERROR),
        file("bzip2 cut in its data", "p-1.tar.bz2", Arrays.copyOf(BZIP2, 60), "", DAMAGED_ERROR),
        file("bzip2 of damaged data", "p-1.tar.bz2", withCorruptByte(BZIP2, 60), "", DAMAGED_ERROR),
        file("bzip2 of block size 0", "p-1.tar.bz2", withByte(BZIP2, 3, '0'), "", DAMAGED_ERROR),
        file("bzip2 magic alone", "p-1.tar.bz2", Arrays.copyOf(BZIP2, 3), "", DAMAGED_ERROR),
        file("xz, then bytes", "p-1.tar.xz", concat(XZ, new byte[] {1}), "", TRAILING_BYTES_ERROR),
        file("xz, then padding", "p-1.tar.xz", concat(XZ, new byte[4]), "", TRAILING_BYTES_ERROR),
        file("two xz streams", "p-1.tar.xz", concat(XZ, XZ), "", TRAILING_BYTES_ERROR),
        file("xz cut in its data", "p-1.tar.xz", Arrays.copyOf(XZ, 60), "", DAMAGED_ERROR),
        file(
            "xz without a footer",
            "p-1.tar.xz",
            Arrays.copyOf(XZ, XZ.length - 12),
            "",
            DAMAGED_ERROR),
        file("xz of damaged data", "p-1.tar.xz", withCorruptByte(XZ, 60), "", DAMAGED_ERROR),
        file("xz of an unknown check", "p-1.tar.xz", withByte(XZ, 7, 9), "", DAMAGED_ERROR),
        file("xz of a 1.5 GiB dictionary", "p-1.tar.xz", withHugeDictionary(XZ.clone()), "", "KiB"),
        file("xz magic alone", "p-1.tar.xz", Arrays.copyOf(XZ, 6), "", DAMAGED_ERROR));
  }

  /// Sets a dictionary size of 1.5 GiB in the xz block header, and updates the header's CRC-32.
  private static byte[] withHugeDictionary(byte[] xz) {
    int start = 12;
    int length = (xz[start] + 1) * 4;
    xz[start + 4] = 37;
    CRC32 crc = new CRC32();
    crc.update(xz, start, length - 4);
    ByteBuffer.wrap(xz)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(start + length - 4, (int) crc.getValue());
    return xz;
  }

  private static List<HostileArchiveCase> fileNameCases() {
    byte[] htmlPage = "<!doctype html><title>Not found</title>".getBytes(StandardCharsets.US_ASCII);
    return List.of(
        file("nothing", "p-1.tgz", new byte[0], "", "is not a gzip file"),
        file("web page", "p-1.tar.gz", htmlPage, "", "is not a gzip file"),
        file("web page named zip", "p-1.zip", htmlPage, "", "is not a zip file"),
        file("plain tar", "p-1.tar.gz", TAR, "", "is not a gzip file"),
        file("plain tar named zip", "p-1.zip", TAR, "", "is not a zip file"),
        file("gzip named zip", "p-1.zip", GZIP, "", "is a gzip file in spite of its name"),
        file("gzip named bzip2", "p-1.tar.bz2", GZIP, "", "is a gzip file in spite of its name"),
        file("xz named gzip", "p-1.tar.gz", XZ, "", "is an xz file in spite of its name"),
        file("bzip2 named xz", "p-1.tar.xz", BZIP2, "", "is a bzip2 file in spite of its name"),
        file("zip named gzip", "p-1.tar.gz", ZIP, "", "is a zip file in spite of its name"),
        file("wheel", "p-1-py3-none-any.whl", ZIP, "", "is not a source archive by its name"),
        file("egg", "p-1.egg", ZIP, "", "is not a source archive by its name"),
        file("no suffix", "p-1", GZIP, "", "is not a source archive by its name"),
        file("compress", "p-1.tar.Z", new byte[] {0x1f, (byte) 0x9d}, "", "by its name"));
  }

  private static List<HostileArchiveCase> polyglotCases() {
    String polyglotError = "can be read as a tar and as a zip";
    return List.of(
        gzipCase("gzip, then zip", concat(GZIP, ZIP), polyglotError),
        gzipCase("zip in the gzip header", gzipWithHeaderField(4, extraField(ZIP)), polyglotError),
        file("bzip2, then zip", "p-1.tar.bz2", concat(BZIP2, ZIP), "", polyglotError),
        file("xz, then zip", "p-1.tar.xz", concat(XZ, ZIP), "", polyglotError),
        file(
            "zip whose first header is a tar header",
            "p-1.zip",
            tarZipPolyglot(),
            "",
            polyglotError));
  }

  private static byte[] extraField(byte[] content) {
    return ByteBuffer.allocate(2 + content.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putShort((short) content.length)
        .put(content)
        .array();
  }

  /// Returns a ZIP archive whose first 512 bytes also have a valid tar header checksum.
  private static byte[] tarZipPolyglot() {
    ZipBuilder.Entry entry = new ZipBuilder.Entry("p-1/" + "a".repeat(96), new byte[600]).stored();
    byte[] zip = ZipBuilder.zip().add(entry).build();
    byte[] header = TarBuilder.withChecksum(Arrays.copyOf(zip, 512));
    System.arraycopy(header, 148, zip, 148, 8);
    return zip;
  }

  private static List<HostileArchiveCase> bombCases() {
    String sizeLimitError = "expands past the limit";
    byte[] zeros = new byte[64 << 20];
    byte[] largeTar = TarBuilder.tar().member("p-1/a", '0', "", zeros, _ -> {}).build();
    return List.of(
        gzipCase("gzip bomb", HostileArchiveCase.gzip(largeTar), sizeLimitError),
        gzipCase("gzip bomb of nothing but zeros", HostileArchiveCase.gzip(zeros), sizeLimitError),
        file("bzip2 bomb", "p-1.tar.bz2", HostileArchiveCase.bzip2(largeTar), "", sizeLimitError),
        file("xz bomb", "p-1.tar.xz", HostileArchiveCase.xz(largeTar), "", sizeLimitError),
        gzipCase(
            "bomb in a bomb",
            HostileArchiveCase.gzip(HostileArchiveCase.gzip(largeTar)),
            "wrong checksum"));
  }

  private static HostileArchiveCase gzipCase(String attack, byte[] bytes, String expectedMessage) {
    return file(attack, "p-1.tar.gz", bytes, "", expectedMessage);
  }

  private static byte[] withCorruptByte(byte[] bytes, int offset) {
    return withByte(bytes, offset, bytes[offset] ^ 0x55);
  }

  private static byte[] withByte(byte[] bytes, int offset, int value) {
    byte[] copy = bytes.clone();
    copy[offset] = (byte) value;
    return copy;
  }

  /// Returns the sample gzip file with an optional header field inserted. `flag` is the header bit
  /// that announces the field, such as 8 for a file name.
  private static byte[] gzipWithHeaderField(int flag, byte[] field) {
    byte[] header = withByte(Arrays.copyOf(GZIP, 10), 3, flag);
    return concat(concat(header, field), Arrays.copyOfRange(GZIP, 10, GZIP.length));
  }

  private static byte[] longText() {
    byte[] text = new byte[100_000];
    Arrays.fill(text, (byte) 'x');
    return text;
  }
}
