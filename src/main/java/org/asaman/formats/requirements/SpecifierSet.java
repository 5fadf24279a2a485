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

/// A version specifier: clauses that a version must all meet, as PEP 440 says; without any clause,
/// every version does.
///
/// The clauses are sorted, and each stands only once.
public record SpecifierSet(List<Specifier> clauses) {
  /// That of characters, not of their halves as Java has it.
  private static final Comparator<Specifier> PYTHONS_ORDER =
      Comparator.comparing(clause -> clause.toString().codePoints().toArray(), Arrays::compare);

  public static final SpecifierSet ANY = new SpecifierSet(List.of());

  public SpecifierSet {
    Map<String, Specifier> distinct = new LinkedHashMap<>();
    clauses.stream()
        .sorted(PYTHONS_ORDER)
        .forEach(clause -> distinct.putIfAbsent(clause.canonical(), clause));
    clauses = List.copyOf(distinct.values());
  }

  /// Reads clauses between commas.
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

  /// Whether the version meets every clause; pre-releases may.
  public boolean contains(Version version) {
    return meets(version.toString(), Optional.of(version));
  }

  /// The same of text, which need not be a version for `===`.
  public boolean contains(String candidate) {
    return meets(candidate, Version.tryParse(candidate));
  }

  /// The newest version that meets every clause: a pre-release only if that is allowed, a clause
  /// names one or nothing else is there.
  public Optional<Version> pick(Collection<Version> versions, Prereleases prereleases) {
    List<String> spellings = versions.stream().map(Version::toString).toList();
    return pickSpelling(spellings, prereleases).map(Version::parse);
  }

  /// The same of texts, as it is spelled there.
  ///
  /// @throws IllegalArgumentException if `===` chose a text that is no version
  public Optional<String> pickSpelling(List<String> spellings, Prereleases prereleases) {
    List<String> meeting = spellings.stream().filter(this::contains).toList();
    List<Version> versions = meeting.stream().flatMap(s -> Version.tryParse(s).stream()).toList();
    boolean all =
        prereleases == Prereleases.ALLOW
            || clauses.stream().anyMatch(Specifier::wantsPrereleases)
            || versions.stream().allMatch(Version::isPrerelease);
    return meeting.stream()
        .filter(s -> all || !Version.tryParse(s).map(Version::isPrerelease).orElse(false))
        .map(s -> Map.entry(Version.parse(s), s))
        .max(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue);
  }

  /// The one version that is meant: that of an `==` without wildcard, or of an `===`, if it meets
  /// the other clauses too.
  public Optional<Version> pin() {
    return clauses.stream()
        .filter(clause -> clause.pin().isPresent() && contains(clause.version()))
        .findFirst()
        .flatMap(Specifier::pin);
  }

  private boolean meets(String spelling, Optional<Version> version) {
    return clauses.stream().allMatch(clause -> clause.contains(spelling, version));
  }

  /// The clauses, sorted, between commas.
  @Override
  public String toString() {
    return clauses.stream().map(Specifier::toString).collect(Collectors.joining(","));
  }
}
