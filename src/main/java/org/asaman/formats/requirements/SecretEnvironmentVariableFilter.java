package org.asaman.formats.requirements;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Hides asaman's secrets, such as `ASAMAN_GIT_TOKENS`, from `${VARIABLE}` expansion in input
/// files.
public final class SecretEnvironmentVariableFilter {
  private static final Set<String> SECRET_NAMES =
      Set.of("ASAMAN_GIT_TOKENS", "ASAMAN_KEY_PASSPHRASE", "ASAMAN_REMOTE_HEADER");

  private SecretEnvironmentVariableFilter() {}

  /// Returns the variable's value, or empty if it is unset or is one of asaman's secrets.
  public static Optional<String> getUnlessSecret(Map<String, String> environment, String name) {
    return Optional.ofNullable(SECRET_NAMES.contains(name) ? null : environment.get(name));
  }
}
