package org.asaman.formats.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/// A fast, minimal writer of tar archives that `tar` extracts inside a sandbox. It omits owners and
/// timestamps, and uses the GNU format, in which names are raw bytes.
public record SandboxTarWriter(OutputStream out) {
  private static final int BLOCK_SIZE = 512;
  private static final int NAME_FIELD_SIZE = 100;
  private static final byte[] ZEROS = new byte[2 * BLOCK_SIZE];
  private static final byte[] GNU_MAGIC = "ustar  ".getBytes(UTF_8);

  public void writeFile(String path, boolean executable, byte[] content) throws IOException {
    writeMember('0', path, "", executable ? 0555 : 0444, content);
  }

  public void writeFolder(String path) throws IOException {
    writeMember('5', path, "", 0755, new byte[0]);
  }

  public void writeSymlink(String path, String target) throws IOException {
    writeMember('2', path, target, 0777, new byte[0]);
  }

  public void finish() throws IOException {
    out.write(ZEROS);
    out.flush();
  }

  private void writeMember(char type, String path, String target, int mode, byte[] content)
      throws IOException {
    byte[] header = new byte[BLOCK_SIZE];
    putName(header, 157, target, 'K');
    putName(header, 0, path, 'L');
    putOctal(header, 100, 7, mode);
    putOctal(header, 108, 7, 0);
    putOctal(header, 116, 7, 0);
    putOctal(header, 124, 11, content.length);
    putOctal(header, 136, 11, 0);
    header[156] = (byte) type;
    System.arraycopy(GNU_MAGIC, 0, header, 257, GNU_MAGIC.length);
    putOctal(header, 148, 7, TarHeader.checksum(header));
    out.write(header);
    out.write(content);
    out.write(ZEROS, 0, -content.length & (BLOCK_SIZE - 1));
  }

  /// Puts a path or link target into a 100-byte field of the tar header. A longer value is
  /// truncated there, and written in full as a GNU `@LongLink` entry before the header.
  private void putName(byte[] header, int offset, String name, char longNameType)
      throws IOException {
    byte[] bytes = name.getBytes(UTF_8);
    if (bytes.length >= NAME_FIELD_SIZE) {
      writeMember(longNameType, "././@LongLink", "", 0, Arrays.copyOf(bytes, bytes.length + 1));
    }
    System.arraycopy(bytes, 0, header, offset, Math.min(NAME_FIELD_SIZE, bytes.length));
  }

  private static void putOctal(byte[] header, int offset, int digits, long value) {
    for (int i = 0; i < digits; i++) {
      header[offset + digits - 1 - i] = (byte) ('0' + ((value >> (3 * i)) & 7));
    }
  }
}
