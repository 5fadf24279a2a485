package org.asaman.check.rules;

import java.util.Optional;

/// Recognizes one kind of harmless difference between published files and expected files. A rule
/// must check a file's content, and never trust the file name alone.
interface HarmlessDifferenceRule {
  /// Returns true if this rule shows that the difference at `path` is harmless.
  ///
  /// @param path a file that is added, missing or changed in the published archive
  boolean isHarmless(PublishedAndExpectedFileTrees trees, String path);

  /// Returns the path of the source file that the published file at `path` was produced from, if
  /// any.
  default Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    return trees.findSourcePath(path);
  }
}
