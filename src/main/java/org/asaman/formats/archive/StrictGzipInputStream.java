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

/// Decompresses a gzip file (RFC 1952). Rejects concatenated gzip streams and trailing bytes,
/// because tools disagree on how to handle them.
public final class StrictGzipInputStream extends InflaterInputStream {
  private static final int FLAG_HEADER_CRC = 2;
  private static final int FLAG_EXTRA = 4;
  private static final int FLAG_NAME = 8;
  private static final int FLAG_COMMENT = 16;
  private static final int FLAGS_RESERVED = 0xe0;
  private static final int MAX_HEADER_STRING_BYTES = 1 << 16;

  private final CRC32 crc = new CRC32();
  private final List<String> headerFields;
  private boolean finished;

  /// Reads the gzip header from `in`. Closing this stream also closes `in`.
  public StrictGzipInputStream(InputStream in) throws IOException {
    super(in, new Inflater(true), 1 << 16);
    this.headerFields = readHeader();
    crc.reset();
  }

  /// Returns the gzip header's fields as text for display, always in the same order. Example:
  /// `[time 0, level 2, system 3, name none, flags 0]`.
  public List<String> headerFields() {
    return headerFields;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int n = super.read(bytes, offset, length);
    if (n > 0) {
      crc.update(bytes, offset, n);
    } else if (n < 0 && !finished) {
      finished = true;
      checkTrailer();
    }
    return n;
  }

  @Override
  public void close() throws IOException {
    inf.end();
    super.close();
  }

  private List<String> readHeader() throws IOException {
    ByteBuffer header = littleEndian(readHeaderBytes(10));
    int flags = header.get(3);
    if (header.getShort(0) != (short) 0x8b1f
        || header.get(2) != 8
        || (flags & FLAGS_RESERVED) != 0) {
      throw new IOException("malformed gzip header");
    }
    if ((flags & FLAG_EXTRA) != 0) {
      readHeaderBytes(Short.toUnsignedInt(littleEndian(readHeaderBytes(2)).getShort()));
    }
    String name = (flags & FLAG_NAME) != 0 ? readNulTerminatedString() : "none";
    if ((flags & FLAG_COMMENT) != 0) {
      readNulTerminatedString();
    }
    short expectedCrc = (short) crc.getValue();
    if ((flags & FLAG_HEADER_CRC) != 0
        && littleEndian(readHeaderBytes(2)).getShort() != expectedCrc) {
      throw new IOException("the gzip header does not fit its checksum");
    }
    return List.of(
        "time " + Integer.toUnsignedString(header.getInt(4)),
        "level " + Byte.toUnsignedInt(header.get(8)),
        "system " + Byte.toUnsignedInt(header.get(9)),
        "name " + name,
        "flags " + flags);
  }

  private String readNulTerminatedString() throws IOException {
    StringBuilder text = new StringBuilder();
    for (byte b = readHeaderBytes(1)[0]; b != 0; b = readHeaderBytes(1)[0]) {
      if (text.length() == MAX_HEADER_STRING_BYTES) {
        throw new IOException("malformed gzip header");
      }
      text.append((char) Byte.toUnsignedInt(b));
    }
    return text.toString();
  }

  private byte[] readHeaderBytes(int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("the gzip stream has no end");
    }
    crc.update(bytes);
    return bytes;
  }

  /// Checks the CRC-32 and length (modulo 2^32) in the gzip trailer, and that no bytes follow it.
  private void checkTrailer() throws IOException {
    byte[] trailer = new byte[9];
    int bufferedBytes = Math.min(inf.getRemaining(), trailer.length);
    System.arraycopy(buf, len - inf.getRemaining(), trailer, 0, bufferedBytes);
    int length =
        bufferedBytes + in.readNBytes(trailer, bufferedBytes, trailer.length - bufferedBytes);
    if (length < 8) {
      throw new EOFException("the gzip stream has no end");
    }
    if (length > 8) {
      throw new IOException("there are bytes after the gzip stream");
    }
    ByteBuffer trailerFields = littleEndian(trailer);
    if (trailerFields.getInt() != (int) crc.getValue()
        || trailerFields.getInt() != (int) inf.getBytesWritten()) {
      throw new IOException("the content does not fit the checksum of the gzip stream");
    }
  }

  private static ByteBuffer littleEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
