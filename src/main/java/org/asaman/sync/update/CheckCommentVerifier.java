package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.packagemanager.ProjectCooldown;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.CheckComment.Status;
import org.asaman.sync.verifiedfile.CheckCommentFormat;

/// Runs the update check on the releases that changed since a base revision, and verifies their
/// check comments: the `# checked:` and `# unchecked:` lines in the verified file
/// (`verified-*.txt`). Later runs trust these comments, so a comment must not claim more than this
/// run can confirm.
///
/// @param errors receives each release whose comment is wrong, or cannot be confirmed
public record CheckCommentVerifier(
    ProjectUpdateCheck check, UpdateBaseline baseline, BiConsumer<Release, Message> errors) {
  /// Checks the changed releases, and returns the result for each.
  ///
  /// @param retried the releases to skip, because this run has already retried a check that an
  ///   earlier sync could not finish for them
  public Map<Release, UpdateCheckResult> run(Set<Release> retried) throws InterruptedException {
    Map<Release, List<PlannedWheel>> releases = UpdateBaseline.groupByRelease(check.plan());
    releases.keySet().removeAll(retried);
    releases.values().removeIf(wheels -> wheels.stream().allMatch(baseline::isUnchanged));
    check
        .findTrusted(releases, baseline)
        .forEach((release, comment) -> {
          if (findComment(release).orElse(comment).equals(comment)) {
            releases.remove(release);
          }
        });
    Map<Release, UpdateCheckResult> results =
        check.run(
            releases,
            baseline,
            release ->
                findComment(release)
                        .filter(comment -> comment.hasResult() || comment.isStopped())
                        .isPresent()
                    ? baseline.describeForResult(Objects.requireNonNull(releases.get(release)))
                    : baseline.describe(
                        release,
                        hasResultComment(release) || baseline.history().wasCommitted(release)));
    releases.values().removeIf(wheels -> wheels.stream().noneMatch(baseline::needsConfirmation));
    releases.forEach((release, wheels) -> {
      CheckComment expected =
          comments().ofResult(wheels, Objects.requireNonNull(results.get(release)));
      if (!(hasResultComment(release)
          ? isConfirmed(findComment(release).orElseThrow(), expected)
          : mayLackResult(expected, wheels))) {
        errors.accept(release, describeMismatch(expected));
      }
    });
    return results;
  }

  private CheckCommentFactory comments() {
    return new CheckCommentFactory(check, baseline);
  }

  private Optional<CheckComment> findComment(Release release) {
    return check.plan().project().listed().findCheckComment(release);
  }

  private boolean hasResultComment(Release release) {
    return findComment(release)
        .filter(comment -> comment.status() != Status.FIRST_SYNC)
        .isPresent();
  }

  private boolean isConfirmed(CheckComment comment, CheckComment expected) {
    if (comment.isStopped() && comment.previous().isEmpty()) {
      return comment.repository().isEmpty() || comment.repository().equals(expected.repository());
    }
    if (comment.isPending()) {
      return comment.previous().equals(baseline.findPrevious(comment.release()))
          && (comment.previous().isPresent() || comment.repository().equals(expected.repository()));
    }
    // The user may have configured the package's repository after the sync that wrote the comment.
    // In that case, the comment's status and repository need not match this run's result.
    boolean isOverruled =
        comment.status() != Status.COMPARED
            && !expected.isPending()
            && check.settings().repository().repositories().containsKey(comment.release().name());
    return (comment.scope() == expected.scope() || comment.scope() == CheckComment.Scope.WHEELS)
        && (isOverruled
            ? comment.sdists().equals(expected.sdists())
            : comment.equals(expected.withScope(comment.scope())));
  }

  /// Returns true if it is acceptable that the verified file has no check result for this release:
  /// the release has no comment, or a `first-sync` comment, which says that the project's first
  /// sync accepted it unchecked. This must be strict, because later runs trust such a release and
  /// every wheel built from its sdist.
  private boolean mayLackResult(CheckComment expected, List<PlannedWheel> wheels) {
    Optional<CheckComment> comment = findComment(expected.release());
    List<SyncRevision> base = baseline.history().revisions().get();
    if (!expected.isPending() && baseline.history().wasCommitted(expected.release())) {
      return true;
    }
    if (comment.isPresent()) {
      // Accept a `first-sync` comment if the base revision was never synced. One pull request can
      // contain both the project's first sync and an update of its lock file.
      ProjectCooldown cooldown =
          ProjectCooldown.read(check.plan().request().input(), check.settings());
      return base.isEmpty()
          && wheels.stream().allMatch(planned -> check.files().isOld(planned, cooldown))
          && comment.get().equals(comments().ofFirstSync(wheels));
    }
    // Accept a release without a comment if the base revision has no comments either, as in a
    // project that was last synced without the check.
    return base.stream().allMatch(revision -> revision.listed().checkComments().isEmpty())
        && (!expected.isPending() || !check.plan().request().writesCheckComments());
  }

  private Message describeMismatch(CheckComment expected) {
    Path file = check.plan().request().verifiedFile();
    Optional<CheckComment> comment = findComment(expected.release());
    Hint replacement =
        Hint.snippet(
            "to correct the check comment, give the release this text in that file, and run `asaman sync`",
            CheckCommentFormat.format(expected));
    Message unconfirmed =
        Message.of("cannot confirm what " + file + " says about its update check");
    if (comment.filter(CheckComment::isPending).isPresent()) {
      return unconfirmed
          .withCause("its unfinished check does not start from the base revision")
          .withHints(
              Hint.of("to finish the check, run `asaman sync` when git can reach the code host"),
              replacement);
    }
    return expected.isPending()
        ? unconfirmed
            .withCause("the code host did not answer")
            .withHints(Hint.of("run the verification again when git can reach the host"))
        : Message.of(file + " does not say what its update check found")
            .withCause(
                comment
                    .map(CheckCommentFormat::format)
                    .map(lines -> "it has " + lines.getFirst())
                    .orElse("it has no comment on that check"))
            .withHints(replacement);
  }
}
