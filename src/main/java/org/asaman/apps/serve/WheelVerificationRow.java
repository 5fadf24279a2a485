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
/// @param changed when it came to its state
/// @param requested whether somebody listed, downloaded or queued it
/// @param unexplained whether it could not be rebuilt, and the quick check found something
/// @param causes those that the policy reads
public record WheelVerificationRow(
    String sha256,
    String project,
    String version,
    String filename,
    State state,
    int attempts,
    Optional<WheelMatchLevel> result,
    String summary,
    Instant changed,
    boolean requested,
    boolean unexplained,
    boolean noted,
    List<MismatchOrFailureCause> causes,
    Optional<GitRepositoryCheckResult> repository) {

  /// The result, or where it is on its way to one.
  public String word() {
    return result
        .filter(_ -> state == State.DONE)
        .map(WheelMatchLevel::toString)
        .orElse(state.toString());
  }

  DistributionFileId artifact() {
    return new DistributionFileId(project, version, filename, sha256);
  }

  /// As much of the result as the policy needs; empty until it was verified.
  Optional<WheelVerificationResult> verified() {
    return result
        .map(word ->
            WheelVerificationResult.of(
                artifact(),
                word == WheelMatchLevel.UNKNOWN
                    ? new CheckNotRunResult(summary)
                    : new RebuildCheckResult(
                        word, summary, false, noted, causes, List.of(), List.of())))
        .map(wheel -> repository.map(wheel::withSource).orElse(wheel));
  }

  /// Whether there is a report.
  public boolean isDone() {
    return state == State.DONE;
  }

  /// The day and the minute, in UTC.
  public String when() {
    return changed.toString().substring(0, 16).replace('T', ' ');
  }

  /// Whether a wheel must be built of it first.
  boolean isSource() {
    return !filename.endsWith(".whl");
  }

  /// Where a wheel is on its way.
  public enum State {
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
  public DistributionFile withHash(DistributionFile file) {
    return file.sha256().isEmpty() && file.filename().equals(filename)
        ? file.withHash(Hash.sha256(sha256))
        : file;
  }

  /// The summary, and what the comparison with the repository found.
  public String why() {
    return Stream.concat(
            Stream.of(summary),
            repository
                .map(outcome ->
                    outcome.word()
                        + ": "
                        + (outcome.status() == GitRepositoryCheckResult.Status.VERIFIED
                            ? outcome.source().orElseThrow().repository()
                            : outcome.summary()))
                .stream())
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "));
  }

  /// The comparison with the repository, if it did not verify the release.
  Optional<GitRepositoryCheckResult> unverified() {
    return repository.filter(
        outcome -> outcome.status() != GitRepositoryCheckResult.Status.VERIFIED);
  }
}
