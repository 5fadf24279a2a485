package org.asaman.check.commit;

import java.util.List;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.GitCommitTree;

/// A test helper that compares a release's files with a Git commit, without building the package.
public final class ReleaseToCommitComparerFixture {
  private ReleaseToCommitComparerFixture() {}

  public static ReleaseToCommitComparer.ComparisonResult compare(
      Release release,
      SdistOrWheelWithGitBlobIds files,
      GitCommitTree tree,
      String projectDirectory)
      throws InterruptedException {
    return ReleaseToCommitComparer.compare(release, files, tree, projectDirectory, List.of());
  }
}
