package org.asaman.proof.check.update;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.commit.ReleaseToCommitComparer;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.repository.GitRepositoryCheck;
import org.asaman.proof.check.repository.RepositoryClaims;
import org.asaman.proof.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;

/// The comparison of one sdist or wheel with the git commit of its release. Creating it runs no
/// build. [#compare] can reopen the commit later, to compare other files or to build it.
///
/// @param candidates the repositories to try
/// @param byCommit the result for each commit that was tried, keyed by commit ID and directory
record CommitComparison(
    Supplier<GitRepositoryCheck> repositories,
    Release release,
    DistributionFile file,
    Path archive,
    RepositoryClaims candidates,
    GitRepositoryCheckResult result,
    Map<List<String>, ComparisonResult> byCommit) {
  static CommitComparison of(
      Supplier<GitRepositoryCheck> repositories,
      PublishedDistributionFetcher fetcher,
      Release release,
      DistributionFile file,
      RepositoryClaims candidates)
      throws InterruptedException {
    Digest digest = fetcher.findOrDownload(release.name(), file);
    Path archive = fetcher.store().verifiedPath(digest);
    Map<List<String>, ComparisonResult> byCommit = new HashMap<>();
    GitRepositoryCheckResult result;
    try {
      result =
          candidates.repositories().isEmpty()
              ? GitRepositoryCheckResult.ofEarlyFailure(
                  candidates.isEmpty()
                      ? ProblemReason.NO_REPOSITORY
                      : ProblemReason.HOST_NOT_ALLOWED,
                  candidates.disallowedUrl().orElse(""))
              : repositories
                  .get()
                  .check(
                      release,
                      file,
                      archive,
                      Optional.of(candidates.repositories()),
                      (_, files, commit, directory) -> {
                        ComparisonResult comparison =
                            compareWithoutBuild(release, files, commit, directory);
                        byCommit.put(List.of(commit.commit(), directory), comparison);
                        return comparison;
                      });
    } catch (MachineSetupException e) {
      result =
          GitRepositoryCheckResult.ofEarlyFailure(
              ProblemReason.UNREACHABLE, String.valueOf(e.getMessage()));
    }
    return new CommitComparison(
        repositories,
        release,
        file,
        archive,
        candidates,
        result.withComparedFile(
            new GitRepositoryCheckResult.ComparedFile(file.filename(), digest.hash())),
        byCommit);
  }

  private static ComparisonResult compareWithoutBuild(
      Release release, SdistOrWheelWithGitBlobIds files, GitCommitTree commit, String directory)
      throws InterruptedException {
    return ReleaseToCommitComparer.compare(
        release, files, commit, directory, List.of(), ProjectConfig.NONE);
  }

  /// Returns how the files differ from the commit, or empty if no commit was found.
  Optional<ComparisonResult> differences() {
    return commitKey().map(byCommit::get);
  }

  private Optional<List<String>> commitKey() {
    return result
        .source()
        .flatMap(source -> source.commit().map(id -> List.of(id, source.subdirectory())));
  }

  /// Returns the error of a host that did not answer. A release can cause errors that look the
  /// same, so an error counts only if it came before any comparison, and the host still does not
  /// answer.
  Optional<RepositoryProblem> findOutage() {
    return result.problems().stream()
        .filter(RepositoryProblem::isUnanswered)
        .findFirst()
        .filter(_ ->
            byCommit.isEmpty()
                && (result.source().isEmpty()
                    || !repositories.get().isReachable(candidates.remotes().getFirst())));
  }

  boolean has(ProblemReason reason) {
    return result.problems().stream().anyMatch(problem -> problem.reason() == reason);
  }

  /// Compares other files with the same commit, such as a wheel of the release. Returns empty if
  /// the commit cannot be read again.
  ///
  /// @param builders used to build the commit if some files differ; pass an empty list to skip that
  Optional<ComparisonResult> compare(
      SdistOrWheelWithGitBlobIds otherFiles,
      List<PublishedWheelRebuilder> builders,
      ProjectConfig config)
      throws InterruptedException {
    return readCommit((commit, directory) ->
        ReleaseToCommitComparer.compare(release, otherFiles, commit, directory, builders, config));
  }

  /// Reads from a commit while its repository is open.
  interface CommitReader<T> {
    T read(GitCommitTree commit, String directory) throws InterruptedException;
  }

  /// Opens the commit again. Returns empty if that fails.
  <T> Optional<T> readCommit(CommitReader<T> reader) throws InterruptedException {
    AtomicReference<T> value = new AtomicReference<>();
    GitRepositoryCheckResult _ =
        repositories
            .get()
            .check(
                release,
                file,
                archive,
                Optional.of(candidates.repositories()),
                (_, files, commit, directory) -> {
                  List<String> key = List.of(commit.commit(), directory);
                  if (value.get() == null && commitKey().equals(Optional.of(key))) {
                    value.set(reader.read(commit, directory));
                  }
                  ComparisonResult earlier = byCommit.get(key);
                  return earlier != null
                      ? earlier
                      : compareWithoutBuild(release, files, commit, directory);
                });
    return Optional.ofNullable(value.get());
  }
}
