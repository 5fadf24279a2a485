package org.asaman.formats.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/// Writes a tar archive without owners or times, in the GNU form, where names are plain bytes. It
/// is for a sandbox's own `tar`, and made for speed.
public record SandboxTarWriter(OutputStream out) {
  private static final int BLOCK = 512;
  private static final int NAME = 100;
  private static final byte[] ZEROS = new byte[2 * BLOCK];
  private static final byte[] MAGIC = "ustar  ".getBytes(UTF_8);

  public void file(String path, boolean executable, byte[] content) throws IOException {
    member('0', path, "", executable ? 0555 : 0444, content);
  }

  public void folder(String path) throws IOException {
    member('5', path, "", 0755, new byte[0]);
  }

  public void symlink(String path, String target) throws IOException {
    member('2', path, target, 0777, new byte[0]);
  }

  public void finish() throws IOException {
    out.write(ZEROS);
    out.flush();
  }

  private void member(char type, String path, String target, int mode, byte[] content)
      throws IOException {
    byte[] header = new byte[BLOCK];
    name(header, 157, target, 'K');
    name(header, 0, path, 'L');
    octal(header, 100, 7, mode);
    octal(header, 108, 7, 0);
    octal(header, 116, 7, 0);
    octal(header, 124, 11, content.length);
    octal(header, 136, 11, 0);
    header[156] = (byte) type;
    System.arraycopy(MAGIC, 0, header, 257, MAGIC.length);
    octal(header, 148, 7, TarHeader.checksum(header));
    out.write(header);
    out.write(content);
    out.write(ZEROS, 0, -content.length & (BLOCK - 1));
  }

  /// A long name goes ahead, in a member of its own.
  private void name(byte[] header, int at, String text, char type) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    if (bytes.length >= NAME) {
      member(type, "././@LongLink", "", 0, Arrays.copyOf(bytes, bytes.length + 1));
    }
    System.arraycopy(bytes, 0, header, at, Math.min(NAME, bytes.length));
  }

  private static void octal(byte[] header, int at, int digits, long value) {
    for (int i = 0; i < digits; i++) {
      header[at + digits - 1 - i] = (byte) ('0' + ((value >> (3 * i)) & 7));
    }
  }
}
