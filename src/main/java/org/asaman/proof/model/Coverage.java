package org.asaman.proof.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// What a run was for, and what it did not verify.
///
/// @param python the version of the interpreter that the wheels are for
public record Coverage(Optional<String> python, List<LeftOut> leftOut) {
  public static final Coverage NONE = new Coverage(Optional.empty(), List.of());

  /// A file or package that the input permits and that was not verified.
  public record LeftOut(Reason reason, String name) {}

  /// Why something was left out.
  public enum Reason {
    /// A wheel that no installer takes for this Python and machine.
    PLATFORM,
    /// A wheel that `--wheels` excludes.
    KIND;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
