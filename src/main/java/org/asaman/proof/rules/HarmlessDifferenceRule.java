package org.asaman.proof.rules;

import java.util.Optional;

/// Explains a difference between two trees. A file's name only selects a rule; its content decides.
interface HarmlessDifferenceRule {
  /// Whether the difference is harmless.
  ///
  /// @param path a file that one side lacks, or that the two have with different content
  boolean isHarmless(PublishedAndExpectedFileTrees trees, String path);

  /// The file of the source that an explained file comes from.
  default Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    return trees.findSourcePath(path);
  }
}
