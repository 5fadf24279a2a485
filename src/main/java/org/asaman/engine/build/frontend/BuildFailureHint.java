package org.asaman.engine.build.frontend;

import java.util.Optional;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// What to do about a failed build.
///
/// @param text empty if the cause is not known. Its further lines show settings
/// @param advice the same settings, if `asaman sync --fix` may try them
/// @param followed whether the settings already do what would help. Then the failure may have
///   another cause
public record BuildFailureHint(String text, Optional<SuggestedBuildSettings> advice, boolean followed) {
  public static BuildFailureHint of(String text) {
    return of(text, Optional.empty());
  }

  static BuildFailureHint of(String text, Optional<SuggestedBuildSettings> advice) {
    return new BuildFailureHint(text, advice, /* followed= */ false);
  }

  static BuildFailureHint followed(String text) {
    return new BuildFailureHint(text, Optional.empty(), /* followed= */ true);
  }
}
