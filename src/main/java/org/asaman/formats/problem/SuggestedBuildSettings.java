package org.asaman.formats.problem;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Settings that may fix a package's failed build.
///
/// The values must come from asaman itself or from the user's lock file, never from the untrusted
/// build log. `asaman sync --fix` writes them to the user's settings file.
///
/// @param packages the NAME of the `[packages.NAME]` table to edit, optionally with a version
/// @param reason why the build needs these settings, without a final period
/// @param lists the entries to append to each list-valued setting, such as `libraries`
/// @param environment the environment variables to set or overwrite
/// @param buildPython the new value of `build-python`
public record SuggestedBuildSettings(
    String packages,
    String reason,
    Map<Setting, List<String>> lists,
    Map<String, String> environment,
    Optional<String> buildPython) {

  public SuggestedBuildSettings(
      String packages,
      String reason,
      Map<Setting, List<String>> lists,
      Map<String, String> environment) {
    this(packages, reason, lists, environment, Optional.empty());
  }

  /// Stands for a patch that completes `Cargo.lock`. Only Cargo can say what that patch contains.
  public static final SuggestedBuildSettings CARGO_LOCK_PATCH =
      new SuggestedBuildSettings("", "its Cargo.lock is out of date", Map.of(), Map.of());

  public boolean isEmpty() {
    return lists.isEmpty() && environment.isEmpty() && buildPython.isEmpty();
  }

  /// The settings that `asaman sync --fix` may append to. They are safe to change automatically:
  /// none enables network access or disables a check.
  public enum Setting {
    LIBRARIES,
    BUILD_REQUIRES,
    EXTRA_BUILD_REQUIRES,
    /// The names of build tools that must have the same version as in the application's lock file.
    /// They are saved in `extra-build-requires`, with `match-runtime = true`.
    MATCH_RUNTIME;

    /// Returns the key in the settings file, such as `build-requires`.
    public String key() {
      return (this == MATCH_RUNTIME ? EXTRA_BUILD_REQUIRES : this)
          .name()
          .toLowerCase(Locale.ROOT)
          .replace('_', '-');
    }
  }
}
