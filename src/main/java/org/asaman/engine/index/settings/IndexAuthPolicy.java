package org.asaman.engine.index.settings;

import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.toml.TomlTableReader;

/// What uv's settings say about asking one index.
///
/// @param ignored the statuses that mean "no such project"
public record IndexAuthPolicy(IndexAuthPolicy.Authenticate authenticate, Set<Integer> ignored) {
  public static final IndexAuthPolicy USUAL = new IndexAuthPolicy(Authenticate.AUTO, Set.of());

  /// When a login is looked for: after a refusal, before the first request, or not at all.
  public enum Authenticate {
    AUTO,
    ALWAYS,
    NEVER
  }

  public static IndexAuthPolicy of(TomlTableReader index) {
    return new IndexAuthPolicy(
        index
            .parsedIfAny(
                "authenticate",
                text ->
                    switch (text) {
                      case "auto" -> Authenticate.AUTO;
                      case "always" -> Authenticate.ALWAYS;
                      case "never" -> Authenticate.NEVER;
                      default -> throw new IllegalArgumentException("write auto, always or never");
                    })
            .orElse(Authenticate.AUTO),
        index.numbers("ignore-error-codes").stream()
            .map(Long::intValue)
            .collect(Collectors.toSet()));
  }
}
