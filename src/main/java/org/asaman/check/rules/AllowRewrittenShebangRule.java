package org.asaman.check.rules;

import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.wheel.InstalledLayout;

/// Accepts a wheel script whose only change is a shebang rewritten to `#!python`, the placeholder
/// that installers replace with the interpreter path.
final class AllowRewrittenShebangRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    return path.startsWith(InstalledLayout.SCRIPTS)
        && trees.testPublishedAndExpected(
            path,
            (publishedContent, expectedContent) -> {
              String publishedText = FileContentClassifier.decodeLatin1WithLf(publishedContent);
              return publishedText.startsWith("#!python")
                  && publishedText.equals(
                      FileContentClassifier.decodeLatin1WithLf(expectedContent)
                          .replaceFirst("^#!.*python[\\d.]*", "#!python"));
            });
  }
}
