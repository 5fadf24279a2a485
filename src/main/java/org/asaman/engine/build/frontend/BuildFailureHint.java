package org.asaman.engine.build.frontend;

import java.util.Optional;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// A suggestion for fixing a failed build.
///
/// @param text the message, or an empty string if the cause is unknown. Any lines after the first
///   show the settings to add
/// @param suggestedSettings the settings to add, present only if `asaman sync --fix` may apply them
/// @param isAlreadyApplied true if the settings already contain the fix, so the failure may have
///   another cause
public record BuildFailureHint(
    String text, Optional<SuggestedBuildSettings> suggestedSettings, boolean isAlreadyApplied) {
  public static BuildFailureHint of(String text) {
    return of(text, Optional.empty());
  }

  static BuildFailureHint of(String text, Optional<SuggestedBuildSettings> suggestedSettings) {
    return new BuildFailureHint(text, suggestedSettings, /* isAlreadyApplied= */ false);
  }

  static BuildFailureHint alreadyApplied(String text) {
    return new BuildFailureHint(text, Optional.empty(), /* isAlreadyApplied= */ true);
  }
}
