package org.asaman.formats.wheel;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.digest.Digest;

/// The build number of a wheel: breaks ties between wheels of one version. Compares by number, then
/// by the rest.
public record BuildTag(BigInteger number, String suffix) implements Comparable<BuildTag> {

  /// The length of the number is bounded because turning digits into a number is not linear.
  private static final Pattern SYNTAX = Pattern.compile("([0-9]{1,255})([^\\v]*)");

  private static final Comparator<BuildTag> ORDER =
      Comparator.comparing(BuildTag::number).thenComparing(BuildTag::suffix);

  /// How many digits of a wheel's SHA-256 an automatic tag has.
  private static final int HASH_DIGITS = 12;

  /// The tag of one package cannot have a capital letter, so it is never taken for an automatic
  /// one.
  private static final Pattern AUTOMATIC = Pattern.compile(".*X[0-9a-f]{" + HASH_DIGITS + "}");

  /// Returns the tag that `build-tag = "auto"` gives a wheel, such as `0X3f9a1c2b7d4e`. It starts
  /// with the tag that the wheel already has, if any.
  ///
  /// @param content the digest of the wheel before it gets this tag
  public static BuildTag automatic(WheelName name, Digest content) {
    return parse(
        name.build().map(BuildTag::toString).orElse("0")
            + "X"
            + content.hash().substring(0, HASH_DIGITS));
  }

  boolean isAutomatic() {
    return AUTOMATIC.matcher(suffix).matches();
  }

  public static BuildTag parse(String text) {
    Matcher matcher = SYNTAX.matcher(text);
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
