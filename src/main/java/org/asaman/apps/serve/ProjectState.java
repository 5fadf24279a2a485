package org.asaman.apps.serve;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.Result;

/// What is known of a project's releases, the newest first.
public record ProjectState(String name, List<Wheel> wheels) {
  private static final String MATCHES = " matches its source";

  static ProjectState of(String name, List<Wheel> wheels) {
    return new ProjectState(
        name,
        wheels.stream()
            .sorted(
                Comparator.comparing((Wheel wheel) -> Version.parse(wheel.version()))
                    .reversed()
                    .thenComparing(Wheel::filename))
            .toList());
  }

  /// Whether all of its newest release matches.
  public boolean isGood() {
    return !wheels.isEmpty() && sentence().equals(wheels.getFirst().version() + MATCHES);
  }

  /// How it stands, such as `2.4 differs; 2.3 matches its source`.
  public String sentence() {
    List<Wheel> known = wheels.stream().filter(wheel -> wheel.result().isPresent()).toList();
    if (known.isEmpty()) {
      return "not verified yet";
    }
    Wheel newest =
        known.stream()
            .filter(wheel -> wheel.version().equals(known.getFirst().version()))
            // A wheel for another system says nothing of this one.
            .max(
                Comparator.comparing(
                    wheel -> wheel.result().filter(result -> result != Result.UNKNOWN),
                    Comparator.comparing(result -> result.map(Result::ordinal).orElse(-1))))
            .orElseThrow();
    if (newest.result().equals(Optional.of(Result.MATCH))) {
      return newest.version()
          + known.stream()
              .filter(wheel -> wheel.version().equals(newest.version()))
              .flatMap(wheel -> wheel.unverified().stream())
              .findFirst()
              .map(outcome -> ": " + outcome.word())
              .orElse(MATCHES);
    }
    Optional<Wheel> last =
        known.stream()
            .filter(wheel ->
                wheel.result().equals(Optional.of(Result.MATCH)) && wheel.unverified().isEmpty())
            .findFirst();
    return newest.version()
        + ": "
        + newest.word()
        + last.map(wheel -> "; " + wheel.version() + " is the last that matches its source")
            .orElse("");
  }
}
