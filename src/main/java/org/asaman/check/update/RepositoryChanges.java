package org.asaman.check.update;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.repository.ReleaseGitTagMatcher;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.check.update.RepositorySelector.Basis;
import org.asaman.check.update.RepositorySelector.Selection;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFindingDetail;

/// Collects the facts on an update's repository and commit, and on those of the old release.
///
/// @param reachedHosts see [PackageHistory#reachedHosts]
/// @param outage the error of the selected repository's host, if it did not answer
record RepositoryChanges(
    Selection selection,
    CommitComparison current,
    PreviousRelease previous,
    Optional<Set<String>> reachedHosts,
    Optional<RepositoryProblem> outage) {
  /// Creates the result for an update whose sdist or wheel cannot be downloaded, as when its
  /// release was deleted. The result carries the previous release's repository, so that the next
  /// update is still compared with it.
  static RepositoryChanges ofUnreadable(
      PackageUpdate update, PreviousRelease previous, ReleaseArchives archives, Problem cause) {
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
            archives,
            new GitRepositoryCheckResult(
                source, List.of(problem), List.of(), List.of(), Optional.empty())),
        previous,
        update.history().reachedHosts(),
        Optional.empty());
  }

  /// Whether the project has really moved to this repository: the commit is on a branch, declares
  /// the project's name, and is newer than the previous release. It must also have the project's
  /// own tag, be attested or declare this exact version, because the repository could hold an
  /// outdated copy, such as one that another project vendors.
  boolean continuesProject() throws InterruptedException {
    SourceRevision source =
        current.result().source().filter(found -> found.branch().isPresent()).orElse(null);
    if (source == null
        || current.differences().filter(ComparisonResult::declaresProject).isEmpty()
        || (source
                .tag()
                .filter(tag ->
                    new ReleaseGitTagMatcher(current.release())
                        .isOwnTag(tag, source.subdirectory().isEmpty()))
                .isEmpty()
            && source.urlSource() != RepositoryUrlSource.ATTESTATION
            && !current.declaresVersion())) {
      return false;
    }
    Optional<Instant> time = current.readCommitTime();
    return time.isPresent() && previous.precedes(time.get());
  }

  /// Collects the facts.
  List<Observation> collect() {
    List<Observation> observations = new ArrayList<>();
    selection.change().map(this::describeChange).ifPresent(observations::add);
    findUnconfirmedRepository()
        .ifPresent(problem ->
            observations.add(Observation.of(problem, Set.of(Fact.UNCONFIRMED_REPOSITORY))));
    if (outage.isPresent()) {
      observations.add(
          Observation.of(
              outage.get(),
              Set.of(isPostponed() ? Fact.CHECK_IS_POSTPONED : Fact.HOST_DID_NOT_ANSWER)));
    } else if (current.differences().isPresent()) {
      observations.add(Observation.of(Set.of(Fact.HAS_COMMIT)));
      current
          .result()
          .problems()
          .forEach(problem -> describeCommit(problem).ifPresent(observations::add));
      findOlderCommit()
          .ifPresent(
              problem -> observations.add(Observation.of(problem, Set.of(Fact.HAS_OLDER_COMMIT))));
    } else if (selection.change().isEmpty()) {
      observations.add(describeMissingCommit(current.result().problems().getLast()));
    }
    return observations;
  }

  /// Whether the run may go on although the code host is down, because the project has never
  /// reached that host. If the project reaches other hosts, the repository must also be confirmed,
  /// or the uploader could name a host that is down or blocked.
  private boolean isPostponed() {
    return outage.isPresent()
        && reachedHosts
            .filter(reached ->
                selection.candidates().remotes().stream()
                    .flatMap(remote -> remote.host().stream())
                    .noneMatch(reached::contains))
            .filter(reached ->
                reached.isEmpty() || (selection.basis() != Basis.UPDATE && isConfirmed()))
            .isPresent();
  }

  private Observation describeChange(RepositoryProblem change) {
    Set<Fact> facts = EnumSet.of(isSourceUnread() ? Fact.SOURCE_IS_GONE : Fact.CHANGES_REPOSITORY);
    Fact.HOST_DID_NOT_ANSWER.addIf(change.isUnanswered(), facts);
    // The run that repeats the check reports the change, unless the check comment would save a
    // repository from the update's own metadata.
    Fact.CHECK_IS_POSTPONED.addIf(isPostponed() && selection.basis() != Basis.UPDATE, facts);
    return Observation.of(change, facts);
  }

  /// Describes a problem with the commit that was compared. Returns empty for one that says nothing
  /// about the content of the release.
  private Optional<Observation> describeCommit(RepositoryProblem problem) {
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    switch (problem.reason()) {
      case NO_COMMIT -> {
        facts.add(Fact.HAS_INEXACT_COMMIT);
        Fact.COMMIT_HAS_OTHER_VERSION.addIf(hasOtherVersion(), facts);
      }
      case NOT_ON_BRANCH, TOO_LARGE, UNREADABLE -> facts.add(Fact.HAS_DOUBTFUL_COMMIT);
      default -> {
        return Optional.empty();
      }
    }

    return Optional.of(Observation.of(problem, facts));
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

  /// Describes an update that could not be compared with any commit.
  private Observation describeMissingCommit(RepositoryProblem problem) {
    Set<Fact> facts = EnumSet.of(Fact.HAS_NO_COMMIT);
    Fact.CONFIGURED_REPOSITORY_IS_GONE.addIf(
        problem.repositoryNotFound() && selection.basis() == Basis.SETTINGS, facts);
    Fact.REPOSITORY_HAS_VANISHED.addIf(
        problem.repositoryNotFound()
            && previous.wasUsed()
            && (selection.basis() == Basis.PREVIOUS_RELEASE
                || selection.basis() == Basis.SAME_OWNER)
            && previous.evidence() != RepositoryEvidence.NOT_FOUND
            && previous.evidence() != RepositoryEvidence.UNCONFIRMED,
        facts);
    Fact.IS_FIRST_RELEASE.addIf(previous.version().isEmpty(), facts);
    Fact.HAS_NOTHING_TO_SEARCH.addIf(
        !current.has(ProblemReason.NO_COMMIT) && !current.has(ProblemReason.UNREADABLE), facts);
    Fact.OLD_HAD_NO_COMMIT.addIf(
        previous.version().isPresent()
            && !problem.isUnanswered()
            && !previous.mayBeReplaced()
            && hadNoCommit(),
        facts);
    return Observation.of(problem, facts);
  }

  /// Whether the old release named no repository, or matched no commit in it.
  private boolean hadNoCommit() {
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
