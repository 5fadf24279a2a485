package org.asaman.formats.wheel;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// The build tag of a wheel, which breaks ties between wheels of the same version. Tags sort by
/// their leading number, and then by suffix.
public record BuildTag(BigInteger number, String suffix) implements Comparable<BuildTag> {

  /// Limits the number of digits, because parsing a `BigInteger` takes more than linear time.
  private static final Pattern TAG_PATTERN = Pattern.compile("([0-9]{1,255})([^\\v]*)");

  private static final Comparator<BuildTag> ORDER =
      Comparator.comparing(BuildTag::number).thenComparing(BuildTag::suffix);

  /// The number of hex digits of the wheel's SHA-256 in an automatic tag.
  private static final int HASH_DIGITS = 12;

  /// A build tag configured for a package cannot contain capital letters, so the `X` marks a tag as
  /// automatic.
  private static final Pattern AUTOMATIC_SUFFIX_PATTERN =
      Pattern.compile(".*X[0-9a-f]{" + HASH_DIGITS + "}");

  /// Returns the tag that `build-tag = "auto"` gives a wheel, such as `0X3f9a1c2b7d4e`. It starts
  /// with the wheel's existing build tag, if any.
  ///
  /// @param wheelDigest the digest of the wheel before it gets this tag
  public static BuildTag automatic(WheelName wheelName, Digest wheelDigest) {
    return parse(
        wheelName.build().map(BuildTag::toString).orElse("0")
            + "X"
            + wheelDigest.hash().substring(0, HASH_DIGITS));
  }

  boolean isAutomatic() {
    return AUTOMATIC_SUFFIX_PATTERN.matcher(suffix).matches();
  }

  public static BuildTag parse(String text) {
    Matcher matcher = TAG_PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a build number: it does not begin with a digit");
    }
    return new BuildTag(new BigInteger(matcher.group(1)), matcher.group(2));
  }

  @Override
  public int compareTo(BuildTag other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return number + suffix;
  }
}
