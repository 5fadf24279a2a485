package org.asaman.proof.tree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Identifies the content of a file without holding it.
///
/// @param lines the SHA-256 with each CRLF read as LF; for a binary file, that of its bytes
/// @param text whether it has no NUL byte
public record FileContentFingerprint(String sha256, String lines, long size, boolean text) {
  public static FileContentFingerprint of(InputStream in) throws IOException {
    return new Reader().read(in);
  }

  public static FileContentFingerprint of(byte[] content) {
    return Uncheck.get(() -> of(new ByteArrayInputStream(content)));
  }

  /// Whether both are equal, or are texts that differ only in CRLF and LF.
  public boolean sameLines(FileContentFingerprint other) {
    return lines.equals(other.lines);
  }

  /// Reads one file after another with the same buffers.
  static final class Reader {
    private static final long ONES = 0x0101010101010101L;
    private static final long RETURNS = '\r' * ONES;

    private final MessageDigest exact = Digest.newSha256();
    private final byte[] buffer = new byte[32 << 10];
    private final long[] words = new long[buffer.length / Long.BYTES];

    FileContentFingerprint read(FileTree files, String path) {
      return ExceptionTranslator.read(path, () -> files.open(path), this::read);
    }

    FileContentFingerprint read(InputStream in) throws IOException {
      exact.reset();
      MessageDigest lines = null; // Most files have no CR, and are hashed once.
      boolean binary = false;
      boolean heldReturn = false;
      long size = 0;
      for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; size += count) {
        if (!binary && (lines != null || hasNulOrReturn(count))) {
          String text = new String(buffer, 0, count, ISO_8859_1);
          binary = text.indexOf(0) >= 0;
          if (!binary) {
            lines = lines == null ? copy(exact) : lines;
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
        return new FileContentFingerprint(hash, hash, size, !binary);
      }
      if (heldReturn) {
        lines.update((byte) '\r');
      }
      return new FileContentFingerprint(hash, HexFormat.of().formatHex(lines.digest()), size, true);
    }

    /// Looks at eight bytes at once. One at a time took longer than unpacking them.
    private boolean hasNulOrReturn(int count) {
      int length = Math.ceilDiv(count, Long.BYTES);
      Arrays.fill(buffer, count, length * Long.BYTES, (byte) ' ');
      ByteBuffer.wrap(buffer).order(ByteOrder.nativeOrder()).asLongBuffer().get(words, 0, length);
      long zeros = 0;
      for (int i = 0; i < length; i++) {
        long word = words[i];
        long other = word ^ RETURNS;
        zeros |= ((word - ONES) & ~word) | ((other - ONES) & ~other);
      }
      return (zeros & (ONES << 7)) != 0;
    }

    private static MessageDigest copy(MessageDigest digest) {
      try {
        return (MessageDigest) digest.clone();
      } catch (CloneNotSupportedException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
