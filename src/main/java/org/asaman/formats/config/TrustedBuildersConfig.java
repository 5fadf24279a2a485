package org.asaman.formats.config;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.requirements.ProjectName;

/// The `[tool.asaman.trust]` table. It lists trusted builders: other parties that rebuild wheels
/// and sign the results.
///
/// @param quorum the number of builders that must agree on a wheel
public record TrustedBuildersConfig(int quorum, List<TrustedBuilder> builders) {
  /// The reserved builder name for rebuilds on the local machine.
  public static final String LOCAL_BUILDER_NAME = "this machine";

  /// A trusted party that rebuilds wheels and signs the results.
  ///
  /// @param keys the builder's public keys; a signature from any of them is accepted
  /// @param evidenceLocation the URL or folder that holds the signed results
  /// @param ossRebuild whether the results use the format of OSS Rebuild
  /// @param validFrom the earliest accepted signing time, inclusive
  /// @param validUntil the end of the accepted signing times, exclusive
  /// @param projects the projects for which the builder is trusted; empty means all projects
  public record TrustedBuilder(
      String name,
      List<VerifyingKey> keys,
      String evidenceLocation,
      boolean ossRebuild,
      Optional<Instant> validFrom,
      Optional<Instant> validUntil,
      Set<ProjectName> projects) {

    public boolean isTrustedFor(ProjectName project) {
      return projects.isEmpty() || projects.contains(project);
    }

    public boolean isTrustedAt(Instant time) {
      return validFrom.filter(time::isBefore).isEmpty()
          && validUntil.filter(end -> !time.isBefore(end)).isEmpty();
    }
  }

  /// Returns a copy without this machine, which is identified by its signing key. Otherwise this
  /// machine would be counted twice among the builders that must agree on a wheel.
  public TrustedBuildersConfig withoutLocalBuilder(VerifyingKey localKey) {
    return new TrustedBuildersConfig(
        quorum, builders.stream().filter(builder -> !builder.keys().contains(localKey)).toList());
  }

  /// Returns a key for comparing two configurations with `equals`. The order of the builders and of
  /// their public keys does not affect the result.
  List<?> comparisonKey() {
    return List.of(
        quorum,
        builders.stream()
            .map(builder ->
                List.of(
                    builder.name,
                    Set.copyOf(builder.keys),
                    builder.evidenceLocation,
                    builder.ossRebuild,
                    builder.validFrom,
                    builder.validUntil,
                    builder.projects))
            .collect(Collectors.toSet()));
  }

  public TrustedBuildersConfig withQuorum(int newQuorum) {
    return new TrustedBuildersConfig(newQuorum, builders);
  }
}
