package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// A suggestion for fixing a failed build.
///
/// @param hints empty if the cause is unknown
/// @param suggestedSettings the settings that `asaman sync --fix` can add automatically, if any
/// @param isAlreadyApplied true if the user has already applied this fix and the build still failed
public record BuildFailureHint(
    List<Hint> hints,
    Optional<SuggestedBuildSettings> suggestedSettings,
    boolean isAlreadyApplied) {
  static BuildFailureHint of(Hint... hints) {
    return of(List.of(hints), Optional.empty());
  }

  public static BuildFailureHint of(
      List<Hint> hints, Optional<SuggestedBuildSettings> suggestedSettings) {
    return new BuildFailureHint(hints, suggestedSettings, /* isAlreadyApplied= */ false);
  }

  static BuildFailureHint alreadyApplied(Hint... hints) {
    return new BuildFailureHint(List.of(hints), Optional.empty(), /* isAlreadyApplied= */ true);
  }
}
