package org.asaman.sync.update;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.check.repository.ReleaseRepositoryFinder;
import org.asaman.check.repository.RepositoryClaims;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRemote;
import org.asaman.host.index.DistributionFile;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.CheckComment.Scope;
import org.asaman.sync.verifiedfile.CheckComment.Status;

/// Creates the `# checked:` or `# unchecked:` comment that the verified file (`verified-*.txt`)
/// gets for a new release. Each method takes the planned wheels of one release.
record CheckCommentFactory(ProjectUpdateCheck check, UpdateBaseline baseline) {
  CheckComment ofResult(List<PlannedWheel> wheels, UpdateCheckResult result) {
    Optional<SourceRevision> source = result.comparison().source();
    Status status = result.obstacle().map(CheckCommentFactory::toStatus).orElse(Status.COMPARED);
    CheckComment comment =
        create(wheels, status)
            .withSource(
                source.map(SourceRevision::repositoryUrl), source.flatMap(SourceRevision::commit));
    return result.sourceDiffers() ? comment.withScope(Scope.WHEELS) : comment;
  }

  private static Status toStatus(RepositoryProblem problem) {
    return switch (problem.reason()) {
      case UNREACHABLE -> problem.isUnanswered() ? Status.UNREACHABLE : Status.REPOSITORY_NOT_FOUND;
      case NO_REPOSITORY -> Status.NO_REPOSITORY;
      case NEW_REPOSITORY -> Status.NEW_REPOSITORY;
      case HOST_NOT_ALLOWED -> Status.HOST_NOT_ALLOWED;
      case TOO_LARGE -> Status.TOO_LARGE;
      case UNREADABLE -> Status.UNREADABLE;
      default -> Status.NO_COMMIT;
    };
  }

  /// Returns the comment for a release whose update check is skipped, because the sync is offline
  /// or the check is turned off. This makes no network request.
  CheckComment ofSkipped(List<PlannedWheel> wheels) {
    Release release = wheels.getFirst().publicRelease();
    return check
        .plan()
        .project()
        .listed()
        .findCheckComment(release)
        .filter(CheckComment::isPending)
        .orElseGet(() ->
            create(wheels, Status.SKIPPED)
                .withSource(baseline.findPendingRepository(release.name()), Optional.empty()));
  }

  /// Returns the comment for a release that a project's first sync accepts without a check. The
  /// comment stores the release's repository URL, so that later updates can be compared with it
  /// even if an attacker deletes this release from the index.
  CheckComment ofFirstSync(List<PlannedWheel> wheels) {
    PlannedWheel planned = wheels.getFirst();
    ProjectName name = planned.lockedRelease().name();
    DiskCacheStore store = check.engine().store();
    ReleaseRepositoryFinder reader =
        new ReleaseRepositoryFinder(
            check.files().index(),
            store,
            new GitHostAllowlist(check.settings().repository().hosts()));
    RepositoryClaims claims;
    try (SdistOrWheelWithGitBlobIds wheel =
        SdistOrWheelWithGitBlobIds.read(
            planned.chosenWheel().fileName(), planned.chosenWheel().file(), store)) {
      claims = reader.readClaims(name, wheel);
    }
    if (claims.repositories().isEmpty()) {
      DistributionFile file = check.files().findLocked(planned);
      claims = reader.readClaims(name, file);
      if (claims.isEmpty() && file.uploadTime().isPresent()) {
        claims =
            reader.findInSmallEarlierReleases(planned.lockedRelease(), file.uploadTime().get());
      }
    }
    return create(wheels, Status.FIRST_SYNC)
        .withSource(
            claims.remotes().stream().map(GitRemote::toString).findFirst(), Optional.empty());
  }

  private CheckComment create(List<PlannedWheel> wheels, Status status) {
    Release release = wheels.getFirst().publicRelease();
    CheckComment comment = CheckComment.of(release, status, Set.of());
    if (comment.isPending()) {
      return comment.withPrevious(baseline.findPrevious(release));
    }
    Set<Hash> sdists =
        wheels.stream()
            .map(planned ->
                planned.entry().isPresent()
                    ? planned.entry().get().sdist()
                    : check.files().findSource(planned))
            .filter(file -> !file.isWheel())
            .flatMap(file -> file.sha256().map(Hash::sha256).stream())
            .collect(Collectors.toSet());
    boolean isBuilt = wheels.stream().anyMatch(planned -> planned.entry().isPresent());
    return CheckComment.of(release, status, sdists).withScope(isBuilt ? Scope.SDIST : Scope.WHEELS);
  }
}
