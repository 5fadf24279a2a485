package org.asaman.check.commit;

import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.index.DistributionFile;

/// Builds sources with one Python, for a check that cannot explain a file otherwise. A run that
/// builds nothing has none.
public interface SourceBuilder {
  /// A wheel in the cache.
  record Wheel(String fileName, Digest digest) {}

  /// A build whose source is already read.
  interface PreparedBuild {
    Wheel run() throws InterruptedException;
  }

  /// Builds the commit, and clears the findings on the files of a release that this generates.
  void explainGeneratedFiles(
      Release release,
      SdistOrWheelWithGitBlobIds releaseFiles,
      CommitFileTree commit,
      ReleaseToCommitDifferenceCollector collector)
      throws InterruptedException;

  /// Builds a wheel from a published sdist, with build dependencies as of the sdist's upload time.
  Wheel buildSdist(Release release, DistributionFile sdist, Digest content)
      throws InterruptedException;

  /// Reads a commit while its repository is open, to build a wheel with default options later.
  PreparedBuild prepareCommit(Release release, GitCommitTree commit, String projectDirectory);
}
