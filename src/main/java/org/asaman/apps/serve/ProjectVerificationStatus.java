package org.asaman.apps.serve;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.WheelMatchLevel;

/// What is known of a project's releases, the newest first.
public record ProjectVerificationStatus(String name, List<WheelVerificationRow> wheels) {
  private static final String MATCHES = " matches its source";

  static ProjectVerificationStatus of(String name, List<WheelVerificationRow> wheels) {
    return new ProjectVerificationStatus(
        name,
        wheels.stream()
            .sorted(
                Comparator.comparing((WheelVerificationRow wheel) -> Version.parse(wheel.version()))
                    .reversed()
                    .thenComparing(WheelVerificationRow::filename))
            .toList());
  }

  /// Whether all of its newest release matches.
  public boolean isGood() {
    return !wheels.isEmpty() && sentence().equals(wheels.getFirst().version() + MATCHES);
  }

  /// How it stands, such as `2.4 differs; 2.3 matches its source`.
  public String sentence() {
    List<WheelVerificationRow> known =
        wheels.stream().filter(wheel -> wheel.result().isPresent()).toList();
    if (known.isEmpty()) {
      return "not verified yet";
    }
    WheelVerificationRow newest =
        known.stream()
            .filter(wheel -> wheel.version().equals(known.getFirst().version()))
            // A wheel for another system says nothing of this one.
            .max(
                Comparator.comparing(
                    wheel -> wheel.result().filter(result -> result != WheelMatchLevel.UNKNOWN),
                    Comparator.comparing(
                        result -> result.map(WheelMatchLevel::ordinal).orElse(-1))))
            .orElseThrow();
    if (newest.result().equals(Optional.of(WheelMatchLevel.MATCH))) {
      return newest.version()
          + known.stream()
              .filter(wheel -> wheel.version().equals(newest.version()))
              .flatMap(wheel -> wheel.unverified().stream())
              .findFirst()
              .map(outcome -> ": " + outcome.word())
              .orElse(MATCHES);
    }
    Optional<WheelVerificationRow> last =
        known.stream()
            .filter(wheel ->
                wheel.result().equals(Optional.of(WheelMatchLevel.MATCH))
                    && wheel.unverified().isEmpty())
            .findFirst();
    return newest.version()
        + ": "
        + newest.word()
        + last.map(wheel -> "; " + wheel.version() + " is the last that matches its source")
            .orElse("");
  }
}
