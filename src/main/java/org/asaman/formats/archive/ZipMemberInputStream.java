package org.asaman.formats.archive;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/// The unpacked content of one ZIP member; what does not fit its header is refused while it is
/// read, and before its last byte is given.
final class ZipMemberInputStream extends FixedSizeInputStream {
  private final ZipMember member;
  private final ArchiveReadContext reading;
  private final Inflater inflater = new Inflater(true);
  private final InputStream packed;
  private final CheckedInputStream unpacked;
  private long left;
  private boolean ended;

  ZipMemberInputStream(ZipMember member, InputStream content, ArchiveReadContext reading) {
    this.member = member;
    this.reading = reading;
    this.left = member.size();
    this.packed = new SizeLimitedInputStream(content, Long.MAX_VALUE, reading);
    this.unpacked =
        new CheckedInputStream(
            member.method() == ZipConstants.STORED
                ? packed
                : new InflaterInputStream(
                    packed, inflater, Math.clamp(member.compressedSize(), 1, 1 << 15)),
            new CRC32());
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (ended) {
      return -1;
    }
    int n = left == 0 ? 0 : unpack(bytes, offset, (int) Math.min(length, left));
    reading.refuseIf(n < 0, member.name(), "unpacks to less than its header says");
    left -= n;
    if (left == 0) {
      checkEnd();
    }
    return n == 0 ? -1 : n;
  }

  @Override
  long left() {
    return left;
  }

  @Override
  public void close() {
    inflater.end();
    ended = true;
  }

  private void checkEnd() throws IOException {
    reading.refuseIf(
        unpack(new byte[1], 0, 1) >= 0, member.name(), "unpacks to more than its header says");
    if (inflater.getRemaining() > 0 || packed.read() >= 0) {
      throw reading.refused(member.name(), "has hidden bytes after its content");
    }
    if (unpacked.getChecksum().getValue() != member.crc()) {
      throw reading.refused(member.name(), "has a content that does not fit its CRC-32");
    }
    ended = true;
  }

  private int unpack(byte[] bytes, int offset, int length) throws IOException {
    try {
      return unpacked.read(bytes, offset, length);
    } catch (EOFException | ZipException _) {
      throw reading.refused(member.name(), "has damaged or truncated content");
    }
  }
}
