package org.asaman.proof.model;

import java.util.List;

/// What the check of one link found: commit to sdist, sdist to wheel by contents, or by a rebuild.
public sealed interface Outcome permits RepositoryOutcome, ContentOutcome, RebuildOutcome {
  /// As reports and exceptions name it.
  String word();

  /// What to look at, in one line.
  String summary();

  /// The worst first.
  List<Finding> findings();
}
