package org.asaman.proof.rules;

import org.asaman.proof.tree.FileContentClassifier;

/// A script whose first line names Python as installers expect it: `#!python`.
final class RewrittenShebangRule implements HarmlessDifferenceRule {
  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    return path.startsWith(".data/scripts/")
        && sides.both(
            path,
            (script, source) -> {
              String text = FileContentClassifier.withLf(script);
              return text.startsWith("#!python")
                  && text.equals(
                      FileContentClassifier.withLf(source)
                          .replaceFirst("^#!.*python[\\d.]*", "#!python"));
            });
  }
}
