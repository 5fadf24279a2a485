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

/// A requirement as PEP 508 writes it; `extras` are spelled as they were written.
public record Requirement(
    ProjectName name,
    SortedSet<String> extras,
    SpecifierSet specifier,
    Optional<Marker> marker,
    Optional<String> url) {
  private static final String WORD = "[\\p{L}\\p{N}_]";
  private static final Pattern IDENTIFIER =
      Pattern.compile(
          "(?<!%1$s)[a-zA-Z0-9][a-zA-Z0-9._-]*(?:(?<=%1$s)(?!%1$s)|(?<!%1$s)(?=%1$s))"
              .replace("%1$s", WORD));
  private static final Pattern URL = Pattern.compile("[^ \\t]+");

  public static Requirement parse(String text) {
    Pep508Scanner scanner = new Pep508Scanner(text);
    scanner.skipSpaces();
    String name = scanner.take(IDENTIFIER).orElseThrow(() -> scanner.expected("a project name"));
    scanner.skipSpaces();
    SortedSet<String> extras = extras(scanner);
    scanner.skipSpaces();
    Optional<String> url = url(scanner);
    SpecifierSet specifier = url.isPresent() ? SpecifierSet.ANY : specifier(scanner);
    scanner.skipSpaces();
    Optional<Marker> marker = Optional.empty();
    if (!scanner.atEnd()) {
      if (!scanner.skip(';')) {
        throw scanner.expected(
            scanner.comes('=')
                ? "'==' rather than '='"
                : url.isPresent() ? "';' or the end" : "a version specifier, ';' or the end");
      }
      marker = Optional.of(new MarkerParser(scanner).parse());
    }
    return new Requirement(new ProjectName(name), extras, specifier, marker, url);
  }

  /// Whether the requirement counts in this environment when these extras of the project that
  /// states it are wanted; none wanted is `extra == ""`.
  public boolean appliesTo(Map<String, String> markerEnvironment, Set<String> wantedExtras) {
    return marker
        .map(m ->
            Stream.concat(Stream.of(""), wantedExtras.stream())
                .anyMatch(extra -> m.evaluate(withExtra(markerEnvironment, extra))))
        .orElse(true);
  }

  private static Map<String, String> withExtra(Map<String, String> environment, String extra) {
    Map<String, String> with = new HashMap<>(environment);
    with.put("extra", extra);
    return with;
  }

  private static SortedSet<String> extras(Pep508Scanner scanner) {
    if (!scanner.skip('[')) {
      return new TreeSet<>();
    }
    scanner.skipSpaces();
    SortedSet<String> extras = new TreeSet<>(list(scanner, IDENTIFIER));
    if (!extras.isEmpty() && scanner.isAfter(',')) {
      throw scanner.expected("an extra's name");
    }
    if (!scanner.skip(']')) {
      throw scanner.expected("',' or ']'");
    }
    return extras;
  }

  /// Tokens between commas; a last comma may be followed by none.
  private static List<String> list(Pep508Scanner scanner, Pattern token) {
    List<String> tokens = new ArrayList<>();
    boolean more = true;
    while (more) {
      Optional<String> next = scanner.take(token);
      next.ifPresent(tokens::add);
      scanner.skipSpaces();
      more = next.isPresent() && scanner.skip(',');
      scanner.skipSpaces();
    }
    return tokens;
  }

  private static Optional<String> url(Pep508Scanner scanner) {
    if (!scanner.skip('@')) {
      return Optional.empty();
    }
    scanner.skipSpaces();
    return Optional.of(scanner.take(URL).orElseThrow(() -> scanner.expected("a URL")));
  }

  private static SpecifierSet specifier(Pep508Scanner scanner) {
    boolean parenthesis = scanner.skip('(');
    scanner.skipSpaces();
    List<String> clauses = list(scanner, Specifier.PATTERN);
    if (parenthesis && !scanner.skip(')')) {
      throw scanner.expected("')'");
    }
    return SpecifierSet.parse(String.join(",", clauses));
  }

  /// The requirement in `packaging`'s spelling, with the normalised name.
  @Override
  public String toString() {
    String extrasText =
        extras.isEmpty() ? "" : extras.stream().collect(Collectors.joining(",", "[", "]"));
    String urlText = url.map(u -> " @ " + u + (marker.isPresent() ? " " : "")).orElse("");
    return name + extrasText + specifier + urlText + marker.map(m -> "; " + m).orElse("");
  }
}
