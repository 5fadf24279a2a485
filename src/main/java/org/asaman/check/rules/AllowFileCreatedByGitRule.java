package org.asaman.check.rules;

import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Accepts two by-products of `git checkout` that can end up in an sdist: a submodule's `.git`
/// file, and the text file that replaces a symlink on Windows.
final class AllowFileCreatedByGitRule implements HarmlessDifferenceRule {
  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    if (!trees.published.hasFile(path) || !(trees.expected instanceof CommitFileTree commit)) {
      return false;
    }
    // A submodule's `.git` file must not point to a Git directory that is shipped inside the sdist.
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
    // On Windows, Git checks out a symlink as a text file containing the target path. Such a file
    // is not a valid module, so accept it only if it is not installed.
    return commit
        .findSymlinkTarget(path)
        .filter(target -> !trees.isInstalled(path) && target.equals(trees.published.readText(path)))
        .isPresent();
  }
}
