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
public record VersionSpecifierSet(List<VersionSpecifier> clauses) {
  /// Sorts by code point, as Python does. Java's natural string order compares UTF-16 code units.
  private static final Comparator<VersionSpecifier> CODE_POINT_ORDER =
      Comparator.comparing(clause -> clause.toString().codePoints().toArray(), Arrays::compare);

  public static final VersionSpecifierSet ANY = new VersionSpecifierSet(List.of());

  public VersionSpecifierSet {
    Map<String, VersionSpecifier> uniqueClauses = new LinkedHashMap<>();
    clauses.stream()
        .sorted(CODE_POINT_ORDER)
        .forEach(clause -> uniqueClauses.putIfAbsent(clause.canonical(), clause));
    clauses = List.copyOf(uniqueClauses.values());
  }

  /// Parses comma-separated clauses, such as `>=1.4,<2`.
  public static VersionSpecifierSet parse(String text) {
    return new VersionSpecifierSet(
        Arrays.stream(text.split(","))
            .map(PythonStringMethods::strip)
            .filter(Predicate.not(String::isEmpty))
            .map(VersionSpecifier::parse)
            .toList());
  }

  public static VersionSpecifierSet pinnedTo(Version version) {
    return parse("==" + version);
  }

  public VersionSpecifierSet and(VersionSpecifierSet other) {
    return new VersionSpecifierSet(
        Stream.concat(clauses.stream(), other.clauses.stream()).toList());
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

  /// Returns true if both sets allow the same versions, such as `>=1,>=2` and `>=2.0`.
  public boolean allowsSameVersions(VersionSpecifierSet other) {
    return equals(other)
        || BoundaryVersions.of(this + " " + other)
            .flatMap(text -> Version.tryParse(text).stream())
            .allMatch(version -> contains(version) == other.contains(version));
  }

  /// Returns the newest matching version. Pre-releases are considered only if `prereleaseMode`
  /// allows them, a clause mentions one, or no final release matches.
  public Optional<Version> selectNewest(
      Collection<Version> versions, PrereleaseMode prereleaseMode) {
    List<String> candidates = versions.stream().map(Version::toString).toList();
    return selectNewestString(candidates, prereleaseMode).map(Version::parse);
  }

  /// Returns the newest candidate that satisfies these specifiers, in its original spelling.
  ///
  /// @throws IllegalArgumentException if a matching candidate is not a valid version, as when `foo`
  ///   matches `===foo`
  public Optional<String> selectNewestString(
      List<String> candidates, PrereleaseMode prereleaseMode) {
    List<String> matches = candidates.stream().filter(this::contains).toList();
    List<Version> versions =
        matches.stream().flatMap(candidate -> Version.tryParse(candidate).stream()).toList();
    boolean allowPrereleases =
        prereleaseMode == PrereleaseMode.ALLOW
            || clauses.stream().anyMatch(VersionSpecifier::enablesPrereleases)
            || versions.stream().allMatch(Version::isPrerelease);
    return matches.stream()
        .filter(candidate ->
            allowPrereleases
                || !Version.tryParse(candidate).map(Version::isPrerelease).orElse(false))
        .map(candidate -> Map.entry(Version.parse(candidate), candidate))
        .max(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue);
  }

  /// Returns the version that `==` or `===` pins, such as 1.5 for `>=1,==1.5`. Returns empty if
  /// there is none, or if another clause excludes it.
  public Optional<Version> pinnedVersion() {
    return clauses.stream()
        .filter(clause -> clause.pinnedVersion().isPresent() && contains(clause.version()))
        .findFirst()
        .flatMap(VersionSpecifier::pinnedVersion);
  }

  private boolean matchesAllClauses(String versionText, Optional<Version> version) {
    return clauses.stream().allMatch(clause -> clause.contains(versionText, version));
  }

  @Override
  public String toString() {
    return clauses.stream().map(VersionSpecifier::toString).collect(Collectors.joining(","));
  }
}
