package org.asaman.proof.check.source;

import java.util.List;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.tree.ReleaseFiles;

/// Compares a release with a commit without running any code.
public final class SourceScreen {
  private SourceScreen() {}

  public static SourceComparison.Outcome compare(
      Release release, ReleaseFiles files, GitCommitTree tree, String folder)
      throws InterruptedException {
    return SourceComparison.compare(release, files, tree, folder, List.of(), ProjectConfig.NONE);
  }
}
