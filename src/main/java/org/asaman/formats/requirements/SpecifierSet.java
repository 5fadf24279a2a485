package org.asaman.formats.requirements;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A set of PEP 440 version clauses, all of which a version must satisfy. An empty set matches
/// every version.
///
/// The clauses are sorted and deduplicated.
public record SpecifierSet(List<Specifier> clauses) {
  /// Sorts by code point, as Python does. Java's natural string order compares UTF-16 code units.
  private static final Comparator<Specifier> CODE_POINT_ORDER =
      Comparator.comparing(clause -> clause.toString().codePoints().toArray(), Arrays::compare);

  public static final SpecifierSet ANY = new SpecifierSet(List.of());

  public SpecifierSet {
    Map<String, Specifier> uniqueClauses = new LinkedHashMap<>();
    clauses.stream()
        .sorted(CODE_POINT_ORDER)
        .forEach(clause -> uniqueClauses.putIfAbsent(clause.canonical(), clause));
    clauses = List.copyOf(uniqueClauses.values());
  }

  /// Parses comma-separated clauses, such as `>=1.4,<2`.
  public static SpecifierSet parse(String text) {
    return new SpecifierSet(
        Arrays.stream(text.split(","))
            .map(PythonWhitespace::strip)
            .filter(Predicate.not(String::isEmpty))
            .map(Specifier::parse)
            .toList());
  }

  public static SpecifierSet pinnedTo(Version version) {
    return parse("==" + version);
  }

  public SpecifierSet and(SpecifierSet other) {
    return new SpecifierSet(Stream.concat(clauses.stream(), other.clauses.stream()).toList());
  }

  /// Returns true if the version satisfies every clause. Pre-releases are not filtered out.
  public boolean contains(Version version) {
    return matchesAllClauses(version.toString(), Optional.of(version));
  }

  /// Returns true if the string satisfies every clause. An `===` clause can match a string that is
  /// not a valid version.
  public boolean contains(String candidate) {
    return matchesAllClauses(candidate, Version.tryParse(candidate));
  }

  /// Returns the newest matching version. Pre-releases are considered only if `prereleaseMode`
  /// allows them, a clause mentions one, or no final release matches.
  public Optional<Version> selectNewest(
      Collection<Version> versions, PrereleaseMode prereleaseMode) {
    List<String> candidates = versions.stream().map(Version::toString).toList();
    return selectNewestString(candidates, prereleaseMode).map(Version::parse);
  }

  /// Like [#selectNewest], but takes version strings and returns the selected one unnormalized.
  ///
  /// @throws IllegalArgumentException if `===` matches a string that is not a valid version
  public Optional<String> selectNewestString(
      List<String> candidates, PrereleaseMode prereleaseMode) {
    List<String> matches = candidates.stream().filter(this::contains).toList();
    List<Version> versions =
        matches.stream().flatMap(candidate -> Version.tryParse(candidate).stream()).toList();
    boolean allowPrereleases =
        prereleaseMode == PrereleaseMode.ALLOW
            || clauses.stream().anyMatch(Specifier::enablesPrereleases)
            || versions.stream().allMatch(Version::isPrerelease);
    return matches.stream()
        .filter(candidate ->
            allowPrereleases
                || !Version.tryParse(candidate).map(Version::isPrerelease).orElse(false))
        .map(candidate -> Map.entry(Version.parse(candidate), candidate))
        .max(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue);
  }

  /// Returns the version pinned by an exact `==` or `===` clause, provided that it also satisfies
  /// the other clauses.
  public Optional<Version> pinnedVersion() {
    return clauses.stream()
        .filter(clause -> clause.pinnedVersion().isPresent() && contains(clause.version()))
        .findFirst()
        .flatMap(Specifier::pinnedVersion);
  }

  private boolean matchesAllClauses(String versionText, Optional<Version> version) {
    return clauses.stream().allMatch(clause -> clause.contains(versionText, version));
  }

  @Override
  public String toString() {
    return clauses.stream().map(Specifier::toString).collect(Collectors.joining(","));
  }
}
