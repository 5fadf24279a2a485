package org.asaman.proof.check.update;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.proof.check.repository.RepositoryClaims;
import org.asaman.proof.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.proof.check.update.RepositorySelector.Basis;
import org.asaman.proof.check.update.RepositorySelector.Selection;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.proof.result.GitRepositoryCheckResult.SourceRevision;
import org.asaman.proof.result.VerificationFindingDetail;

/// Decides which problems with an update's repository are new. Only new problems stop the update.
///
/// @param writesComment whether asaman will save an outage in a comment in the generated
///   requirements file, so that a later run repeats the check
/// @param outage the error of the selected repository's host, if it did not answer
record RepositoryChanges(
    Selection selection,
    CommitComparison current,
    PreviousRelease previous,
    boolean writesComment,
    Optional<RepositoryProblem> outage) {
  /// Creates the result that stops an update whose sdist or wheel cannot be downloaded, as when its
  /// release was deleted. The result carries the previous release's repository, so that the next
  /// update is still compared with it.
  static RepositoryChanges ofUnreadable(
      PackageUpdate update,
      PreviousRelease previous,
      UpdateCheck.Resources resources,
      Problem cause) {
    RepositoryProblem problem =
        new RepositoryProblem(ProblemReason.UNREADABLE, ProblemFormatter.oneLine(cause));
    Optional<SourceRevision> source =
        previous
            .version()
            .flatMap(_ -> previous.repositories())
            .flatMap(claims -> claims.remotes().stream().findFirst())
            .map(remote ->
                SourceRevision.of(remote.toString(), RepositoryUrlSource.EARLIER_RELEASE));
    return new RepositoryChanges(
        new Selection(RepositoryClaims.NONE, Basis.UPDATE, Optional.of(problem)),
        CommitComparison.ofUnread(
            update,
            resources.repositories(),
            new GitRepositoryCheckResult(
                source, List.of(problem), List.of(), List.of(), Optional.empty())),
        previous,
        update.history().writesComment(),
        Optional.empty());
  }

  /// Whether the project has really moved to this repository: the commit is on a branch, declares
  /// the project's name, and is newer than the previous release. It must also be tagged, attested
  /// or declare this exact version, because the repository could be an outdated copy with one
  /// recent commit.
  boolean continuesProject() throws InterruptedException {
    SourceRevision source =
        current.result().source().filter(found -> found.branch().isPresent()).orElse(null);
    ComparisonResult comparison =
        current.differences().filter(ComparisonResult::declaresProject).orElse(null);
    if (source == null
        || comparison == null
        || (source.tag().isEmpty()
            && source.urlSource() != RepositoryUrlSource.ATTESTATION
            && comparison
                .declaredVersion()
                .flatMap(Version::tryParse)
                .filter(current.release().version()::equals)
                .isEmpty())) {
      return false;
    }
    Optional<Instant> time = current.readCommitTime();
    return time.isPresent() && previous.precedes(time.get());
  }

  /// Returns the problems with the repository that stop this update.
  ///
  /// @param hasUncommittedFiles whether the update installs a file that does not match its commit
  List<RepositoryProblem> findNewProblems(boolean hasUncommittedFiles) {
    if (outage.isPresent()) {
      // The host is down, so only a change of repository can stop the update. If a later run will
      // repeat the check (`writesComment`), let that run report the change, unless the repository
      // came from the update's own metadata.
      return selection
          .change()
          .filter(_ -> !writesComment || selection.basis() == Basis.UPDATE)
          .stream()
          .toList();
    }
    if (current.differences().isEmpty()) {
      return selection.change().or(this::findEvasion).stream().toList();
    }
    return Stream.of(
            selection.change().stream(),
            current.result().problems().stream()
                .filter(problem ->
                    switch (problem.reason()) {
                      // No commit matches exactly. That is a problem if the closest commit declares
                      // another version, or if it lacks an installed file and the previous release
                      // did match a commit.
                      case NO_COMMIT ->
                          hasOtherVersion() || (hasUncommittedFiles && !hadProblem(problem));
                      case NOT_ON_BRANCH, TOO_LARGE, UNREADABLE -> !hadProblem(problem);
                      // The other reasons say nothing about the content of the release.
                      default -> false;
                    }),
            findOlderCommit().stream())
        .flatMap(problems -> problems)
        .toList();
  }

  /// Returns a problem if the update's commit is older than the previous release's, or if the old
  /// commit is unknown because that release was deleted, as an uploader could do to hide it. Skips
  /// a repository that only the update declares, because it need not contain the old commit.
  private Optional<RepositoryProblem> findOlderCommit() {
    return previous
        .toBaseline()
        .filter(_ -> selection.basis() != Basis.UPDATE && !previous.isLeftByDowngrade())
        .flatMap(old ->
            switch (current.compareWith(old)) {
              case FOLLOWS -> Optional.<String>empty();
              case OLDER ->
                  Optional.of("it may lack a fix that " + old.release().version() + " has");
              case UNKNOWN ->
                  Optional.of(
                          "it may be, as "
                              + old.release().version()
                              + " has no tag, and the index no longer has it")
                      .filter(_ -> !previous.hasSource());
            })
        .map(detail -> new RepositoryProblem(ProblemReason.OLDER_COMMIT, detail));
  }

  /// Whether the repository can be trusted: the user's settings give it, or an earlier release that
  /// the update's uploader cannot have forged declares it.
  boolean isConfirmed() {
    return switch (selection.basis()) {
      case SETTINGS -> true;
      case PREVIOUS_RELEASE, SAME_OWNER ->
          findUnconfirmedRepository().isEmpty() && previous.confirms(selection.candidates());
      // A change of repository stops the update, so it is confirmed once the user accepts it.
      case UPDATE -> selection.change().isPresent();
    };
  }

  /// Returns the problem that stops an update which could not be compared with any commit. An
  /// uploader can prevent the comparison on purpose, so the problem is usually ignored only if the
  /// previous release had no commit either.
  private Optional<RepositoryProblem> findEvasion() {
    RepositoryProblem problem = current.result().problems().getLast();
    return Optional.of(problem).filter(_ -> !isExcused(problem));
  }

  private boolean isExcused(RepositoryProblem problem) {
    if (problem.isUnanswered()
        || (problem.repositoryNotFound() && selection.basis() == Basis.SETTINGS)) {
      return false;
    }
    if (previous.version().isEmpty()) {
      return !current.has(ProblemReason.NO_COMMIT) && !current.has(ProblemReason.UNREADABLE);
    }
    return selection.basis() == Basis.UPDATE
        || (previous.evidence() != RepositoryEvidence.COMPARED
            && previous.hasSource()
            && previous
                .compareWithCommit()
                .filter(old -> old.differences().isEmpty() && !old.result().isUnreachable())
                .isPresent());
  }

  /// Returns the reason why the release is `unchecked`: its host is down, its repository is
  /// unconfirmed, or no commit was found.
  Optional<RepositoryProblem> findObstacle() {
    return outage
        .or(this::findUnconfirmedRepository)
        .or(() ->
            current.differences().isPresent()
                ? Optional.empty()
                : Optional.of(current.result().problems().getLast()));
  }

  /// Returns a problem if the package had no repository until an update declared this one. It may
  /// belong to a malicious uploader, so a match with it proves nothing. This lasts for later
  /// releases too, until the user adds it to the settings or accepts a move.
  private Optional<RepositoryProblem> findUnconfirmedRepository() {
    boolean isUnconfirmed =
        switch (selection.basis()) {
          case SETTINGS -> false;
          case PREVIOUS_RELEASE, SAME_OWNER ->
              previous.evidence() == RepositoryEvidence.UNCONFIRMED;
          case UPDATE ->
              previous.version().isPresent()
                  && selection.change().isEmpty()
                  && !selection.candidates().repositories().isEmpty();
        };
    return Optional.of(new RepositoryProblem(ProblemReason.NEW_REPOSITORY, ""))
        .filter(_ -> isUnconfirmed);
  }

  boolean isSourceUnread() {
    return selection
        .change()
        .filter(problem -> problem.reason() == ProblemReason.UNREADABLE)
        .isPresent();
  }

  private boolean hadProblem(RepositoryProblem problem) {
    return previous.compareWithCommit().filter(old -> old.has(problem.reason())).isPresent();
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
