package org.asaman.proof.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.asaman.formats.digest.Digest;

/// Identifies the content of a file without holding it.
///
/// @param lines the SHA-256 with each CRLF read as LF; for a binary file, that of its bytes
/// @param text whether it has no NUL byte
public record Fingerprint(String sha256, String lines, long size, boolean text) {
  public static Fingerprint of(InputStream in) throws IOException {
    MessageDigest exact = Digest.sha256();
    MessageDigest lines = null; // Most files have no CR, and are hashed once.
    boolean binary = false;
    boolean heldReturn = false;
    long size = 0;
    byte[] buffer = new byte[16 << 10];
    for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; size += count) {
      if (!binary) {
        String text = new String(buffer, 0, count, ISO_8859_1);
        binary = text.indexOf(0) >= 0;
        if (lines == null && text.indexOf('\r') >= 0) {
          lines = copy(exact);
        }
        if (lines != null) {
          byte[] plain =
              (heldReturn ? "\r" + text : text).replace("\r\n", "\n").getBytes(ISO_8859_1);
          heldReturn = text.endsWith("\r");
          lines.update(plain, 0, plain.length - (heldReturn ? 1 : 0));
        }
      }
      exact.update(buffer, 0, count);
    }
    String hash = HexFormat.of().formatHex(exact.digest());
    if (binary || lines == null) {
      return new Fingerprint(hash, hash, size, !binary);
    }
    if (heldReturn) {
      lines.update((byte) '\r');
    }
    return new Fingerprint(hash, HexFormat.of().formatHex(lines.digest()), size, true);
  }

  public static Fingerprint of(byte[] content) {
    try {
      return of(new ByteArrayInputStream(content));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Whether both are equal, or are texts that differ only in CRLF and LF.
  public boolean sameLines(Fingerprint other) {
    return lines.equals(other.lines);
  }

  private static MessageDigest copy(MessageDigest digest) {
    try {
      return (MessageDigest) digest.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException(e);
    }
  }
}
