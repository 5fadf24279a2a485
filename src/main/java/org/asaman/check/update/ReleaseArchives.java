package org.asaman.check.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.compare.filetree.OpenArchives;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.ReleaseBaseline;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.host.git.OpenClones;
import org.asaman.host.index.DistributionFile;

/// Opens the wheels and sdists of one package and compares them with their commits, each only once,
/// so that all checks and wheels of a release share the work. This class is not thread-safe.
public final class ReleaseArchives implements AutoCloseable {
  private final ProjectName name;
  private final UpdateCheck.Resources resources;
  private final OpenArchives files;
  private final OpenClones clones;
  private final Map<List<Object>, CommitComparison> comparisons = new HashMap<>();

  ReleaseArchives(ProjectName name, UpdateCheck.Resources resources) {
    this.name = name;
    this.resources = resources;
    this.files = new OpenArchives(resources.store());
    this.clones = new OpenClones(() -> resources.repositories().get().cloneCache());
  }

  public OpenArchives files() {
    return files;
  }

  OpenClones clones() {
    return clones;
  }

  UpdateCheck.Resources resources() {
    return resources;
  }

  Digest download(DistributionFile file) {
    return resources.fetcher().findOrDownload(name, file);
  }

  /// Opens a file of the previous release. Returns empty if it is unreadable, so that the update is
  /// judged as if the file did not exist.
  Optional<SdistOrWheelWithGitBlobIds> openIfReadable(DistributionFile file) {
    return ExceptionTranslator.tryGetUnlessTransient(() -> open(file));
  }

  SdistOrWheelWithGitBlobIds open(DistributionFile file) {
    return files.open(file.filename(), download(file));
  }

  /// Finds the commit that matches `source` best, and compares the two.
  ///
  /// @param baseline the previous release, which the commit must not be older than; empty to allow
  ///   any commit
  CommitComparison compareWithCommit(
      Release release,
      DistributionFile source,
      RepositoryClaims repositories,
      Optional<ReleaseBaseline> baseline)
      throws InterruptedException {
    List<Object> key = List.of(source, repositories, baseline.isPresent());
    CommitComparison comparison = comparisons.get(key);
    if (comparison == null) {
      comparison =
          CommitComparison.of(this, release, source, repositories).orBranchCommit(baseline);
      comparisons.put(key, comparison);
    }
    return comparison;
  }

  /// Returns the errors of the code hosts that did not answer in any comparison so far.
  Stream<RepositoryProblem> listUnanswered() {
    return comparisons.values().stream()
        .flatMap(comparison -> comparison.result().problems().stream())
        .filter(RepositoryProblem::isUnanswered);
  }

  /// Builds a wheel. Returns empty if the build fails, or this run builds nothing.
  Optional<SdistOrWheelWithGitBlobIds> build(Release release, DistributionFile sdist)
      throws InterruptedException {
    if (!resources.canBuild()) {
      return Optional.empty();
    }
    try {
      SourceBuilder.Wheel wheel =
          resources
              .builders()
              .get()
              .getFirst()
              .buildWheelFromSdist(release, sdist, download(sdist));
      return Optional.of(files.open(wheel.fileName(), wheel.digest()));
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    clones.close();
    files.close();
  }
}
