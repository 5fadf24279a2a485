package org.asaman.build.steps.frontend;

import java.util.Optional;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// A suggestion for fixing a failed build.
///
/// @param diagnosis why the build failed, with hints; empty if the cause is unknown
/// @param suggestedSettings the settings that `asaman sync --fix` can add automatically, if any
/// @param isAlreadyApplied true if the user has already applied this fix and the build still failed
public record BuildFailureHint(
    Optional<Message> diagnosis,
    Optional<SuggestedBuildSettings> suggestedSettings,
    boolean isAlreadyApplied) {
  static final BuildFailureHint UNKNOWN =
      new BuildFailureHint(Optional.empty(), Optional.empty(), /* isAlreadyApplied= */ false);

  static BuildFailureHint of(String cause, Hint... hints) {
    return of(Message.of(cause, hints), Optional.empty());
  }

  static BuildFailureHint of(
      Message diagnosis, Optional<SuggestedBuildSettings> suggestedSettings) {
    return new BuildFailureHint(
        Optional.of(diagnosis), suggestedSettings, /* isAlreadyApplied= */ false);
  }

  static BuildFailureHint alreadyApplied(String cause, Hint... hints) {
    return new BuildFailureHint(
        Optional.of(Message.of(cause, hints)), Optional.empty(), /* isAlreadyApplied= */ true);
  }

  /// Returns `failure` with the diagnosis as its cause.
  public Message addTo(Message failure) {
    return diagnosis.map(failure::withCause).orElse(failure);
  }
}
