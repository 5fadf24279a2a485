package org.asaman.server;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.WheelMatchLevel;

/// The verification status of all wheels of one project.
///
/// @param wheels the project's wheels, newest version first
public record ProjectVerificationStatus(String name, List<StoredWheelVerification> wheels) {
  private static final String MATCHES_SOURCE_SUFFIX = " matches its source";

  static ProjectVerificationStatus of(String name, List<StoredWheelVerification> wheels) {
    return new ProjectVerificationStatus(
        name,
        wheels.stream()
            .sorted(
                Comparator.comparing(
                        (StoredWheelVerification wheel) -> Version.parse(wheel.version()))
                    .reversed()
                    .thenComparing(StoredWheelVerification::filename))
            .toList());
  }

  /// Returns true if the project's newest release has been verified and matches its source.
  public boolean newestReleaseMatches() {
    return !wheels.isEmpty()
        && formatSummary().equals(wheels.getFirst().version() + MATCHES_SOURCE_SUFFIX);
  }

  /// Returns the project's verification status as one line, such as "2.4 matches its source" or
  /// "not verified yet".
  public String formatSummary() {
    List<StoredWheelVerification> wheelsWithResult =
        wheels.stream().filter(wheel -> wheel.result().isPresent()).toList();
    if (wheelsWithResult.isEmpty()) {
      return "not verified yet";
    }
    String version = wheelsWithResult.getFirst().version();
    List<StoredWheelVerification> newestWheels =
        wheelsWithResult.stream().filter(wheel -> wheel.version().equals(version)).toList();
    StoredWheelVerification worst =
        Collections.max(newestWheels, Comparator.comparingInt(ProjectVerificationStatus::severity));
    if (worst.result().orElseThrow() == WheelMatchLevel.MATCH) {
      return version
          + newestWheels.stream()
              .flatMap(wheel -> wheel.failedRepositoryCheck().stream())
              .findFirst()
              .map(repositoryResult -> ": " + repositoryResult.label())
              .orElse(MATCHES_SOURCE_SUFFIX);
    }
    String lastMatch =
        wheelsWithResult.stream()
            .filter(wheel -> wheel.result().orElseThrow() == WheelMatchLevel.MATCH)
            .filter(wheel -> wheel.failedRepositoryCheck().isEmpty())
            .findFirst()
            .map(wheel -> "; " + wheel.version() + " is the last that matches its source")
            .orElse("");
    return version + ": " + worst.statusLabel() + lastMatch;
  }

  /// Ranks UNKNOWN lowest, because the wheel may just be for another platform.
  private static int severity(StoredWheelVerification wheel) {
    return wheel
        .result()
        .filter(result -> result != WheelMatchLevel.UNKNOWN)
        .map(WheelMatchLevel::ordinal)
        .orElse(-1);
  }
}
