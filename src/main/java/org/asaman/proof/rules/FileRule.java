package org.asaman.proof.rules;

import java.util.Optional;

/// Explains a difference between two trees. A file's name only selects a rule; its content decides.
interface FileRule {
  /// Whether the difference is harmless.
  ///
  /// @param path a file that one side lacks, or that the two have with different content
  boolean explains(Sides sides, String path);

  /// The file of the source that an explained file comes from.
  default Optional<String> source(Sides sides, String path) {
    return sides.source(path);
  }
}
