package org.asaman.formats.requirements;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.text.ParseMemo;
import org.jspecify.annotations.Nullable;

/// A version that is parsed, ordered and formatted according to PEP 440.
///
/// Numbers are `BigInteger`s, because timestamps in versions overflow an `int`. Each may have up to
/// [#MAX_DIGITS] digits, which is Python's own limit.
///
/// @param release the release numbers as written: `1.0` has two, `1` has one
/// @param pre `a`, `b` or `rc` for a pre-release; otherwise empty
/// @param localParts the dot-separated segments of the local version label after `+`
public record Version(
    BigInteger epoch,
    List<BigInteger> release,
    String pre,
    BigInteger preNumber,
    @Nullable BigInteger post,
    @Nullable BigInteger dev,
    List<String> localParts)
    implements Comparable<Version> {
  private static final int MAX_DIGITS = 4300;

  private static final int MAX_DISPLAY_LENGTH = 200;

  private static final Pattern VERSION_PATTERN =
      Pattern.compile(
          ("S*v?(?:(?<epoch>[0-9]+)!)?(?<release>[0-9]+(?:\\.[0-9]+)*+)"
                  + "(?:[._-]?(?<pre>alpha|a|beta|b|preview|pre|c|rc)[._-]?(?<preN>[0-9]+)?)?"
                  + "(?<post>-(?<postN>[0-9]+)|[._-]?(?:post|rev|r)[._-]?(?<postM>[0-9]+)?)?"
                  + "(?<dev>[._-]?dev[._-]?(?<devN>[0-9]+)?)?"
                  + "(?:\\+(?<local>[a-z0-9]+(?:[._-][a-z0-9]+)*+))?S*")
              .replace("S*", "[" + PythonStringMethods.WHITESPACE_CHARS + "]*"),
          Pattern.CASE_INSENSITIVE);
  private static final Pattern DIGITS_PATTERN = Pattern.compile("[0-9]+");
  private static final ParseMemo<Optional<Version>> PARSED = new ParseMemo<>(Version::read);

  /// Orders the segments of a local version label. Alphanumeric segments sort before numeric ones.
  private static final Comparator<String> LOCAL_PART_ORDER =
      Comparator.comparing((String part) -> DIGITS_PATTERN.matcher(part).matches())
          .thenComparing(part ->
              DIGITS_PATTERN.matcher(part).matches() ? new BigInteger(part) : BigInteger.ZERO)
          .thenComparing(Comparator.naturalOrder());

  private static final Comparator<Version> ORDER =
      Comparator.comparing(Version::epoch)
          .thenComparing(version -> stripTrailingZeros(version.release), Arrays::compare)
          .thenComparing(Version::phaseSortKey)
          .thenComparing(Version::preNumber)
          .thenComparing(version -> version.post, Comparator.nullsFirst(Comparator.naturalOrder()))
          .thenComparing(version -> version.dev, Comparator.nullsLast(Comparator.naturalOrder()))
          .thenComparing(
              version -> version.localParts.toArray(String[]::new),
              (a, b) -> Arrays.compare(a, b, LOCAL_PART_ORDER));

  /// Returns a key that sorts the phases of a release in the order dev, `a`, `b`, `rc`, final.
  private String phaseSortKey() {
    if (!pre.isEmpty()) {
      return pre;
    }
    return post == null && dev != null ? "" : "release";
  }

  /// Parses a version in any form that PEP 440 allows.
  public static Version parse(String text) {
    return tryParse(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'"
                    + DisplayTextSanitizer.truncate(text, MAX_DISPLAY_LENGTH)
                    + "' is not a version (PEP 440)"));
  }

  public static Optional<Version> tryParse(String text) {
    return PARSED.parse(text);
  }

  private static Optional<Version> read(String text) {
    Matcher matcher = VERSION_PATTERN.matcher(text);
    if (!matcher.matches()
        || (text.length() > MAX_DIGITS
            && DIGITS_PATTERN
                .matcher(text)
                .results()
                .anyMatch(digits -> digits.group().length() > MAX_DIGITS))) {
      return Optional.empty();
    }
    String postNumber =
        matcher.group("postN") == null ? matcher.group("postM") : matcher.group("postN");
    BigInteger post = matcher.group("post") == null ? null : numberOrZero(postNumber);
    BigInteger dev = matcher.group("dev") == null ? null : numberOrZero(matcher.group("devN"));
    return Optional.of(
        new Version(
            numberOrZero(matcher.group("epoch")),
            Arrays.stream(matcher.group("release").split("\\.")).map(BigInteger::new).toList(),
            normalizePreLabel(matcher.group("pre")),
            numberOrZero(matcher.group("preN")),
            post,
            dev,
            matcher.group("local") == null ? List.of() : parseLocalParts(matcher.group("local"))));
  }

  private static String normalizePreLabel(@Nullable String label) {
    return switch (label == null ? "" : label.substring(0, 1).toLowerCase(Locale.ROOT)) {
      case "" -> "";
      case "a" -> "a";
      case "b" -> "b";
      default -> "rc"; // `c`, `pre` and `preview` are aliases of `rc`.
    };
  }

  /// Returns the normalized local version label, such as `cpu` for `1.0+cpu`.
  public Optional<String> local() {
    return localParts.isEmpty() ? Optional.empty() : Optional.of(String.join(".", localParts));
  }

  public Version withoutLocal() {
    return new Version(epoch, release, pre, preNumber, post, dev, List.of());
  }

  /// Returns true for an alpha, beta, release candidate or development release.
  public boolean isPrerelease() {
    return dev != null || !pre.isEmpty();
  }

  /// Returns the lowest version with the same release numbers: `1.2rc1` gives `1.2.dev0`.
  Version firstOfRelease() {
    return firstDevReleaseOf(release);
  }

  /// Returns the first development release of this version: `1.0.post1` gives `1.0.post1.dev0`.
  Version firstDevRelease() {
    return new Version(epoch, release, pre, preNumber, post, BigInteger.ZERO, List.of());
  }

  /// Returns the exclusive upper bound of a prefix match. For `1.2.3` and length 2, the prefix is
  /// `1.2.*` and the result is `1.3.dev0`.
  Version firstAfterPrefix(int length) {
    List<BigInteger> nextRelease = new ArrayList<>(release.subList(0, length));
    nextRelease.set(length - 1, nextRelease.get(length - 1).add(BigInteger.ONE));
    return firstDevReleaseOf(nextRelease);
  }

  private Version firstDevReleaseOf(List<BigInteger> numbers) {
    return new Version(
        epoch,
        numbers,
        /* pre= */ "",
        /* preNumber= */ BigInteger.ZERO,
        /* post= */ null,
        /* dev= */ BigInteger.ZERO,
        /* localParts= */ List.of());
  }

  /// Returns true if both versions have the same epoch, release and pre-release segments.
  boolean equalsIgnoringPostDevAndLocal(Version other) {
    return epoch.equals(other.epoch)
        && Arrays.equals(stripTrailingZeros(release), stripTrailingZeros(other.release))
        && pre.equals(other.pre)
        && preNumber.equals(other.preNumber);
  }

  /// Formats the version without trailing zeros in its release segment, so that equal versions give
  /// equal strings.
  String withoutTrailingZeros() {
    return new Version(
            epoch, List.of(stripTrailingZeros(release)), pre, preNumber, post, dev, localParts)
        .toString();
  }

  @Override
  public int compareTo(Version other) {
    return ORDER.compare(this, other);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Version version && compareTo(version) == 0;
  }

  /// Ignores trailing zeros, because `1.0` equals `1.0.0`.
  @Override
  public int hashCode() {
    return withoutTrailingZeros().hashCode();
  }

  /// Returns the normalized PEP 440 form, keeping trailing zeros as written.
  @Override
  public String toString() {
    StringBuilder out = new StringBuilder();
    if (epoch.signum() != 0) {
      out.append(epoch).append('!');
    }
    for (int i = 0; i < release.size(); i++) {
      BigInteger number = release.get(i);
      out.append(i == 0 ? "" : ".");
      out.append(
          number.bitLength() < Long.SIZE ? Long.toString(number.longValue()) : number.toString());
    }
    if (!pre.isEmpty()) {
      out.append(pre).append(preNumber);
    }
    if (post != null) {
      out.append(".post").append(post);
    }
    if (dev != null) {
      out.append(".dev").append(dev);
    }
    local().ifPresent(label -> out.append('+').append(label));
    return out.toString();
  }

  private static BigInteger numberOrZero(@Nullable String digits) {
    return digits == null ? BigInteger.ZERO : new BigInteger(digits);
  }

  private static List<String> parseLocalParts(String text) {
    return Arrays.stream(text.split("[._-]"))
        .map(part ->
            DIGITS_PATTERN.matcher(part).matches()
                ? new BigInteger(part).toString()
                : part.toLowerCase(Locale.ROOT))
        .toList();
  }

  /// Removes trailing zeros, so that `1.0` and `1` compare as equal.
  private static BigInteger[] stripTrailingZeros(List<BigInteger> release) {
    int end = release.size();
    while (end > 1 && release.get(end - 1).signum() == 0) {
      end--;
    }
    return release.subList(0, end).toArray(BigInteger[]::new);
  }
}
