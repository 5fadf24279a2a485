package org.asaman.proof.rules;

import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FilePaths;

/// What git itself writes into a checkout.
final class CheckoutFile implements FileRule {
  @Override
  public boolean explains(Sides sides, String path) {
    if (!sides.found.has(path) || !(sides.expected instanceof CommitFiles commit)) {
      return false;
    }
    // The pointer in a submodule must lead to nothing in the release.
    if (path.endsWith("/.git")) {
      return commit.isSubmodule(FilePaths.normal(FilePaths.folder(path)))
          && sides.found.text(path).matches("gitdir: (\\.\\./)++\\.git/modules(/\\w[\\w.-]*+)++\n?")
          && sides.found.paths().stream().noneMatch(other -> ("/" + other).contains("/.git/"));
    }
    // On Windows, a link becomes a file that holds the target. That is no module.
    return commit
        .link(path)
        .filter(target -> !sides.isInstalled(path) && target.equals(sides.found.text(path)))
        .isPresent();
  }
}
