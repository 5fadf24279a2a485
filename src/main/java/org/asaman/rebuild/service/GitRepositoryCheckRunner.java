package org.asaman.rebuild.service;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.UncommittedFileInWheelDetector;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.repository.GitRepositoryCheck;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.git.GitRetryPolicy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.SdistCandidate;
import org.asaman.host.index.SdistFinder;
import org.asaman.rebuild.commit.SandboxedSourceBuilder;
import org.asaman.rebuild.commit.WheelBuiltFromCommitCheck;

/// Checks that a release matches its Git commit. Compares the files directly and, if builds are
/// enabled, also compares a wheel built from the commit.
final class GitRepositoryCheckRunner {
  private final PublishedDistributionFetcher fetcher;
  private final GitRepositoryCheck repositoryCheck;
  private final ProjectConfig config;

  /// One rebuilder per Python interpreter, or an empty list if this run does not build, as with
  /// `--quick`.
  private final List<PublishedWheelRebuilder> rebuilders;

  private final Map<GitRepositoryCheckResult.ComparedFile, CommitComparison> comparisonCache =
      new ConcurrentHashMap<>();

  /// The per-wheel checks that run after a release's files have been compared with its Git commit.
  ///
  /// @param uncommittedFileDetector detects whether a wheel installs sdist files that are not in
  ///   the commit
  /// @param buildComparer builds a wheel from the commit for comparison; empty if no build will run
  private record FollowUpChecks(
      UncommittedFileInWheelDetector uncommittedFileDetector,
      Optional<WheelBuiltFromCommitCheck> buildComparer) {}

  private record CommitComparison(
      GitRepositoryCheckResult repositoryResult, FollowUpChecks followUpChecks) {}

  GitRepositoryCheckRunner(
      SharedBuildResources host,
      WheelBuildService.RebuildSession session,
      VerifyOptions options,
      ProgressListener listener) {
    fetcher = new PublishedDistributionFetcher(host.store(), session.index());
    repositoryCheck =
        new GitRepositoryCheck(
            host.store(),
            session.index(),
            options.policy().config().repository(),
            host.environment(),
            listener,
            GitRetryPolicy.PERSISTENT);
    config = session.config();
    rebuilders = options.mayBuild() ? session.rebuilders() : List.of();
  }

  /// Compares the wheel's sdist with its Git commit, or the wheel itself if there is no sdist.
  ///
  /// @param sdistCheckResult the result of verifying the wheel against its sdist, which supplies
  ///   the settings for building the commit
  GitRepositoryCheckResult checkWheel(WheelToVerify wheel, WheelVerificationResult sdistCheckResult)
      throws InterruptedException {
    try {
      CommitComparison comparison =
          compareFilesWithCommit(wheel.release(), fetcher.findSdistOrWheel(wheel));
      List<VerificationFinding> additionalFindings =
          new ArrayList<>(
              findUncommittedFilesInWheel(
                  comparison.followUpChecks().uncommittedFileDetector(), wheel));
      if (comparison.followUpChecks().buildComparer().isPresent()) {
        WheelBuiltFromCommitCheck buildComparer = comparison.followUpChecks().buildComparer().get();
        additionalFindings.addAll(
            switch (sdistCheckResult.wheelComparison()) {
              case QuickVerificationResult _ -> List.of();
              case RebuildCheckResult _
                  when sdistCheckResult.hasCause(VerificationResultCause.FROM_COMMIT) ->
                  List.of(
                      VerificationFinding.of(FindingType.BROKEN_SDIST, buildComparer.fileName()));
              case VerificationNotRunResult _
                  when !sdistCheckResult.hasCause(VerificationResultCause.NO_SDIST) ->
                  buildComparer.createNotBuiltFinding("the wheel was not rebuilt");
              case VerificationNotRunResult _, RebuildCheckResult _ ->
                  buildComparer.compare(sdistCheckResult.localRebuild());
            });
      }
      return comparison.repositoryResult().withAddedFindings(additionalFindings);
    } catch (RuntimeException | StackOverflowError e) {
      return createErrorResult(
          VerificationErrorClassification.toReleaseProblem(wheel.release(), e));
    }
  }

  /// Returns the Git commit of the wheel's release as a buildable source. Returns empty if builds
  /// are disabled, or if there was a problem identifying or reading the commit.
  Optional<SourcePackage> findCommitSource(WheelToVerify wheel) throws InterruptedException {
    try {
      CommitComparison comparison =
          compareFilesWithCommit(wheel.release(), fetcher.findSdistOrWheel(wheel));
      return comparison
          .followUpChecks()
          .buildComparer()
          .filter(_ -> comparison.repositoryResult().problems().isEmpty())
          .map(buildComparer -> buildComparer.commitSource().get());
    } catch (RuntimeException | StackOverflowError _) {
      return Optional.empty(); // `checkWheel` reports this error.
    }
  }

