package org.asaman.apps.serve;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;

/// A wheel of the index, and what is known of it; or a source distribution without one.
///
/// @param attempts how often it was tried
/// @param result empty until it was verified
/// @param summary what differs, or why the last try came to nothing
/// @param changedAt when it came to its state
/// @param isRequested whether somebody listed, downloaded or queued it
/// @param quickCheckFailed whether it could not be rebuilt, and the quick check found something
/// @param causes those that the policy reads
public record WheelVerificationRow(
    String sha256,
    String project,
    String version,
    String filename,
    JobState state,
    int attempts,
    Optional<WheelMatchLevel> result,
    String summary,
    Instant changedAt,
    boolean isRequested,
    boolean quickCheckFailed,
    boolean passesWithNotes,
    List<MismatchOrFailureCause> causes,
    Optional<GitRepositoryCheckResult> repositoryResult) {

  /// The result, or where it is on its way to one.
  public String statusLabel() {
    return result
        .filter(_ -> state == JobState.DONE)
        .map(WheelMatchLevel::toString)
        .orElse(state.toString());
  }

  DistributionFileId fileId() {
    return new DistributionFileId(project, version, filename, sha256);
  }

  /// As much of the result as the policy needs; empty until it was verified.
  Optional<WheelVerificationResult> toVerificationResult() {
    return result
        .map(matchLevel ->
            WheelVerificationResult.of(
                fileId(),
                matchLevel == WheelMatchLevel.UNKNOWN
                    ? new CheckNotRunResult(summary)
                    : new RebuildCheckResult(
                        matchLevel, summary, false, passesWithNotes, causes, List.of(), List.of())))
        .map(wheel -> repositoryResult.map(wheel::withCommitComparison).orElse(wheel));
  }

  /// Whether there is a report.
  public boolean isDone() {
    return state == JobState.DONE;
  }

  /// The day and the minute, in UTC.
  public String formatChangedAt() {
    return changedAt.toString().substring(0, 16).replace('T', ' ');
  }

  /// Whether a wheel must be built of it first.
  boolean isSdist() {
    return !filename.endsWith(".whl");
  }

  /// Where a wheel is on its way.
  public enum JobState {
    QUEUED,
    RUNNING,
    /// It was verified.
    DONE,
    /// It is a source distribution, and its wheel was built here.
    BUILT,
    CANCELLED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Gives its hash to a file of its name for which the index states none. Downloads must have it.
  public DistributionFile addHashIfMissing(DistributionFile file) {
    return file.sha256().isEmpty() && file.filename().equals(filename)
        ? file.withHash(Hash.sha256(sha256))
        : file;
  }

  /// The summary, and what the comparison with the repository found.
  public String formatDetails() {
    return Stream.concat(
            Stream.of(summary),
            repositoryResult
                .map(checkResult ->
                    checkResult.label()
                        + ": "
                        + (checkResult.status() == GitRepositoryCheckResult.Status.VERIFIED
                            ? checkResult.source().orElseThrow().repositoryUrl()
                            : checkResult.summary()))
                .stream())
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /// The comparison with the repository, if it did not verify the release.
  Optional<GitRepositoryCheckResult> failedRepositoryCheck() {
    return repositoryResult.filter(
        checkResult -> checkResult.status() != GitRepositoryCheckResult.Status.VERIFIED);
  }
}
