package org.asaman.formats.applock;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifier;

/// Reduces a marker to what uv's parser keeps of it. uv drops an invalid comparison, such as
/// `python_version < "3.*"`, and all but the release numbers of a Python version.
final class UvMarkerNormalizer {
  static final Set<String> VERSION_VARIABLES =
      Set.of("implementation_version", "python_full_version", "python_version");

  private UvMarkerNormalizer() {}

  /// Returns empty if no comparison is left, so that the marker always holds.
  static Optional<Marker> normalize(Marker marker) {
    return marker.replace(comparison ->
        Optional.of(swapOperands(comparison))
            .filter(UvMarkerNormalizer::isValid)
            .map(valid -> valid.withLiteral(normalizeLiteral(valid))));
  }

  /// uv reads `'3.15' ~= implementation_version` from right to left.
  private static Marker.Comparison swapOperands(Marker.Comparison comparison) {
    return comparison.operator().equals("~=")
            && comparison.right().equals(Marker.Operand.variable("implementation_version"))
            && Version.tryParse(comparison.left().rawText()).isPresent()
        ? new Marker.Comparison(comparison.right(), "~=", comparison.left())
        : comparison;
  }

  private static String normalizeLiteral(Marker.Comparison comparison) {
    return VERSION_VARIABLES.contains(comparison.variable())
        ? splitWords(comparison.rawLiteral())
            .map(UvMarkerNormalizer::keepRelease)
            .collect(Collectors.joining(" "))
        : comparison.rawLiteral();
  }

  private static boolean isValid(Marker.Comparison comparison) {
    String operator = comparison.operator();
    String literal = comparison.rawLiteral().strip();
    boolean isInverted = comparison.right().isVariable();
    if (comparison.left().isVariable() == isInverted) {
      return false;
    }
    if (comparison.variable().equals("extra")) {
      return operator.equals("==") || operator.equals("!=");
    }
    if (!VERSION_VARIABLES.contains(comparison.variable())) {
      return !operator.equals("~=");
    }
    if (operator.endsWith("in")) {
      return !isInverted
          && splitWords(literal).allMatch(word -> Version.tryParse(word).isPresent());
    }
    boolean isSpecifier =
        ExceptionTranslator.tryParse(() -> VersionSpecifier.parse(operator + literal)).isPresent();
    return isInverted
        ? Version.tryParse(literal).isPresent() && (isSpecifier || operator.equals("~="))
        : isVersion(literal) && isSpecifier;
  }

  static boolean isVersion(String pattern) {
    return Version.tryParse(pattern.replace(".*", "")).isPresent();
  }

  private static Stream<String> splitWords(String text) {
    return Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty());
  }

  /// Drops all but the release numbers and a wildcard, so that `3.15rc1` becomes `3.15`.
  private static String keepRelease(String pattern) {
    return Version.parse(pattern.replace(".*", "")).release().stream()
        .map(String::valueOf)
        .collect(Collectors.joining(".", "", pattern.endsWith(".*") ? ".*" : ""));
  }
}
