package org.asaman.formats.problem;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Settings that may fix a package's failed build. `asaman sync --fix` writes them to the user's
/// settings, so no value may be copied from a build log: every name comes from asaman's built-in
/// tables or from the application's lock.
///
/// The component names appear in stored data, so do not rename them.
///
/// @param packages the project name, with a version if the suggestion applies only to that version
/// @param reason why the build needs these settings, without a final period
/// @param lists the values to append to each list setting
/// @param environment the complete new value of each environment variable
public record SuggestedBuildSettings(
    String packages,
    String reason,
    Map<Setting, List<String>> lists,
    Map<String, String> environment) {
  /// The list settings that a suggestion may extend. None of them enables network access or
  /// disables a check.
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
