package org.asaman.formats.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// The words for results, as settings and reports spell them.
public enum ResultLabel {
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
  public static List<ResultLabel> requirable() {
    return List.copyOf(EnumSet.range(MATCH, COMPILED));
  }

  /// What an exception may name.
  static List<ResultLabel> allowable() {
    return List.copyOf(EnumSet.range(MATCH, GENERATED));
  }

  /// The one that a person should see first.
  public static ResultLabel worst(Set<ResultLabel> words) {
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
