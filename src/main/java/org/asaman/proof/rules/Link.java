package org.asaman.proof.rules;

/// A step from the commit to the wheel, at which two trees are compared.
public enum Link {
  /// The source distribution, with the commit.
  SOURCE,
  /// The wheel, with the plan of its source.
  CONTENTS,
  /// The wheel, with its rebuild.
  REBUILD
}
