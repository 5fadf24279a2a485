package org.asaman.proof.rules;

import java.util.Set;

/// A step from the commit to the wheel, at which two trees are compared.
public enum FileTreeComparisonKind {
  /// The source distribution, with the commit.
  SOURCE,
  /// The wheel, with the plan of its source.
  CONTENTS,
  /// The wheel, with its rebuild.
  REBUILD;

  static final Set<FileTreeComparisonKind> ALL = Set.of(values());
  static final Set<FileTreeComparisonKind> WHEEL_COMPARISONS = Set.of(CONTENTS, REBUILD);
}
