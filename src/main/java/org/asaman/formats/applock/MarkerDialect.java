package org.asaman.formats.applock;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Version;

/// How a package manager evaluates the few markers on which the tools disagree. One is
/// `platform_release >= '2.6'`, because a Linux release such as `6.1.0-18-amd64` is no valid
/// version. Another is `python_version in '3.12 3.13'`, which all but pip read as a list.
enum MarkerDialect {
  /// The dialect of pip and of [Marker]. A comparison with an invalid version is false.
  STANDARD,
  /// The dialect of uv. It compares the release as text, unless the system is macOS, and [ignores
  /// invalid comparisons][UvMarkerNormalizer].
  TEXT,
  /// The dialect of PDM. It compares as text, unless both values are versions.
  TEXT_UNLESS_VERSION,
  /// The dialect of Poetry. It takes the numbers at the start of the release as its version, and
  /// reads the right side of every `in` as a list.
  LEADING_NUMBERS;

  private static final String RELEASE = "platform_release";
  private static final Set<String> ORDERINGS = Set.of("<", "<=", ">", ">=");
  private static final Pattern LIST_SEPARATOR = Pattern.compile("[\\s,|]+");
  private static final Pattern NON_NUMERIC_SUFFIX = Pattern.compile("(?<=\\d)\\.?[^\\d.*].*");

  /// Returns a marker for which [Marker#evaluate] gives this dialect's result in this environment.
  /// Most markers stay as they are.
  Marker interpret(Marker marker, Map<String, String> environment) {
    return (this == TEXT ? UvMarkerNormalizer.normalize(marker) : Optional.of(marker))
        .flatMap(valid ->
            valid.replace(comparison ->
                Optional.of(evaluate(comparison, environment).map(Marker::of).orElse(comparison))))
        .orElse(Marker.of(true));
  }

  /// Returns a marker that holds if it does for any installer.
  static Marker interpretForAll(Marker marker, Map<String, String> environment) {
    List<Marker> versions =
        Stream.of(STANDARD, TEXT, TEXT_UNLESS_VERSION)
            .map(dialect -> dialect.interpret(marker, environment))
            .distinct()
            .toList();
    return versions.size() == 1
        ? marker
        : new Marker.Compound(versions, Collections.nCopies(versions.size() - 1, "or"));
  }

  boolean holds(Marker marker, Map<String, String> environment) {
    return interpret(marker, environment).evaluate(environment);
  }

  /// Returns true if the marker holds with some choice of extras.
  boolean mayHold(Optional<Marker> marker, Map<String, String> environment) {
    return marker
        .map(present -> holds(TomlLockEntryParser.ignoreVariable("extra", present), environment))
        .orElse(true);
  }

  /// Returns empty if this dialect agrees with the standard one.
  private Optional<Boolean> evaluate(
      Marker.Comparison comparison, Map<String, String> environment) {
    String variable = comparison.variable();
    String operator = comparison.operator();
    String value = environment.get(variable);
    if (this == STANDARD || value == null) {
      return Optional.empty();
    }
    if (operator.endsWith("in")) {
      return Optional.of(comparison)
          .filter(_ ->
              comparison.left().isVariable()
                  && (this == LEADING_NUMBERS
                      || UvMarkerNormalizer.VERSION_VARIABLES.contains(variable)))
          .map(_ ->
              LIST_SEPARATOR
                  .splitAsStream(comparison.literal())
                  .filter(word -> !word.isEmpty())
                  .anyMatch(word -> isListed(value, word)))
          .map(isListed -> isListed == operator.equals("in"));
    }
    boolean isRelease = variable.equals(RELEASE);
    if (!(isRelease || variable.equals("platform_version"))
        || !(ORDERINGS.contains(operator) || operator.equals("==") || operator.equals("!="))) {
      return Optional.empty();
    }
    boolean namesVersion = isRelease && UvMarkerNormalizer.isVersion(comparison.literal());
    if (this == LEADING_NUMBERS) {
      return Optional.of(comparison)
          .filter(_ -> namesVersion)
          .map(_ -> comparison.evaluate(Map.of(RELEASE, keepNumbers(value))));
    }
    boolean comparesVersions =
        namesVersion
            && (this == TEXT
                ? "darwin".equals(environment.get("sys_platform"))
                : UvMarkerNormalizer.isVersion(value));
    return Optional.of(compareAsText(comparison, value)).filter(_ -> !comparesVersions);
  }

  /// To uv, `3.12` in a list means only 3.12.0. To the others, it means every release of Python
  /// 3.12.
  private boolean isListed(String value, String word) {
    return value.equals(word)
        || (this == TEXT
            ? Version.tryParse(value).equals(Optional.of(Version.parse(word)))
            : value.startsWith(word + "."));
  }

  private static String keepNumbers(String version) {
    return NON_NUMERIC_SUFFIX.matcher(version).replaceFirst("");
  }

  private static boolean compareAsText(Marker.Comparison comparison, String value) {
    int order =
        Integer.signum(value.compareTo(comparison.literal()))
            * (comparison.left().isVariable() ? 1 : -1);
    return switch (comparison.operator()) {
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      case ">=" -> order >= 0;
      case "==" -> order == 0;
      default -> order != 0;
    };
  }
}
