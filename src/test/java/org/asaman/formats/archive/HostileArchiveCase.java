package org.asaman.formats.archive;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

/// A malicious or malformed archive, and the error that reading it must produce.
///
/// @param expectedMember the member named in the error, or empty if the error concerns the whole
///   archive
/// @param expectedMessage a substring of the error message
record HostileArchiveCase(
    String attack,
    String fileName,
    byte[] bytes,
    ArchiveLimits limits,
    String expectedMember,
    String expectedMessage) {

  static HostileArchiveCase zip(
      String attack, ZipBuilder zip, String expectedMember, String expectedMessage) {
    return zip(attack, zip.build(), expectedMember, expectedMessage);
  }

  static HostileArchiveCase zip(
      String attack, byte[] bytes, String expectedMember, String expectedMessage) {
    return new HostileArchiveCase(
        attack, "p-1.zip", bytes, ArchiveLimits.DEFAULT, expectedMember, expectedMessage);
  }

  static HostileArchiveCase tar(
      String attack, TarBuilder tar, String expectedMember, String expectedMessage) {
    return tar(attack, tar.build(), expectedMember, expectedMessage);
  }

  static HostileArchiveCase tar(
      String attack, byte[] tar, String expectedMember, String expectedMessage) {
    return file(attack, "p-1.tar.gz", gzip(tar), expectedMember, expectedMessage);
  }

  static HostileArchiveCase file(
      String attack, String fileName, byte[] bytes, String expectedMember, String expectedMessage) {
    return new HostileArchiveCase(
        attack, fileName, bytes, ArchiveLimits.DEFAULT, expectedMember, expectedMessage);
  }

  HostileArchiveCase withLimits(ArchiveLimits newLimits) {
    return new HostileArchiveCase(
        attack, fileName, bytes, newLimits, expectedMember, expectedMessage);
  }

  @Override
  public String toString() {
    return attack;
  }

  static byte[] gzip(byte[] content) {
    return compress(content, GZIPOutputStream::new);
  }

  static byte[] bzip2(byte[] content) {
    return compress(content, BZip2CompressorOutputStream::new);
  }

  static byte[] xz(byte[] content) {
    return compress(content, out -> new XZOutputStream(out, new LZMA2Options(1)));
  }

  private interface Compressor {
    OutputStream open(OutputStream out) throws IOException;
  }

  private static byte[] compress(byte[] content, Compressor compressor) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = compressor.open(bytes)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }
}
