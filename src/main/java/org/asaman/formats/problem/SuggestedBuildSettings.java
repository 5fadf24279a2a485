package org.asaman.formats.problem;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Settings of one package that may mend its build. `asaman sync --fix` writes them, so nothing in
/// here comes from a log: each name is one of asaman's own tables, or of the application's lock.
///
/// @param packages a project, with its version if the advice holds only for that
/// @param reason why the build needs this, without a full stop
/// @param lists what each of these settings gets in addition
/// @param environment the whole new value of each variable
public record SuggestedBuildSettings(
    String packages,
    String reason,
    Map<Setting, List<String>> lists,
    Map<String, String> environment) {
  /// The lists that advice may extend. None opens the network, or turns off a check.
  public enum Setting {
    LIBRARIES,
    BUILD_REQUIRES,
    EXTRA_BUILD_REQUIRES;

    /// As the settings spell it.
    public String key() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
