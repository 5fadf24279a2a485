package org.asaman.check.commit;

import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.index.DistributionFile;

/// Builds a commit or an sdist with one Python, so that a check can see which files the build
/// generates. A command that never builds, such as `asaman review`, passes the checks no builder.
public interface SourceBuilder {
  /// A wheel in the cache.
  record Wheel(String fileName, Digest digest) {}

  /// A build of a commit that can run after the git repository is closed.
  interface PreparedBuild {
    Wheel run() throws InterruptedException;
  }

  /// Builds the commit. For each published file that the build reproduces, removes the finding from
  /// `collector`.
  void explainGeneratedFiles(
      Release release,
      SdistOrWheelWithGitBlobIds releaseFiles,
      CommitFileTree commit,
      ReleaseToCommitDifferenceCollector collector)
      throws InterruptedException;

  /// Builds a wheel from a published sdist, with build dependencies as of the sdist's upload time.
  Wheel buildWheelFromSdist(Release release, DistributionFile sdist, Digest content)
      throws InterruptedException;

  /// Reads a commit while its repository is open, to build a wheel with default options later.
  PreparedBuild prepareCommit(Release release, GitCommitTree commit, String projectDirectory);
}
