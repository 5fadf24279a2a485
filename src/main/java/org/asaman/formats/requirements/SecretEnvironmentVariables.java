package org.asaman.formats.requirements;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The variables that hold secrets for asaman itself. No input file can read them.
public final class SecretEnvironmentVariables {
  private static final Set<String> NAMES =
      Set.of("ASAMAN_GIT_TOKENS", "ASAMAN_KEY_PASSPHRASE", "ASAMAN_REMOTE_HEADER");

  private SecretEnvironmentVariables() {}

  /// The value of any other variable.
  public static Optional<String> other(Map<String, String> environment, String name) {
    return Optional.ofNullable(NAMES.contains(name) ? null : environment.get(name));
  }
}
