package org.asaman.check.rules;

import java.util.Set;

/// Identifies which two file trees are compared, such as an sdist and its Git commit.
public enum FileTreeComparisonKind {
  /// Compares an sdist with the source code in its Git commit.
  SOURCE,
  /// Compares the contents of a published wheel directly with the project's source files, without
  /// running a build.
  CONTENTS,
  /// Compares a published wheel with a wheel rebuilt from source.
  REBUILD;

  static final Set<FileTreeComparisonKind> ALL = Set.of(values());
  static final Set<FileTreeComparisonKind> WHEEL_COMPARISONS = Set.of(CONTENTS, REBUILD);
}
