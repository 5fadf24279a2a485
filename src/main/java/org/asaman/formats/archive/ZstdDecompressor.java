package org.asaman.formats.archive;

import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.zstd.ZstdInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Decompresses a zstd stream. Uses a pure Java decoder, because asaman does not ship a native zstd
/// library.
final class ZstdDecompressor extends BulkReadInputStream {
  private final InputStream decoder;

  ZstdDecompressor(InputStream file, ArchiveValidationRules rules) {
    this.decoder =
        new ZstdInputStream(
            new ZstdSkippableFrameFilter(
                new SizeLimitedInputStream(file, Long.MAX_VALUE, rules), rules));
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    try {
      return decoder.read(bytes, offset, length);
    } catch (MalformedInputException
        | IllegalArgumentException
        | IllegalStateException
        | IndexOutOfBoundsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    decoder.close();
  }
}
