package org.asaman.check.update;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.check.commit.ReleaseToCommitComparer;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.BranchCommitMatcher;
import org.asaman.check.repository.GitRepositoryCheck;
import org.asaman.check.repository.ReleaseBaseline;
import org.asaman.check.repository.ReleaseGitTagMatcher;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCommit;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitRefs;
import org.asaman.host.index.DistributionFile;

/// The comparison of one sdist or wheel with the git commit of its release. Creating it runs no
/// build. [#compare] can read the commit later, to compare other files or to build it.
///
/// @param candidates the repositories to try
/// @param byCommit the result for each commit that was tried, keyed by commit ID and directory
record CommitComparison(
    ReleaseArchives archives,
    Release release,
    DistributionFile file,
    RepositoryClaims candidates,
    GitRepositoryCheckResult result,
    Map<List<String>, ComparedCommit> byCommit) {
  /// How the archive differs from one commit.
  ///
  /// @param tag the tag that the commit was assumed to have in the comparison
  record ComparedCommit(ComparisonResult differences, Optional<String> tag) {}

  static CommitComparison of(
      ReleaseArchives archives, Release release, DistributionFile file, RepositoryClaims candidates)
      throws InterruptedException {
    Digest digest = archives.download(file);
    Map<List<String>, ComparedCommit> byCommit = new HashMap<>();
    GitRepositoryCheckResult result;
    try {
      result =
          candidates.repositories().isEmpty()
              ? GitRepositoryCheckResult.ofEarlyFailure(
                  candidates.isEmpty()
                      ? ProblemReason.NO_REPOSITORY
                      : ProblemReason.HOST_NOT_ALLOWED,
                  candidates.disallowedUrl().orElse(""))
              : archives
                  .resources()
                  .repositories()
                  .get()
                  .checkIn(
                      archives.clones(),
                      candidates.repositories(),
                      release,
                      file,
                      archives.open(file),
                      (_, files, commit, directory) -> {
                        ComparisonResult comparison =
                            ReleaseToCommitComparer.compareWithoutBuild(
                                release, files, commit, directory);
                        byCommit.put(
                            List.of(commit.commit(), directory),
                            new ComparedCommit(comparison, commit.tag()));
                        return comparison;
                      });
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      result =
          GitRepositoryCheckResult.ofEarlyFailure(
              ProblemReason.UNREADABLE, ProblemFormatter.oneLine(e.problem()));
    }
    return new CommitComparison(
        archives,
        release,
        file,
        candidates,
        result.withComparedFile(
            new GitRepositoryCheckResult.ComparedFile(file.filename(), digest.hash())),
        byCommit);
  }

  /// Creates a failed comparison, for an update whose sdist or wheel could not be downloaded.
  static CommitComparison ofUnread(
      PackageUpdate update, ReleaseArchives archives, GitRepositoryCheckResult failure) {
    DistributionFile file = update.source();
    return new CommitComparison(
        archives,
        update.release(),
        file,
        RepositoryClaims.NONE,
        failure.withComparedFile(
            new GitRepositoryCheckResult.ComparedFile(file.filename(), file.sha256().orElse(""))),
        Map.of());
  }

  /// Searches the branches for a commit that matches the archive better, and returns the comparison
  /// with it. Returns `this` if there is none.
  ///
  /// @param baseline the previous release, which the commit must not be older than; empty to allow
  ///   any commit
  CommitComparison orBranchCommit(Optional<ReleaseBaseline> baseline) throws InterruptedException {
    if (differences().isEmpty() || !BranchCommitMatcher.mayImprove(result)) {
      return this;
    }
    return BranchCommitMatcher.search(
            openClone(), release, file, archives.open(file), result, baseline)
        .map(match ->
            new CommitComparison(
                archives,
                release,
                file,
                candidates,
                match.result(),
                Map.of(
                    commitKey(match.result()).orElseThrow(),
                    new ComparedCommit(match.differences(), Optional.of(match.assumedTag())))))
        .orElse(this);
  }

  /// Returns how the files differ from the commit, or empty if no commit was found.
  Optional<ComparisonResult> differences() {
    return commitKey(result).map(byCommit::get).map(ComparedCommit::differences);
  }

  Optional<String> commitId() {
    return result.source().flatMap(GitRepositoryCheckResult.SourceRevision::commit);
  }

  Optional<Instant> readCommitTime() throws InterruptedException {
    return readCommit((commit, _) -> commit.time());
  }

  /// Returns whether the commit is older or newer than the commit of the previous release.
  ReleaseBaseline.Order compareWith(ReleaseBaseline baseline) {
    CachedGitClone clone = openClone();
    GitRefs refs = clone.refs();
    boolean isOwnCommit =
        result
                .source()
                .orElseThrow()
                .tag()
                .filter(tag ->
                    new ReleaseGitTagMatcher(release)
                        .isTagAfter(tag, baseline.release(), refs.tags()))
                .isPresent()
            || declaresVersion();
    return commitId()
        .flatMap(clone::findCommit)
        .map(commit -> baseline.compare(clone, refs, commit, isOwnCommit))
        .orElse(ReleaseBaseline.Order.UNKNOWN);
  }

  /// Whether the commit itself declares the release's version.
  boolean declaresVersion() {
    return differences()
        .flatMap(ComparisonResult::declaredVersion)
        .flatMap(Version::tryParse)
        .filter(release.version()::equals)
        .isPresent();
  }

  private static Optional<List<String>> commitKey(GitRepositoryCheckResult result) {
    return result
        .source()
        .flatMap(source -> source.commit().map(id -> List.of(id, source.subdirectory())));
  }

  /// Returns the error if the repository's host, such as GitHub, is down. A malicious uploader
  /// could provoke timeouts to skip the check, so this returns empty if a commit was already
  /// compared, or if only this repository fails.
  Optional<RepositoryProblem> findOutage() {
    return result.problems().stream()
        .filter(RepositoryProblem::isUnanswered)
        .findFirst()
        .filter(_ -> byCommit.isEmpty() && openClone().isServerDown());
  }

  boolean has(ProblemReason reason) {
    return GitRepositoryCheck.hasProblem(result, reason);
  }

  /// Compares other files with the same commit, such as a wheel of the release. Returns empty if
  /// the commit cannot be read again.
  ///
  /// @param builders used to build the commit if some files differ; pass an empty list to skip that
  Optional<ComparisonResult> compare(
      SdistOrWheelWithGitBlobIds otherFiles, List<SourceBuilder> builders)
      throws InterruptedException {
    return readCommit((commit, directory) ->
        ReleaseToCommitComparer.compare(release, otherFiles, commit, directory, builders));
  }

  interface CommitReader<T> {
    T read(GitCommitTree commit, String projectDirectory) throws InterruptedException;
  }

  /// Passes the compared commit to `reader`. Returns empty if no commit was found, or it cannot be
  /// read.
  <T> Optional<T> readCommit(CommitReader<T> reader) throws InterruptedException {
    ComparedCommit compared = commitKey(result).map(byCommit::get).orElse(null);
    if (compared == null) {
      return Optional.empty();
    }
    try {
      CachedGitClone clone = openClone();
      Optional<GitCommit> commit = commitId().flatMap(clone::findCommit);
      String directory = result.source().orElseThrow().subdirectory();
      return commit.isEmpty()
          ? Optional.empty()
          : Optional.of(reader.read(clone.openTree(commit.get(), compared.tag()), directory));
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return Optional.empty();
    }
  }

  /// Returns the branches and tags of the repository in which the commit was found.
  Optional<GitRefs> findRefs() {
    return ExceptionTranslator.tryGet(openClone()::refs);
  }

  private CachedGitClone openClone() {
    String url = result.source().orElseThrow().repositoryUrl();
    return candidates.remotes().stream()
        .filter(remote -> remote.toString().equals(url))
        .findFirst()
        .map(archives.clones()::open)
        .orElseThrow();
  }
}
