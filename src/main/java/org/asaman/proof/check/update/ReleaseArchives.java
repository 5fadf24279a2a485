package org.asaman.proof.check.update;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.commit.WheelAndSdistBuilder;
import org.asaman.proof.check.repository.ReleaseBaseline;
import org.asaman.proof.check.repository.RepositoryClaims;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;

/// Opens the wheels and sdists of one package and compares them with their commits, each only once,
/// so that the wheels of a release share the work on its sdist. This class is not thread-safe.
final class ReleaseArchives implements AutoCloseable {
  private final ProjectName name;
  private final UpdateCheck.Resources resources;
  private final Map<List<Object>, SdistOrWheelWithGitBlobIds> openFiles = new HashMap<>();
  private final Map<List<Object>, CommitComparison> comparisons = new HashMap<>();

  ReleaseArchives(ProjectName name, UpdateCheck.Resources resources) {
    this.name = name;
    this.resources = resources;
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
    return open(file.filename(), resources.store().verifiedPath(download(file)));
  }

  SdistOrWheelWithGitBlobIds open(String fileName, Path file) {
    return openFiles.computeIfAbsent(
        List.of(fileName, file),
        _ -> SdistOrWheelWithGitBlobIds.read(fileName, file, resources.store()));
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
          CommitComparison.of(this, release, source, repositories).orBranchCommit(this, baseline);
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
      PublishedWheelRebuilder.RebuiltWheel wheel =
          WheelAndSdistBuilder.buildWheelOf(
              release,
              sdist,
              download(sdist),
              resources.builders().get().getFirst(),
              resources.config());
      return Optional.of(open(wheel.fileName(), resources.store().verifiedPath(wheel.digest())));
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return Optional.empty();
    }
  }

  /// Closes the open wheels to save resources, because a release can have a hundred. The sdist
  /// stays open.
  void closeWheels() {
    openFiles.values().stream()
        .filter(SdistOrWheelWithGitBlobIds::isWheel)
        .forEach(SdistOrWheelWithGitBlobIds::close);
    openFiles.values().removeIf(SdistOrWheelWithGitBlobIds::isWheel);
  }

  @Override
  public void close() {
    openFiles.values().forEach(SdistOrWheelWithGitBlobIds::close);
  }
}
