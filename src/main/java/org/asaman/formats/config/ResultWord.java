package org.asaman.formats.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The words for results, as settings and reports spell them.
public enum ResultWord {
  MATCH,
  REPACKED,
  EQUIVALENT,
  COMPILED,
  DIFFERS,
  UNKNOWN,
  TRACED,
  UNEXPLAINED,
  REPOSITORY_DIFFERS,
  REPOSITORY_UNKNOWN,
  /// Only in an exception for paths, which holds for every version.
  GENERATED,
  REPOSITORY_VERIFIED;

  /// What `require` may name.
  public static List<ResultWord> requirable() {
    return List.copyOf(EnumSet.range(MATCH, COMPILED));
  }

  /// What an exception may name.
  static List<ResultWord> allowable() {
    return List.copyOf(EnumSet.range(MATCH, GENERATED));
  }

  /// The one that a person should see first.
  public static ResultWord worst(Set<ResultWord> words) {
    return Stream.of(
            DIFFERS,
            REPOSITORY_DIFFERS,
            REPOSITORY_UNKNOWN,
            UNEXPLAINED,
            UNKNOWN,
            COMPILED,
            EQUIVALENT,
            REPACKED,
            MATCH)
        .filter(words::contains)
        .findFirst()
        .orElse(TRACED);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
