package org.asaman.proof.check.update;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.repository.ReleaseBaseline;
import org.asaman.proof.check.repository.RepositoryClaims;

/// Caches the comparisons of archives with their commits, so that the wheels of one release share
/// the comparison of its sdist. This class is not thread-safe.
final class CommitComparisons {
  private final ReleaseArchives archives;
  private final Map<Key, CommitComparison> comparisons = new HashMap<>();

  private record Key(DistributionFile source, RepositoryClaims repositories, boolean hasBaseline) {}

  CommitComparisons(ReleaseArchives archives) {
    this.archives = archives;
  }

  /// @param baseline the previous release, which the commit must not be older than; empty to allow
  ///   any commit
  CommitComparison compare(
      Release release,
      DistributionFile source,
      RepositoryClaims repositories,
      Optional<ReleaseBaseline> baseline)
      throws InterruptedException {
    Key key = new Key(source, repositories, baseline.isPresent());
    CommitComparison comparison = comparisons.get(key);
    if (comparison == null) {
      comparison =
          CommitComparison.of(archives, release, source, repositories)
              .orBranchCommit(archives, baseline);
      comparisons.put(key, comparison);
    }
    return comparison;
  }
}
