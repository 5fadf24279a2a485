package org.asaman.engine.build.frontend;

import java.util.Optional;
import org.asaman.formats.problem.BuildAdvice;

/// What to do about a failed build.
///
/// @param text empty if the cause is not known. Its further lines show settings
/// @param advice the same settings, if `asaman sync --fix` may try them
/// @param followed whether the settings already do what would help. Then the failure may have
///   another cause
public record Hint(String text, Optional<BuildAdvice> advice, boolean followed) {
  public static Hint of(String text) {
    return of(text, Optional.empty());
  }

  static Hint of(String text, Optional<BuildAdvice> advice) {
    return new Hint(text, advice, /* followed= */ false);
  }

  static Hint followed(String text) {
    return new Hint(text, Optional.empty(), /* followed= */ true);
  }
}
