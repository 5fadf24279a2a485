package org.asaman.formats.archive;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/// Unpacks gzip (RFC 1952): one member from the first byte to the last, as readers differ in what
/// they make of a second one or of bytes after it.
public final class StrictGzipInputStream extends InflaterInputStream {
  private static final int FLAG_HEADER_CRC = 2;
  private static final int FLAG_EXTRA = 4;
  private static final int FLAG_NAME = 8;
  private static final int FLAG_COMMENT = 16;
  private static final int FLAGS_RESERVED = 0xe0;
  private static final int MOST_TEXT = 1 << 16;

  private final CRC32 crc = new CRC32();
  private final List<String> header;
  private boolean finished;

  /// Reads the header; the stream is closed with this one.
  public StrictGzipInputStream(InputStream in) throws IOException {
    super(in, new Inflater(true), 1 << 16);
    this.header = readHeader();
    crc.reset();
  }

  /// What the header says of who packed the file, when and how, in words of which there are always
  /// as many.
  public List<String> header() {
    return header;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int n = super.read(bytes, offset, length);
    if (n > 0) {
      crc.update(bytes, offset, n);
    } else if (n < 0 && !finished) {
      finished = true;
      checkEnd();
    }
    return n;
  }

  @Override
  public void close() throws IOException {
    inf.end();
    super.close();
  }

  private List<String> readHeader() throws IOException {
    ByteBuffer head = littleEndian(next(10));
    int flags = head.get(3);
    if (head.getShort(0) != (short) 0x8b1f || head.get(2) != 8 || (flags & FLAGS_RESERVED) != 0) {
      throw new IOException("malformed gzip header");
    }
    if ((flags & FLAG_EXTRA) != 0) {
      next(Short.toUnsignedInt(littleEndian(next(2)).getShort()));
    }
    String name = (flags & FLAG_NAME) != 0 ? text() : "none";
    if ((flags & FLAG_COMMENT) != 0) {
      text();
    }
    short expected = (short) crc.getValue();
    if ((flags & FLAG_HEADER_CRC) != 0 && littleEndian(next(2)).getShort() != expected) {
      throw new IOException("the gzip header does not fit its checksum");
    }
    return List.of(
        "time " + Integer.toUnsignedString(head.getInt(4)),
        "level " + Byte.toUnsignedInt(head.get(8)),
        "system " + Byte.toUnsignedInt(head.get(9)),
        "name " + name,
        "flags " + flags);
  }

  /// Text of the header up to its NUL.
  private String text() throws IOException {
    StringBuilder text = new StringBuilder();
    for (byte b = next(1)[0]; b != 0; b = next(1)[0]) {
      if (text.length() == MOST_TEXT) {
        throw new IOException("malformed gzip header");
      }
      text.append((char) Byte.toUnsignedInt(b));
    }
    return text.toString();
  }

  private byte[] next(int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the gzip stream has no end");
    }
    crc.update(bytes);
    return bytes;
  }

  /// Checks CRC-32 and length (modulo 2^32), and that nothing follows.
  private void checkEnd() throws IOException {
    byte[] end = new byte[9];
    int left = Math.min(inf.getRemaining(), end.length);
    System.arraycopy(buf, len - inf.getRemaining(), end, 0, left);
    int length = left + in.readNBytes(end, left, end.length - left);
    if (length < 8) {
      throw new EOFException("the gzip stream has no end");
    }
    if (length > 8) {
      throw new IOException("there are bytes after the gzip stream");
    }
    ByteBuffer numbers = littleEndian(end);
    if (numbers.getInt() != (int) crc.getValue()
        || numbers.getInt() != (int) inf.getBytesWritten()) {
      throw new IOException("the content does not fit the checksum of the gzip stream");
    }
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
