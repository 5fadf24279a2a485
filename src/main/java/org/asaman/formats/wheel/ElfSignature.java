package org.asaman.formats.wheel;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/// Recognizes ELF files, the programs and shared libraries of Linux, by their first bytes.
public final class ElfSignature {
  private static final byte[] MAGIC = {0x7f, 'E', 'L', 'F'};

  private ElfSignature() {}

  public static boolean isElf(byte[] content) {
    return Arrays.equals(Arrays.copyOf(content, MAGIC.length), MAGIC);
  }

  /// Consumes the stream's first four bytes.
  public static boolean isElf(InputStream content) throws IOException {
    return isElf(content.readNBytes(MAGIC.length));
  }
}
