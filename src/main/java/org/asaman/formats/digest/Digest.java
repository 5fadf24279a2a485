package org.asaman.formats.digest;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/// Identifies content by its SHA-256 (64 lower-case hex digits) and its size in bytes, like
/// `Digest` in Bazel's Remote Execution API.
public record Digest(String hash, long size) {

  private static final Pattern STRING_PATTERN = Pattern.compile("[0-9a-f]{64}/[0-9]{1,18}");

  /// Cloning this instance is much faster than looking up the algorithm.
  private static final MessageDigest SHA256_PROTOTYPE = newMessageDigest("sha256");

  public Digest {
    if (hash.length() != 64 || !isLowerHex(hash)) {
      throw new IllegalArgumentException("not a SHA-256 in lower-case hex: " + hash);
    }
    if (size < 0) {
      throw new IllegalArgumentException("negative size: " + size);
    }
  }

  public static Digest of(byte[] content) {
    MessageDigest sha256 = newSha256();
    sha256.update(content);
    return of(sha256, content.length);
  }

  /// Finishes a SHA-256 computation that has consumed `size` bytes.
  public static Digest of(MessageDigest sha256, long size) {
    return new Digest(HexFormat.of().formatHex(sha256.digest()), size);
  }

  public static Digest ofUtf8(String content) {
    return of(content.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the digest of the lines joined by newlines, for example as a cache key.
  public static Digest ofLines(String... lines) {
    return ofUtf8(String.join("\n", lines));
  }

  public static Digest ofFile(Path file) throws IOException {
    MessageDigest sha256 = newSha256();
    long size = 0;
    byte[] buffer = new byte[Math.clamp(Files.size(file), 1 << 12, 1 << 17)];
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        sha256.update(buffer, 0, n);
        size += n;
      }
    }
    return of(sha256, size);
  }

  /// Reads `in` to its end, and leaves it open.
  public static Digest ofStream(InputStream in) throws IOException {
    return copyAndHash(in, OutputStream.nullOutputStream());
  }

  /// Copies `in` to `out`, and returns the digest of the copied bytes.
  public static Digest copyAndHash(InputStream in, OutputStream out) throws IOException {
    MessageDigest sha256 = newSha256();
    long size = in.transferTo(new DigestOutputStream(out, sha256));
    return of(sha256, size);
  }

  /// Parses the `HASH/SIZE` form that [#toString] returns, or returns empty if the text is
  /// malformed.
  public static Optional<Digest> tryParse(String text) {
    return STRING_PATTERN.matcher(text).matches()
        ? Optional.of(new Digest(text.substring(0, 64), Long.parseLong(text.substring(65))))
        : Optional.empty();
  }

  public static MessageDigest newSha256() {
    try {
      return (MessageDigest) SHA256_PROTOTYPE.clone();
    } catch (CloneNotSupportedException _) {
      return newMessageDigest("sha256");
    }
  }

  /// Returns a new [MessageDigest] for `sha256`, `sha384` or `sha512`, which every JDK supports.
  public static MessageDigest newMessageDigest(String algorithm) {
    try {
      return MessageDigest.getInstance("SHA-" + algorithm.substring("sha".length()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public String toString() {
    return hash + "/" + size;
  }

  private static boolean isLowerHex(String text) {
    for (byte c : text.getBytes(StandardCharsets.ISO_8859_1)) {
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return true;
  }
}
