package org.asaman.proof.project;

import java.util.List;

/// The fixed values. They stand apart from [Value] so that two threads can load its classes at
/// once.
final class Constants {
  static final Value NONE = new Value.Symbol("None");
  static final Value TRUE = new Value.Symbol("True");
  static final Value FALSE = new Value.Symbol("False");

  /// An item, key or argument that is not there.
  static final Value ABSENT = new Value.Symbol("");

  static final Value UNKNOWN = new Value.Unknown(List.of());

  private Constants() {}
}
