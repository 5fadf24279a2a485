package org.asaman.check.tripwire;

import java.util.List;
import org.asaman.check.tripwire.ReleaseBehavior.Occurrence;

/// A call of a [WatchedApi] function that is new or changed since the old release.
///
/// @param module the name of the module whose import makes the call
/// @param place the line to report: the watched call, or else the statement that newly leads to it
/// @param oldInputs for [Change#ALTERED], the call's string literals in the old release
record NewCall(
    Signature signature,
    Occurrence occurrence,
    String module,
    Place place,
    Change change,
    List<String> oldInputs) {
  /// The identity of a call across releases: its kind and its string literals, but not its
  /// location.
  record Signature(Effect.Kind kind, List<String> inputs) {}

  record Place(String path, int offset) {
    static Place ofEffect(Occurrence call) {
      return new Place(call.effect().path(), call.effect().offset());
    }

    static Place ofStatement(Occurrence call) {
      return new Place(call.module(), call.offset());
    }
  }

  /// How the call differs from the old release.
  enum Change {
    ADDED,
    /// The old release made this call too, but with other string arguments.
    ALTERED,
    /// The old release made the same call less often.
    REPEATED,
    /// The call existed, but importing the module did not run it.
    IMPORTED
  }
}
