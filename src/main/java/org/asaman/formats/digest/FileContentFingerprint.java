package org.asaman.formats.digest;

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

/// The hashes and size of a file, for comparing files without keeping their content in memory.
///
/// @param normalizedSha256 the SHA-256 after each CRLF is replaced with LF. Equals `sha256` for a
///   binary file
/// @param isText true if the file contains no NUL byte
public record FileContentFingerprint(
    String sha256, String normalizedSha256, long size, boolean isText) {
  public static FileContentFingerprint of(InputStream in) throws IOException {
    return new Hasher().computeFingerprint(in);
  }

  public static FileContentFingerprint of(byte[] content) {
    return Uncheck.get(() -> of(new ByteArrayInputStream(content)));
  }

  public Digest digest() {
    return new Digest(sha256, size);
  }

  /// Returns true if the two files are identical, or are text files that differ only in line
  /// endings (CRLF or LF).
  public boolean equalsIgnoringLineEndings(FileContentFingerprint other) {
    return normalizedSha256.equals(other.normalizedSha256);
  }

  /// Computes file fingerprints, reusing the same buffers for each file. Not thread-safe.
  public static final class Hasher {
    private static final long ONE_IN_EACH_BYTE = 0x0101010101010101L;
    private static final long CR_IN_EACH_BYTE = '\r' * ONE_IN_EACH_BYTE;

    private final MessageDigest rawDigest = Digest.newSha256();
    private final byte[] buffer = new byte[32 << 10];
    private final long[] bufferAsLongs = new long[buffer.length / Long.BYTES];

    public FileContentFingerprint computeFingerprint(InputStream in) throws IOException {
      rawDigest.reset();
      MessageDigest normalizedDigest =
          null; // Created at the first CR, so most files are hashed only once.
      boolean isBinary = false;
      boolean hasPendingCr = false;
      long size = 0;
      for (int bytesRead;
          (bytesRead = in.readNBytes(buffer, 0, buffer.length)) > 0;
          size += bytesRead) {
        if (!isBinary && (normalizedDigest != null || containsNulOrCr(bytesRead))) {
          String text = new String(buffer, 0, bytesRead, ISO_8859_1);
          isBinary = text.indexOf(0) >= 0;
          if (!isBinary) {
            normalizedDigest = normalizedDigest == null ? cloneDigest(rawDigest) : normalizedDigest;
            byte[] normalizedBytes =
                (hasPendingCr ? "\r" + text : text).replace("\r\n", "\n").getBytes(ISO_8859_1);
            hasPendingCr = text.endsWith("\r");
            normalizedDigest.update(
                normalizedBytes, 0, normalizedBytes.length - (hasPendingCr ? 1 : 0));
          }
        }
        rawDigest.update(buffer, 0, bytesRead);
      }
      String hash = HexFormat.of().formatHex(rawDigest.digest());
      if (isBinary || normalizedDigest == null) {
        return new FileContentFingerprint(hash, hash, size, !isBinary);
      }
      if (hasPendingCr) {
        normalizedDigest.update((byte) '\r');
      }
      return new FileContentFingerprint(
          hash, HexFormat.of().formatHex(normalizedDigest.digest()), size, true);
    }

    /// Returns true if the first `bytesRead` bytes of the buffer contain a NUL or CR.
    private boolean containsNulOrCr(int bytesRead) {
      // Test eight bytes at a time. A byte-by-byte scan would take longer than decompressing the
      // file from its archive.
      int wordCount = Math.ceilDiv(bytesRead, Long.BYTES);
      Arrays.fill(buffer, bytesRead, wordCount * Long.BYTES, (byte) ' ');
      ByteBuffer.wrap(buffer)
          .order(ByteOrder.nativeOrder())
          .asLongBuffer()
          .get(bufferAsLongs, 0, wordCount);
      long zeroByteFlags = 0;
      for (int i = 0; i < wordCount; i++) {
        long word = bufferAsLongs[i];
        long wordWithCrZeroed = word ^ CR_IN_EACH_BYTE;
        zeroByteFlags |=
            ((word - ONE_IN_EACH_BYTE) & ~word)
                | ((wordWithCrZeroed - ONE_IN_EACH_BYTE) & ~wordWithCrZeroed);
      }
      return (zeroByteFlags & (ONE_IN_EACH_BYTE << 7)) != 0;
    }

    private static MessageDigest cloneDigest(MessageDigest digest) {
      try {
        return (MessageDigest) digest.clone();
      } catch (CloneNotSupportedException e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
