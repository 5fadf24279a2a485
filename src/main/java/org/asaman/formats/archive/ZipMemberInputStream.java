package org.asaman.formats.archive;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/// Decompresses one ZIP member. If the size or CRC-32 does not match the header, reading fails
/// before the last byte is returned.
final class ZipMemberInputStream extends FixedSizeInputStream {
  private final ZipMember member;
  private final ArchiveValidationRules rules;
  private final Inflater inflater = new Inflater(true);
  private final InputStream compressed;
  private final CheckedInputStream decompressed;
  private boolean finished;

  ZipMemberInputStream(ZipMember member, InputStream rawContent, ArchiveValidationRules rules) {
    super(member.size());
    this.member = member;
    this.rules = rules;
    this.compressed = new SizeLimitedInputStream(rawContent, Long.MAX_VALUE, rules);
    this.decompressed =
        new CheckedInputStream(
            member.method() == ZipConstants.STORED
                ? compressed
                : new InflaterInputStream(
                    compressed, inflater, Math.clamp(member.compressedSize(), 1, 1 << 15)),
            new CRC32());
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (finished) {
      return -1;
    }
    int n =
        remainingBytes == 0 ? 0 : decompress(bytes, offset, (int) Math.min(length, remainingBytes));
    rules.rejectIf(n < 0, member.name(), "unpacks to less than its header says");
    remainingBytes -= n;
    if (remainingBytes == 0) {
      verifySizeAndCrc();
    }
    return n == 0 ? -1 : n;
  }

  @Override
  public void close() {
    inflater.end();
    finished = true;
  }

  private void verifySizeAndCrc() throws IOException {
    rules.rejectIf(
        decompress(new byte[1], 0, 1) >= 0, member.name(), "unpacks to more than its header says");
    if (inflater.getRemaining() > 0 || compressed.read() >= 0) {
      throw rules.badArchive(member.name(), "has hidden bytes after its content");
    }
    if (decompressed.getChecksum().getValue() != member.crc()) {
      throw rules.badArchive(member.name(), "has a content that does not fit its CRC-32");
    }
    finished = true;
  }

  private int decompress(byte[] bytes, int offset, int length) throws IOException {
    try {
      return decompressed.read(bytes, offset, length);
    } catch (EOFException | ZipException _) {
      throw rules.badArchive(member.name(), "has damaged or truncated content");
    }
  }
}
