package org.asaman.proof.result;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;

/// The result of comparing an update with its commit, and with the release that it replaces.
///
/// @param previous the replaced release's version; empty if the package has no earlier one
/// @param changes the findings and repository problems that stop the update. Its notes are the
///   unchecked files that differ from their source
/// @param obstacle why the release was not compared with a commit of a trusted repository
/// @param files the verdict on each file, before the user's decisions
/// @param lostAttestation present if the previous release had an attestation that this one lacks
/// @param sourceDiffers whether the sdist differs from its commit, even if this wheel is unaffected
/// @param coversQuickCheck whether this result overrides that of the quick check
/// @param lockedRelease what the user accepts to let the update pass; empty if nothing was read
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

  /// Returns the result for an update that failed before the update check could read it.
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
    return new UpdateCheckResult(
        previous,
        newChanges,
        obstacle,
        files,
        lostAttestation,
        sourceDiffers,
        coversQuickCheck,
        description,
        lockedRelease);
  }

  /// Returns a copy that overrides the quick check's result, provided that the release could be
  /// read.
  public UpdateCheckResult coveringQuickCheck() {
    return new UpdateCheckResult(
        previous,
        changes,
        obstacle,
        files,
        lostAttestation,
        sourceDiffers,
        !files.isEmpty(),
        description,
        lockedRelease);
  }

  /// Whether a code host did not answer, so that a later run may be able to check more.
  public boolean isIncomplete() {
    return obstacle.filter(RepositoryProblem::isUnanswered).isPresent();
  }

  /// Whether the update has published machine code that nothing has checked.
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

  /// Combines the results for two files of one release.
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
