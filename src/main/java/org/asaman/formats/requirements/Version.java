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
import org.asaman.formats.problem.PrintableText;
import org.jspecify.annotations.Nullable;

/// A version as PEP 440 reads, orders and spells it.
///
/// Numbers are as long as anybody writes them (a date and time of day does not fit an `int`), up to
/// the [#MOST_DIGITS] that Python itself reads.
///
/// @param release its numbers as written: `1.0` has two, `1` has one
/// @param pre `a`, `b` or `rc` of a pre-release; empty for others
/// @param localParts what stands after `+`, between dots
public record Version(
    BigInteger epoch,
    List<BigInteger> release,
    String pre,
    BigInteger preNumber,
    @Nullable BigInteger post,
    @Nullable BigInteger dev,
    List<String> localParts)
    implements Comparable<Version> {
  private static final int MOST_DIGITS = 4300;

  private static final int MOST_SHOWN = 200;

  private static final Pattern PATTERN =
      Pattern.compile(
          ("S*v?(?:(?<epoch>[0-9]+)!)?(?<release>[0-9]+(?:\\.[0-9]+)*+)"
                  + "(?:[._-]?(?<pre>alpha|a|beta|b|preview|pre|c|rc)[._-]?(?<preN>[0-9]+)?)?"
                  + "(?<post>-(?<postN>[0-9]+)|[._-]?(?:post|rev|r)[._-]?(?<postM>[0-9]+)?)?"
                  + "(?<dev>[._-]?dev[._-]?(?<devN>[0-9]+)?)?"
                  + "(?:\\+(?<local>[a-z0-9]+(?:[._-][a-z0-9]+)*+))?S*")
              .replace("S*", "[" + PythonWhitespace.SPACE + "]*"),
          Pattern.CASE_INSENSITIVE);
  private static final Pattern DIGITS = Pattern.compile("[0-9]+");

  /// Words come before numbers.
  private static final Comparator<String> LOCAL_PARTS =
      Comparator.comparing((String part) -> DIGITS.matcher(part).matches())
          .thenComparing(
              part -> DIGITS.matcher(part).matches() ? new BigInteger(part) : BigInteger.ZERO)
          .thenComparing(Comparator.naturalOrder());

  private static final Comparator<Version> ORDER =
      Comparator.comparing(Version::epoch)
          .thenComparing(v -> trimmed(v.release), Arrays::compare)
          .thenComparing(Version::phase)
          .thenComparing(Version::preNumber)
          .thenComparing(v -> v.post, Comparator.nullsFirst(Comparator.naturalOrder()))
          .thenComparing(v -> v.dev, Comparator.nullsLast(Comparator.naturalOrder()))
          .thenComparing(
              v -> v.localParts.toArray(String[]::new),
              (a, b) -> Arrays.compare(a, b, LOCAL_PARTS));

  /// Sorts pre-releases (a, b, rc) before their release, and its development releases before them.
  private String phase() {
    if (!pre.isEmpty()) {
      return pre;
    }
    return post == null && dev != null ? "" : "release";
  }

  /// Reads a version in any spelling that PEP 440 allows.
  public static Version parse(String text) {
    return tryParse(text)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + PrintableText.cut(text, MOST_SHOWN) + "' is not a version (PEP 440)"));
  }

  public static Optional<Version> tryParse(String text) {
    Matcher m = PATTERN.matcher(text);
    if (!m.matches()
        || (text.length() > MOST_DIGITS
            && DIGITS.matcher(text).results().anyMatch(d -> d.group().length() > MOST_DIGITS))) {
      return Optional.empty();
    }
    String postNumber = m.group("postN") == null ? m.group("postM") : m.group("postN");
    BigInteger post = m.group("post") == null ? null : numberOrZero(postNumber);
    BigInteger dev = m.group("dev") == null ? null : numberOrZero(m.group("devN"));
    return Optional.of(
        new Version(
            numberOrZero(m.group("epoch")),
            Arrays.stream(m.group("release").split("\\.")).map(BigInteger::new).toList(),
            pre(m.group("pre")),
            numberOrZero(m.group("preN")),
            post,
            dev,
            m.group("local") == null ? List.of() : parts(m.group("local"))));
  }

  private static String pre(@Nullable String word) {
    return switch (word == null ? "" : word.substring(0, 1).toLowerCase(Locale.ROOT)) {
      case "" -> "";
      case "a" -> "a";
      case "b" -> "b";
      default -> "rc"; // c, pre and preview too
    };
  }

  /// The parts after `+`, joined by dots.
  public Optional<String> local() {
    return localParts.isEmpty() ? Optional.empty() : Optional.of(String.join(".", localParts));
  }

  public Version withoutLocal() {
    return new Version(epoch, release, pre, preNumber, post, dev, List.of());
  }

  /// Whether this comes before its release: alpha, beta, candidate or development release.
  public boolean isPrerelease() {
    return dev != null || !pre.isEmpty();
  }

  /// The smallest version of this release: `1.2rc1` gives `1.2.dev0`.
  Version firstOfRelease() {
    return development(release);
  }

  /// The smallest version that leads to this one: `1.0.post1` gives `1.0.post1.dev0`.
  Version firstDevelopment() {
    return new Version(epoch, release, pre, preNumber, post, BigInteger.ZERO, List.of());
  }

  /// The smallest version after all that start with the first `length` numbers of this release:
  /// `1.2.3` and 2 give `1.3.dev0`.
  Version firstAfterPrefix(int length) {
    List<BigInteger> next = new ArrayList<>(release.subList(0, length));
    next.set(length - 1, next.get(length - 1).add(BigInteger.ONE));
    return development(next);
  }

  private Version development(List<BigInteger> numbers) {
    return new Version(
        epoch,
        numbers,
        /* pre= */ "",
        /* preNumber= */ BigInteger.ZERO,
        /* post= */ null,
        /* dev= */ BigInteger.ZERO,
        /* localParts= */ List.of());
  }

  /// Whether both have the same epoch, release and pre-release, so differ at most in what follows.
  boolean sharesPrerelease(Version other) {
    return epoch.equals(other.epoch)
        && Arrays.equals(trimmed(release), trimmed(other.release))
        && pre.equals(other.pre)
        && preNumber.equals(other.preNumber);
  }

  /// The version without trailing zeros in its release, as two equal specifiers share it.
  String withoutTrailingZeros() {
    return new Version(epoch, List.of(trimmed(release)), pre, preNumber, post, dev, localParts)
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

  /// Equal versions may be spelled with more or fewer zeros.
  @Override
  public int hashCode() {
    return withoutTrailingZeros().hashCode();
  }

  /// The normal form, with as many zeros as were written.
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
    local().ifPresent(l -> out.append('+').append(l));
    return out.toString();
  }

  private static BigInteger numberOrZero(@Nullable String digits) {
    return digits == null ? BigInteger.ZERO : new BigInteger(digits);
  }

  private static List<String> parts(String text) {
    return Arrays.stream(text.split("[._-]"))
        .map(part ->
            DIGITS.matcher(part).matches()
                ? new BigInteger(part).toString()
                : part.toLowerCase(Locale.ROOT))
        .toList();
  }

  /// The numbers without zeros at the end: `1.0` and `1` are one release.
  private static BigInteger[] trimmed(List<BigInteger> release) {
    int end = release.size();
    while (end > 1 && release.get(end - 1).signum() == 0) {
      end--;
    }
    return release.subList(0, end).toArray(BigInteger[]::new);
  }
}
