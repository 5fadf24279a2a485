package org.asaman.formats.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.Adler32;

/// Compresses data in the zlib format (RFC 1950). The JDK's `InflaterInputStream` can read the
/// result.
public final class ZlibWriter {
  /// The zlib header for deflate with a 32 KiB window and the default compression level.
  private static final byte[] HEADER = {0x78, (byte) 0x9c};

  private ZlibWriter() {}

  public static void write(byte[] content, OutputStream out) throws IOException {
    Adler32 checksum = new Adler32();
    checksum.update(content);
    out.write(HEADER);
    ParallelDeflater.deflate(new ByteArrayInputStream(content), out);
    out.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
  }
}
