package org.asaman.formats.config;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Release;

/// What a project asks of the wheels that it installs.
///
/// @param require the weakest result that is good enough, if that is said
public record VerifyConfig(
    Optional<String> require, List<Allowed> allow, boolean allGroups, boolean allExtras) {
  public static final VerifyConfig NONE =
      new VerifyConfig(Optional.empty(), List.of(), false, false);

  /// The results that `require` may name, and those that an exception may have.
  public static final List<String> REQUIRED = List.of("match", "repacked", "compiled");

  public static final List<String> RESULTS =
      List.of("match", "repacked", "compiled", "differs", "unknown");

  /// A result that is known and accepted, of one version alone.
  ///
  /// @param sha256 of the one wheel that it is accepted of, if it is said
  public record Allowed(Release release, String result, Optional<String> sha256, String reason) {

    private boolean covers(Release other, String result, String sha256) {
      return release.equals(other)
          && this.result.equals(result)
          && this.sha256.filter(hash -> !hash.equals(sha256)).isEmpty();
    }
  }

  /// The exception that accepts the result of a wheel.
  public Optional<Allowed> exception(Release release, String result, String sha256) {
    return allow.stream().filter(one -> one.covers(release, result, sha256)).findFirst();
  }
}
