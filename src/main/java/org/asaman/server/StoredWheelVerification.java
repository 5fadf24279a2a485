package org.asaman.server;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.requirements.Hash;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.index.DistributionFile;

/// A database row that tracks the verification of one wheel, or the build of one sdist.
///
/// @param result empty until the wheel has been checked
/// @param summary the differences found, or the reason why the last attempt failed
/// @param changedAt the time of the last state change
/// @param isRequested whether a user asked for the file, for example by downloading it
/// @param quickCheckFailed whether the wheel could not be rebuilt and also failed `verify --quick`
/// @param strictFailureCauses additional reasons to fail the wheel under `--strict`
public record StoredWheelVerification(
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
    boolean passesWithMinorFindings,
    List<VerificationResultCause> strictFailureCauses,
    Optional<GitRepositoryCheckResult> repositoryResult) {

  /// Returns the verification result (such as `match`) if the wheel is done, or else the queue
  /// state (such as `queued`).
  public String statusLabel() {
    return result
        .filter(_ -> state == JobState.DONE)
        .map(WheelMatchLevel::toString)
        .orElse(state.toString());
  }

  DistributionFileId fileId() {
    return new DistributionFileId(project, version, filename, sha256);
  }

  /// Converts this row to a verification result that has a summary but no per-file details. Returns
  /// empty if the wheel has no result yet.
  Optional<WheelVerificationResult> toVerificationResult() {
    if (result.isEmpty()) {
      return Optional.empty();
    }
    // The row stores only the causes that the verification policy needs. The full report has all of
    // them.
    WheelToSdistComparisonResult comparison =
        result.get() == WheelMatchLevel.UNKNOWN
            ? new VerificationNotRunResult(summary)
            : new RebuildCheckResult(
                result.get(),
                summary,
                false,
                passesWithMinorFindings,
                strictFailureCauses,
                List.of(),
                List.of(),
                Optional.empty());
    return Optional.of(addRepositoryResult(WheelVerificationResult.of(fileId(), comparison)));
  }

  WheelVerificationResult addRepositoryResult(WheelVerificationResult wheelResult) {
    return repositoryResult.map(wheelResult::withCommitComparison).orElse(wheelResult);
  }

  /// Returns true if verification has finished, so that a report is available.
  public boolean isDone() {
    return state == JobState.DONE;
  }

  /// Formats the time of the last state change in UTC, such as `2025-01-31 14:05`.
  public String formatChangedAt() {
    return changedAt.toString().substring(0, 16).replace('T', ' ');
  }

  boolean isSdist() {
    return !filename.endsWith(".whl");
  }

  /// The progress of a file through the verification queue.
  public enum JobState {
    QUEUED,
    RUNNING,
    /// Verification has finished, whether or not the wheel passed.
    DONE,
    /// The file is an sdist, and the server has built a wheel from it.
    BUILT,
    CANCELLED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Returns `indexEntry` with this wheel's SHA-256 filled in, if the index lists the wheel without
  /// one.
  public DistributionFile addHashIfMissing(DistributionFile indexEntry) {
    // Without a hash, the download could not be checked.
    return indexEntry.sha256().isEmpty() && indexEntry.filename().equals(filename)
        ? indexEntry.withHash(Hash.sha256(sha256))
        : indexEntry;
  }

  /// Returns the verification summary, followed by the result of comparing the release with its Git
  /// repository, if available.
  public String formatDetails() {
    if (repositoryResult.isEmpty()) {
      return summary;
    }
    GitRepositoryCheckResult check = repositoryResult.get();
    String detail =
        check.isVerified() ? check.source().orElseThrow().repositoryUrl() : check.summary();
    return (summary.isEmpty() ? "" : summary + "; ") + check.label() + ": " + detail;
  }

  /// Returns the result of comparing the release with its Git repository, or empty if that
  /// comparison passed or did not run.
  Optional<GitRepositoryCheckResult> failedRepositoryCheck() {
    return repositoryResult.filter(checkResult -> !checkResult.isVerified());
  }
}
