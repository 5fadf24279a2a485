package org.asaman.formats.requirements;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// The expected hash of a file.
///
/// Weak algorithms are rejected, as in pip. A digest of the wrong length is rejected too; pip
/// accepts one, although it can never match.
///
/// @param algorithm `sha256`, `sha384` or `sha512`
/// @param hex the digest in lower-case hexadecimal
public record Hash(String algorithm, String hex) implements Comparable<Hash> {
  private static final Map<String, Integer> DIGEST_BYTES_BY_ALGORITHM =
      Map.of("sha256", 32, "sha384", 48, "sha512", 64);
  private static final Pattern HEX_PATTERN = Pattern.compile("[0-9a-f]+");

  public Hash {
    hex = hex.toLowerCase(Locale.ROOT);
    Integer digestBytes = DIGEST_BYTES_BY_ALGORITHM.get(algorithm);
    if (digestBytes == null) {
      throw new IllegalArgumentException(
          "'" + algorithm + "' is not taken as a hash: use sha256, sha384 or sha512");
    }
    if (!HEX_PATTERN.matcher(hex).matches() || hex.length() != 2 * digestBytes) {
      throw new IllegalArgumentException(
          "'" + hex + "' is not a " + algorithm + " digest (" + 2 * digestBytes + " hex digits)");
    }
  }

  /// Parses a hash of the form `sha256:0123…`.
  ///
  /// @throws IllegalArgumentException if the hash is malformed or uses a weak algorithm
  public static Hash parse(String text) {
    int colon = text.indexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException("'" + text + "' is not a hash: write sha256:DIGEST");
    }
    return new Hash(text.substring(0, colon), text.substring(colon + 1));
  }

  public static Hash sha256(String hex) {
    return new Hash("sha256", hex);
  }

  @Override
  public int compareTo(Hash other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return algorithm + ":" + hex;
  }
}
