package org.asaman.proof.project;

import java.util.List;

/// The fixed values. They stand apart from [SetupPyExpressionValue] so that two threads can load
/// its classes at once.
final class SetupPyConstantValues {
  static final SetupPyExpressionValue NONE = new SetupPyExpressionValue.Symbol("None");
  static final SetupPyExpressionValue TRUE = new SetupPyExpressionValue.Symbol("True");
  static final SetupPyExpressionValue FALSE = new SetupPyExpressionValue.Symbol("False");

  /// An item, key or argument that is not there.
  static final SetupPyExpressionValue ABSENT = new SetupPyExpressionValue.Symbol("");

  static final SetupPyExpressionValue UNKNOWN = new SetupPyExpressionValue.UnknownValue(List.of());

  private SetupPyConstantValues() {}
}