  /// Compares the dependency's sdist with its Git commit. If the lock file allows several sdists,
  /// returns the worst result.
  GitRepositoryCheckResult checkSdists(DependencyToVerify dependency) throws InterruptedException {
    Release release = dependency.release();
    List<Hash> hashes = dependency.hashes();
    try {
      List<GitRepositoryCheckResult> repositoryResults = new ArrayList<>();
      for (SdistCandidate sdist :
          new SdistFinder(fetcher.index()).findPinned(release.name(), release.version(), hashes)) {
        Digest archiveDigest = fetcher.index().download(sdist.file(), hashes, fetcher.store());
        CommitComparison comparison =
            compareFilesWithCommit(
                release, sdist.file().withHash(Hash.sha256(archiveDigest.hash())));
        Optional<WheelBuiltFromCommitCheck> buildComparer =
            comparison.followUpChecks().buildComparer();
        List<VerificationFinding> buildFindings =
            buildComparer.isPresent()
                ? buildComparer.get().compare(LocalRebuildSummary.NONE)
                : List.of();
        repositoryResults.add(comparison.repositoryResult().withAddedFindings(buildFindings));
      }
      return Collections.max(
          repositoryResults,
          Comparator.comparing(GitRepositoryCheckResult::status)
              .thenComparingInt(result -> result.findings().size()));
    } catch (RuntimeException | StackOverflowError e) {
      return createErrorResult(VerificationErrorClassification.toReleaseProblem(release, e));
    }
  }

  void warnOfIgnoredAttestations() {
    repositoryCheck.warnOfIgnoredAttestations();
  }

  private List<VerificationFinding> findUncommittedFilesInWheel(
      UncommittedFileInWheelDetector uncommittedFileDetector, WheelToVerify wheel) {
    if (uncommittedFileDetector.findingsByContentHash().isEmpty()) {
      return List.of();
    }
    Path file =
        wheel instanceof WheelToVerify.OnDisk localWheel
            ? localWheel.path()
            : fetcher
                .store()
                .verifiedPath(
                    fetcher.download(
                        wheel.release().name(),
                        fetcher.findWheelAndSdist(wheel).wheel().orElseThrow()));
    try (WheelFileTree files =
        new WheelFileTree("the wheel of " + wheel.release().displayName(), file)) {
      return uncommittedFileDetector.findUncommittedFiles(files);
    }
  }

  private CommitComparison compareFilesWithCommit(Release release, DistributionFile file)
      throws InterruptedException {
    Digest archiveDigest = fetcher.findOrDownload(release.name(), file);
    GitRepositoryCheckResult.ComparedFile archiveId =
        new GitRepositoryCheckResult.ComparedFile(file.filename(), archiveDigest.hash());
    CommitComparison comparison = comparisonCache.get(archiveId);
    if (comparison == null) {
      Map<List<String>, FollowUpChecks> checksByCommitAndDirectory = new HashMap<>();
      GitRepositoryCheckResult repositoryResult =
          repositoryCheck.check(
              release,
              file,
              fetcher.store().verifiedPath(archiveDigest),
              (_, files, commit, projectDirectory) -> {
                ReleaseToCommitComparer.ComparisonResult fileComparison =
                    ReleaseToCommitComparer.compare(
                        release,
                        files,
                        commit,
                        projectDirectory,
                        SandboxedSourceBuilder.listFor(rebuilders, config));
                Optional<WheelBuiltFromCommitCheck> buildComparer =
                    rebuilders.stream()
                        .findFirst()
                        .map(rebuilder ->
                            WheelBuiltFromCommitCheck.readCommitSource(
                                commit, projectDirectory, release, rebuilder, config))
                        .map(commitSource ->
                            new WheelBuiltFromCommitCheck(
                                release,
                                file.filename(),
                                archiveDigest,
                                commitSource,
                                fileComparison.knownDifferences(),
                                rebuilders,
                                config));
                checksByCommitAndDirectory.put(
                    List.of(commit.commit(), projectDirectory),
                    new FollowUpChecks(fileComparison.uncommittedFileDetector(), buildComparer));
                return fileComparison;
              });
      FollowUpChecks followUpChecks =
          repositoryResult
              .source()
              .flatMap(source -> source.commit().map(id -> List.of(id, source.subdirectory())))
              .map(key -> Objects.requireNonNull(checksByCommitAndDirectory.get(key)))
              .orElse(new FollowUpChecks(UncommittedFileInWheelDetector.NONE, Optional.empty()));
      comparison =
          new CommitComparison(repositoryResult.withComparedFile(archiveId), followUpChecks);
      comparisonCache.put(archiveId, comparison);
    }
    return comparison;
  }

  private static GitRepositoryCheckResult createErrorResult(Problem problem) {
    boolean isTransient =
        VerificationErrorClassification.classify(problem).cause()
            == VerificationResultCause.NO_ANSWER;
    return GitRepositoryCheckResult.ofEarlyFailure(
        isTransient
            ? GitRepositoryCheckResult.ProblemReason.UNREACHABLE
            : GitRepositoryCheckResult.ProblemReason.UNREADABLE,
        ProblemFormatter.oneLine(problem));
  }
}
