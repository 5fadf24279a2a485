package org.asaman.proof.buildsystem;

import java.util.List;

/// Constants such as `None` and `True`, used in the static analysis of `setup.py`.
///
/// Declaring them in [SetupPyExpressionValue] itself could deadlock class initialization, because
/// they are instances of its subtypes.
final class SetupPyConstantValues {
  static final SetupPyExpressionValue NONE = new SetupPyExpressionValue.Symbol("None");
  static final SetupPyExpressionValue TRUE = new SetupPyExpressionValue.Symbol("True");
  static final SetupPyExpressionValue FALSE = new SetupPyExpressionValue.Symbol("False");

  /// Represents a missing list item, dict key or argument, as distinct from Python's `None`.
  static final SetupPyExpressionValue ABSENT = new SetupPyExpressionValue.Symbol("");

  static final SetupPyExpressionValue UNKNOWN = new SetupPyExpressionValue.UnknownValue(List.of());

  private SetupPyConstantValues() {}
}
