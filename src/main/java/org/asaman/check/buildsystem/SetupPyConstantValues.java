package org.asaman.check.buildsystem;

import java.util.List;

/// Constants such as `None` and `True`, used in the static analysis of `setup.py`.
///
/// The constants are kept out of [SetupPyExpressionValue] because a type that instantiates its own
/// subtypes during class initialization can deadlock.
final class SetupPyConstantValues {
  static final SetupPyExpressionValue NONE = new SetupPyExpressionValue.Symbol("None");
  static final SetupPyExpressionValue TRUE = new SetupPyExpressionValue.Symbol("True");
  static final SetupPyExpressionValue FALSE = new SetupPyExpressionValue.Symbol("False");

  /// Represents a missing list item, dict key or argument, as distinct from Python's `None`.
  static final SetupPyExpressionValue ABSENT = new SetupPyExpressionValue.Symbol("");

  static final SetupPyExpressionValue UNKNOWN = new SetupPyExpressionValue.UnknownValue(List.of());

  private SetupPyConstantValues() {}
}
