package org.asaman.formats.requirements;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;

/// A PEP 508 requirement. The names in `extras` are not normalized.
public record Requirement(
    ProjectName name,
    SortedSet<String> extras,
    VersionSpecifierSet specifier,
    Optional<Marker> marker,
    Optional<String> url) {
  /// Matches a requirement up to its marker, with the name and extras as group 1.
  private static final Pattern SPECIFIERS_PATTERN = Pattern.compile("^([^;@(<>=!~]*+)[^;]*+");

  private static final String WORD_CHAR = "[\\p{L}\\p{N}_]";
  private static final Pattern IDENTIFIER =
      Pattern.compile(
          "(?<!%1$s)[a-zA-Z0-9][a-zA-Z0-9._-]*(?:(?<=%1$s)(?!%1$s)|(?<!%1$s)(?=%1$s))"
              .replace("%1$s", WORD_CHAR));
  private static final Pattern URL = Pattern.compile("[^ \\t]+");

  public static Requirement parse(String text) {
    Pep508Scanner scanner = new Pep508Scanner(text);
    scanner.skipSpaces();
    String name = scanner.consume(IDENTIFIER).orElseThrow(() -> scanner.expected("a project name"));
    scanner.skipSpaces();
    SortedSet<String> extras = parseExtras(scanner);
    scanner.skipSpaces();
    Optional<String> url = parseUrl(scanner);
    VersionSpecifierSet specifier =
        url.isPresent() ? VersionSpecifierSet.ANY : parseSpecifiers(scanner);
    scanner.skipSpaces();
    Optional<Marker> marker = Optional.empty();
    if (!scanner.atEnd()) {
      if (!scanner.skip(';')) {
        throw scanner.expected(
            scanner.isNext('=')
                ? "'==' rather than '='"
                : url.isPresent() ? "';' or the end" : "a version specifier, ';' or the end");
      }
      marker = Optional.of(new MarkerParser(scanner).parse());
    }
    return new Requirement(new ProjectName(name), extras, specifier, marker, url);
  }

  /// Returns empty if the text is malformed.
  public static Optional<Requirement> tryParse(String text) {
    return ExceptionTranslator.tryParse(() -> parse(text));
  }

  /// Parses a requirement without its version specifiers, because resolvers accept some invalid
  /// ones, such as `>=1.*`. Drops the marker too if it is invalid.
  public static Optional<Requirement> tryParseWithoutSpecifier(String text) {
    String line = SPECIFIERS_PATTERN.matcher(text).replaceFirst("$1");
    return tryParse(line).or(() -> tryParse(line.split(";", 2)[0]));
  }

  /// Parses a requirement of a published package. Drops the parts that are invalid.
  public static Optional<Requirement> tryParseLeniently(String text) {
    return tryParse(text).or(() -> tryParseWithoutSpecifier(text));
  }

  public Requirement withSpecifier(VersionSpecifierSet newSpecifier) {
    return new Requirement(name, extras, newSpecifier, marker, url);
  }

  public Requirement withMarker(Optional<Marker> newMarker) {
    return new Requirement(name, extras, specifier, newMarker, url);
  }

  public Requirement withExtras(SortedSet<String> newExtras) {
    return new Requirement(name, newExtras, specifier, marker, url);
  }

  public Requirement withoutUrl() {
    return new Requirement(name, extras, specifier, marker, Optional.empty());
  }

  /// Returns true if this requirement has no marker, or its marker holds in the environment.
  ///
  /// @param requestedExtras the enabled extras. For example, `pytest; extra == "test"` applies only
  ///   if they include `test`
  public boolean appliesTo(Map<String, String> markerEnvironment, Set<String> requestedExtras) {
    return marker
        .map(condition ->
            Stream.concat(Stream.of(""), requestedExtras.stream())
                .anyMatch(extra -> condition.evaluate(withExtra(markerEnvironment, extra))))
        .orElse(true);
  }

  /// Like [#appliesTo], but returns false if the marker has an invalid comparison.
  public boolean isKnownToApply(
      Map<String, String> markerEnvironment, Set<String> requestedExtras) {
    return ExceptionTranslator.tryParse(() -> appliesTo(markerEnvironment, requestedExtras))
        .orElse(false);
  }

  private static Map<String, String> withExtra(Map<String, String> environment, String extra) {
    Map<String, String> copy = new HashMap<>(environment);
    copy.put("extra", extra);
    return copy;
  }

  private static SortedSet<String> parseExtras(Pep508Scanner scanner) {
    if (!scanner.skip('[')) {
      return new TreeSet<>();
    }
    scanner.skipSpaces();
    SortedSet<String> extras = new TreeSet<>(parseCommaSeparated(scanner, IDENTIFIER));
    if (!extras.isEmpty() && scanner.isAfter(',')) {
      throw scanner.expected("an extra's name");
    }
    if (!scanner.skip(']')) {
      throw scanner.expected("',' or ']'");
    }
    return extras;
  }

  /// Parses comma-separated tokens, allowing a trailing comma.
  private static List<String> parseCommaSeparated(Pep508Scanner scanner, Pattern token) {
    List<String> tokens = new ArrayList<>();
    boolean hasMore = true;
    while (hasMore) {
      Optional<String> next = scanner.consume(token);
      next.ifPresent(tokens::add);
      scanner.skipSpaces();
      hasMore = next.isPresent() && scanner.skip(',');
      scanner.skipSpaces();
    }
    return tokens;
  }

  private static Optional<String> parseUrl(Pep508Scanner scanner) {
    if (!scanner.skip('@')) {
      return Optional.empty();
    }
    scanner.skipSpaces();
    return Optional.of(scanner.consume(URL).orElseThrow(() -> scanner.expected("a URL")));
  }

  private static VersionSpecifierSet parseSpecifiers(Pep508Scanner scanner) {
    boolean isParenthesized = scanner.skip('(');
    scanner.skipSpaces();
    List<String> clauses = parseCommaSeparated(scanner, VersionSpecifier.PATTERN);
    if (isParenthesized && !scanner.skip(')')) {
      throw scanner.expected("')'");
    }
    return VersionSpecifierSet.parse(String.join(",", clauses));
  }

  /// Formats the requirement as Python's `packaging` does, but with the normalized project name.
  @Override
  public String toString() {
    String extrasText =
        extras.isEmpty() ? "" : extras.stream().collect(Collectors.joining(",", "[", "]"));
    String urlText =
        url.map(location -> " @ " + location + (marker.isPresent() ? " " : "")).orElse("");
    return name
        + extrasText
        + specifier
        + urlText
        + marker.map(condition -> "; " + condition).orElse("");
  }
}
