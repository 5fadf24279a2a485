package org.asaman.formats.config;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.requirements.ProjectName;

/// Whose signed results count for a project.
///
/// @param quorum so many builders must agree on a wheel
public record TrustConfig(int quorum, List<Builder> builders) {
  /// The builder that this machine is.
  public static final String HERE = "this machine";

  /// Somebody who rebuilds wheels.
  ///
  /// @param keys any of them signs for the builder
  /// @param evidence the address or folder where the signed results are
  /// @param ossRebuild whether they are in the form of OSS Rebuild
  /// @param from what was signed before does not count
  /// @param until what was signed then or later does not count
  /// @param projects the builder counts for these only; for all if there are none
  public record Builder(
      String name,
      List<VerifyingKey> keys,
      String evidence,
      boolean ossRebuild,
      Optional<Instant> from,
      Optional<Instant> until,
      Set<ProjectName> projects) {

    public boolean isFor(ProjectName project) {
      return projects.isEmpty() || projects.contains(project);
    }

    public boolean isTrustedAt(Instant time) {
      return from.filter(time::isBefore).isEmpty()
          && until.filter(end -> !time.isBefore(end)).isEmpty();
    }
  }

  /// Without the builder who has this key, and counts anyway.
  public TrustConfig without(VerifyingKey own) {
    return new TrustConfig(
        quorum, builders.stream().filter(builder -> !builder.keys().contains(own)).toList());
  }

  /// Returns the settings in a form that is equal for any order of the builders and their keys.
  List<?> unordered() {
    return List.of(
        quorum,
        builders.stream()
            .map(builder ->
                List.of(
                    builder.name,
                    Set.copyOf(builder.keys),
                    builder.evidence,
                    builder.ossRebuild,
                    builder.from,
                    builder.until,
                    builder.projects))
            .collect(Collectors.toSet()));
  }

  public TrustConfig withQuorum(int other) {
    return new TrustConfig(other, builders);
  }
}
