package org.asaman.proof.check.update;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.proof.result.VerificationFindingDetail;

/// Decides which problems with an update's repository are new. Only new problems stop the update.
record RepositoryChanges(CommitComparison current, PreviousRelease previous) {
  /// @param hasUncommittedFiles whether the update installs a file that does not match its commit
  List<RepositoryProblem> findNewProblems(boolean hasUncommittedFiles) {
    if (current.differences().isEmpty()) {
      return findEvasion().stream().toList();
    }
    return current.result().problems().stream()
        .filter(problem ->
            switch (problem.reason()) {
              case OTHER_REPOSITORY ->
                  previous.compareWithCommit().filter(this::hasSameRepository).isEmpty();
              // Accept the closest commit if it has the same version and every installed file.
              case NO_COMMIT -> (hasUncommittedFiles || hasOtherVersion()) && !hadProblem(problem);
              case NOT_ON_BRANCH, TOO_LARGE, UNREADABLE -> !hadProblem(problem);
              // The other reasons say nothing about the content of the release.
              default -> false;
            })
        .toList();
  }

  /// Returns the problem that stops an update which could not be compared with any commit. An
  /// attacker could evade the comparison on purpose, for example by naming another repository or by
  /// deleting the previous release.
  private Optional<RepositoryProblem> findEvasion() {
    RepositoryProblem problem = current.result().problems().getLast();
    if (problem.repositoryNotFound() && isNamedBySettings()) {
      return Optional.of(problem);
    }
    Optional<RepositoryProblem> answeredProblem =
        Optional.of(problem).filter(_ -> !problem.isUnanswered());
    if (previous.version().isEmpty()) {
      return answeredProblem.filter(
          _ -> current.has(ProblemReason.NO_COMMIT) || current.has(ProblemReason.UNREADABLE));
    }
    if (previous.compareWithCommit().isEmpty()) {
      return answeredProblem;
    }
    CommitComparison old = previous.compareWithCommit().orElseThrow();
    if (old.differences().isEmpty()) {
      return Optional.empty();
    }
    return hasSameRepository(old) || current.has(ProblemReason.UNREADABLE)
        ? answeredProblem
        : Optional.of(
            new RepositoryProblem(
                ProblemReason.OTHER_REPOSITORY,
                old.release().version() + " names " + old.remote().orElseThrow()));
  }

  /// Returns why the release was not compared with a commit, or only in part.
  Optional<RepositoryProblem> findObstacle() {
    List<RepositoryProblem> problems = current.result().problems();
    Optional<RepositoryProblem> unanswered =
        problems.stream().filter(RepositoryProblem::isUnanswered).findFirst();
    if (current.differences().isPresent() || unanswered.isPresent()) {
      return unanswered;
    }
    // If the previous release's code host did not answer, report that first, because it leaves open
    // whether the repository has changed.
    return previous.compareWithCommit().stream()
        .flatMap(old -> old.result().problems().stream())
        .filter(RepositoryProblem::isUnanswered)
        .findFirst()
        .or(() -> Optional.of(problems.getLast()));
  }

  private boolean hasSameRepository(CommitComparison old) {
    return old.remote()
        .map(GitRemote::canonicalUrl)
        .equals(current.remote().map(GitRemote::canonicalUrl));
  }

  private boolean hadProblem(RepositoryProblem problem) {
    return previous.compareWithCommit().filter(old -> old.has(problem.reason())).isPresent();
  }

  private boolean isNamedBySettings() {
    return current.result().source().stream()
        .anyMatch(
            source -> source.urlSource() == GitRepositoryCheckResult.RepositoryUrlSource.SETTINGS);
  }

  private boolean hasOtherVersion() {
    return current.result().findings().stream()
        .flatMap(finding -> finding.messageDetail().stream())
        .anyMatch(detail ->
            detail instanceof VerificationFindingDetail.ChangedDeclaration declaration
                && declaration
                    .reason()
                    .filter(reason -> reason.code() == ReasonCode.OTHER_VERSION)
                    .isPresent());
  }
}
