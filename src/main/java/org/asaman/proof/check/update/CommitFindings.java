package org.asaman.proof.check.update;

import java.util.List;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.proof.result.VerificationFinding;

/// How an update differs from one commit.
///
/// @param files the files that the commit lacks, including the notes
/// @param problems the new problems with the repository
record CommitFindings(
    RepositoryChanges repository,
    List<VerificationFinding> files,
    List<RepositoryProblem> problems) {

  /// Compares the update with its usual commit, or with a commit on a branch that fits better.
  ///
  /// The search for that commit is slow, so a review searches only before it would stop the update.
  /// Other commands search first, because that costs less than the builds which it may save.
  static CommitFindings ofBestCommit(
      PackageUpdate update,
      RepositorySelector.Selection selection,
      CommitComparison usual,
      PreviousRelease previous,
      ParallelTasks.InterruptibleFunction<CommitComparison, List<VerificationFinding>> fileFinder)
      throws InterruptedException {
    ParallelTasks.InterruptibleFunction<CommitComparison, CommitFindings> evaluator =
        comparison -> {
          List<VerificationFinding> files = fileFinder.apply(comparison);
          RepositoryChanges repository =
              new RepositoryChanges(
                  selection,
                  comparison,
                  previous,
                  update.history().getsNote(),
                  comparison.findOutage());
          return new CommitFindings(
              repository, files, repository.findNewProblems(!areNotes(files)));
        };
    if (!update.isForReview()) {
      return evaluator.apply(usual.orBranchCommit(previous.toBaseline()));
    }
    CommitFindings findings = evaluator.apply(usual);
    if (findings.problems.isEmpty() && areNotes(findings.files)) {
      return findings;
    }
    CommitComparison best = usual.orBranchCommit(previous.toBaseline());
    return best.result().equals(usual.result()) ? findings : evaluator.apply(best);
  }

  private static boolean areNotes(List<VerificationFinding> findings) {
    return findings.stream().allMatch(VerificationFinding::isNote);
  }
}
