package org.asaman.proof.rules;

import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;

/// What git itself writes into a checkout.
final class GitCheckoutArtifactRule implements HarmlessDifferenceRule {
  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.found.has(path) || !(sides.expected instanceof CommitFileTree commit)) {
      return false;
    }
    // The pointer in a submodule must lead to nothing in the release.
    if (path.endsWith("/.git")) {
      return commit.isSubmodule(ArchiveMemberPaths.normal(ArchiveMemberPaths.folder(path)))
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
