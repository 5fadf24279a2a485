package org.asaman.formats.archive;

import java.io.IOException;
import java.io.InputStream;

/// An input stream whose subclasses implement only `read(byte[], int, int)`. Single-byte reads
/// delegate to that method.
public abstract class BulkReadInputStream extends InputStream {

  @Override
  public final int read() throws IOException {
    byte[] buffer = new byte[1];
    return read(buffer, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(buffer[0]);
  }

  @Override
  public abstract int read(byte[] bytes, int offset, int length) throws IOException;
}
