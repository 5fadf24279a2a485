package org.asaman.proof.result;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;

/// The result of checking a dependency update: the new release is compared with its Git commit and
/// with the previous release.
///
/// @param previous the version before the update; empty for a newly added package
/// @param changes the findings and repository problems that make the update fail. Also contains a
///   minor finding for each file that differs from its source but is only reported as `unchecked`
/// @param obstacle the problem, if any, that prevented a comparison with a trusted Git repository
/// @param files the verdict on each file, before applying the findings that the user has accepted
/// @param lostAttestation a finding that reports the missing attestation, if the previous release
///   had an attestation and the new one has none
/// @param sourceDiffers whether the sdist differs from its commit, even if this wheel is unaffected
/// @param coversQuickCheck true if this result alone decides whether the wheel passes, overriding
///   the comparison of the wheel with its sdist
/// @param lockedRelease the version and file hashes to save if the user accepts the whole update;
///   empty if the release could not be read
public record UpdateCheckResult(
    Optional<Version> previous,
    GitRepositoryCheckResult changes,
    Optional<RepositoryProblem> obstacle,
    List<UpdatedFile> files,
    Optional<VerificationFinding> lostAttestation,
    boolean sourceDiffers,
    boolean coversQuickCheck,
    UpdateDescription description,
    Optional<AcceptedFinding.LockedRelease> lockedRelease) {

  /// Creates the result for an update whose files could not be downloaded or read.
  public static UpdateCheckResult ofUnread(Optional<Version> previous) {
    return new UpdateCheckResult(
        previous,
        new GitRepositoryCheckResult(
            Optional.empty(), List.of(), List.of(), List.of(), Optional.empty()),
        Optional.of(new RepositoryProblem(GitRepositoryCheckResult.ProblemReason.UNREADABLE, "")),
        List.of(),
        Optional.empty(),
        /* sourceDiffers= */ false,
        /* coversQuickCheck= */ false,
        UpdateDescription.ofUnread(previous.isEmpty()),
        Optional.empty());
  }

  public UpdateCheckResult withChanges(GitRepositoryCheckResult newChanges) {
    return copyWith(newChanges, coversQuickCheck);
  }

  /// Returns a copy with `coversQuickCheck` set, so that it overrides the comparison of the wheel
  /// with its sdist. The flag stays false if no file of the update was checked.
  public UpdateCheckResult coveringQuickCheck() {
    return copyWith(changes, !files.isEmpty());
  }

  private UpdateCheckResult copyWith(GitRepositoryCheckResult changes, boolean coversQuickCheck) {
    return new UpdateCheckResult(
        previous,
        changes,
        obstacle,
        files,
        lostAttestation,
        sourceDiffers,
        coversQuickCheck,
        description,
        lockedRelease);
  }

  /// Returns true if the Git host, such as GitHub, could not be reached. A later run may then be
  /// able to check more files.
  public boolean isIncomplete() {
    return obstacle.filter(RepositoryProblem::isUnanswered).isPresent();
  }

  /// Returns true if the update installs a prebuilt native binary that asaman could not verify.
  public boolean hasUncheckedMachineCode() {
    return files.stream().anyMatch(file -> file.reason().isMachineCode());
  }

  /// Returns what the user must accept before the update passes, or empty if there is nothing.
  public Optional<GitRepositoryCheckResult> findBlockingChanges(VerificationStrictness strictness) {
    boolean isStrict = strictness == VerificationStrictness.STRICT;
    List<VerificationFinding> generatedFiles =
        files.stream()
            .filter(file -> isStrict && file.reason().isGenerated())
            .flatMap(file -> file.finding().stream())
            .distinct()
            .toList();
    GitRepositoryCheckResult result =
        changes
            .withProblems(
                union(
                    changes.problems(),
                    obstacle.filter(_ -> isStrict && isIncomplete()).stream().toList()))
            .withAddedFindings(generatedFiles);
    return Optional.of(result)
        .filter(_ -> !result.problems().isEmpty() || !result.blockingFindings().isEmpty());
  }

  /// Merges this result with the result for another wheel or sdist of the same release.
  public UpdateCheckResult merge(UpdateCheckResult other) {
    return new UpdateCheckResult(
        previous,
        changes
            .withProblems(union(changes.problems(), other.changes.problems()))
            .withFindings(union(changes.findings(), other.changes.findings())),
        other.isIncomplete() ? other.obstacle : obstacle.or(other::obstacle),
        union(files, other.files),
        lostAttestation.or(other::lostAttestation),
        sourceDiffers || other.sourceDiffers,
        coversQuickCheck || other.coversQuickCheck,
        description.merge(other.description),
        lockedRelease.or(other::lockedRelease));
  }

  private static <T> List<T> union(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
