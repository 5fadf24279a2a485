package org.asaman.host.index.settings;

import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.toml.TomlTableReader;

/// uv's `authenticate` and `ignore-error-codes` settings for one index.
///
/// @param ignoredStatuses the HTTP statuses to treat as "no such project"
public record IndexAuthPolicy(
    IndexAuthPolicy.Authenticate authenticate, Set<Integer> ignoredStatuses) {
  public static final IndexAuthPolicy DEFAULT = new IndexAuthPolicy(Authenticate.AUTO, Set.of());

  /// Controls when credentials are looked up: after a rejected request (`AUTO`), before the first
  /// request (`ALWAYS`), or not at all (`NEVER`).
  public enum Authenticate {
    AUTO,
    ALWAYS,
    NEVER
  }

  public static IndexAuthPolicy parse(TomlTableReader indexTable) {
    return new IndexAuthPolicy(
        indexTable
            .parseOptional(
                "authenticate",
                text ->
                    switch (text) {
                      case "auto" -> Authenticate.AUTO;
                      case "always" -> Authenticate.ALWAYS;
                      case "never" -> Authenticate.NEVER;
                      default ->
                          throw new IllegalArgumentException(
                              "expected 'auto', 'always' or 'never'");
                    })
            .orElse(Authenticate.AUTO),
        indexTable.numbers("ignore-error-codes").stream()
            .map(Long::intValue)
            .collect(Collectors.toSet()));
  }
}
