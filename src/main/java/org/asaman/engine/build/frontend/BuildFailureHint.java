package org.asaman.engine.build.frontend;

import java.util.Optional;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// A suggestion for fixing a failed build.
///
/// @param text one line of advice, optionally followed by example settings; empty if the cause is
///   unknown
/// @param suggestedSettings the settings that `asaman sync --fix` can add automatically, if any
/// @param isAlreadyApplied true if the user has already applied this fix and the build still failed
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
