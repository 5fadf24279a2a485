package org.asaman.proof.rules;

import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;

/// What git itself writes into a checkout.
final class GitCheckoutArtifactRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasFile(path) || !(trees.expected instanceof CommitFileTree commit)) {
      return false;
    }
    // The pointer in a submodule must lead to nothing in the release.
    if (path.endsWith("/.git")) {
      return commit.isSubmodule(
              ArchiveMemberPaths.normalize(ArchiveMemberPaths.parentDirectory(path)))
          && trees
              .published
              .readText(path)
              .matches("gitdir: (\\.\\./)++\\.git/modules(/\\w[\\w.-]*+)++\n?")
          && trees.published.paths().stream()
              .noneMatch(otherPath -> ("/" + otherPath).contains("/.git/"));
    }
    // On Windows, a link becomes a file that holds the target. That is no module.
    return commit
        .findSymlinkTarget(path)
        .filter(target -> !trees.isInstalled(path) && target.equals(trees.published.readText(path)))
        .isPresent();
  }
}
