package org.asaman.formats.problem;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Settings that may fix a package's failed build.
///
/// `asaman sync --fix` writes them to the user's settings file, so never copy a value from an
/// untrusted build log. Take values only from asaman's built-in tables or from the user's lock
/// file.
///
/// @param packages the project name, with a version if the suggestion applies only to that version
/// @param reason why the build needs these settings, without a final period
/// @param lists the values to append to settings such as `libraries`
/// @param environment the complete new value of each environment variable
public record SuggestedBuildSettings(
    String packages,
    String reason,
    Map<Setting, List<String>> lists,
    Map<String, String> environment) {
  /// The settings that `asaman sync --fix` may append to. They are safe to change automatically:
  /// none enables network access or disables a check.
  public enum Setting {
    LIBRARIES,
    BUILD_REQUIRES,
    EXTRA_BUILD_REQUIRES;

    /// Returns the key in the settings file, such as `build-requires`.
    public String key() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
