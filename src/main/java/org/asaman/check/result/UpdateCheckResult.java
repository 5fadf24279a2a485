package org.asaman.check.result;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.UpdateIdentity;

/// What asaman saw when it compared an update with its commit and with the old release.
///
/// @param previous the version before the update; empty for a newly added package
/// @param comparison the commit and the file that were compared. Its only findings are minor ones,
///   which name the files that differ from their source but are `unchecked`
/// @param obstacle the problem, if any, that prevented a comparison with a trusted Git repository
/// @param files the facts on each file
/// @param release the facts on each aspect of the release as a whole
/// @param sourceDiffers whether the sdist differs from its commit, even if this wheel is unaffected
/// @param coversQuickCheck true if this result alone decides whether the wheel passes, overriding
///   the comparison of the wheel with its sdist
/// @param lockedRelease the version and file hashes to save if the user accepts the whole update;
///   empty if the release could not be read
public record UpdateCheckResult(
    Optional<Version> previous,
    GitRepositoryCheckResult comparison,
    Optional<RepositoryProblem> obstacle,
    List<Observation> files,
    List<Observation> release,
    boolean sourceDiffers,
    boolean coversQuickCheck,
    UpdateDescription description,
    Optional<UpdateIdentity> lockedRelease) {
  /// Creates the result for an update whose files could not be downloaded or read.
  public static UpdateCheckResult ofUnread(Optional<Version> previous) {
    return ofUnread(
        previous,
        Optional.of(new RepositoryProblem(GitRepositoryCheckResult.ProblemReason.UNREADABLE, "")),
        previous.isEmpty());
  }

  private static UpdateCheckResult ofUnread(
      Optional<Version> previous, Optional<RepositoryProblem> obstacle, boolean isNewPackage) {
    return new UpdateCheckResult(
        previous,
        new GitRepositoryCheckResult(
            Optional.empty(), List.of(), List.of(), List.of(), Optional.empty()),
        obstacle,
        List.of(),
        List.of(Observation.of(Set.of(Fact.WAS_NOT_READ))),
        /* sourceDiffers= */ false,
        /* coversQuickCheck= */ false,
        UpdateDescription.ofUnread(isNewPackage),
        Optional.empty());
  }

  /// Creates the result for a new requirement that pins no release of an index, such as a URL or a
  /// version range.
  ///
  /// @param movesToUrl see [Fact#MOVES_TO_URL]
  public static UpdateCheckResult ofUnpinned(boolean movesToUrl) {
    UpdateCheckResult result =
        ofUnread(Optional.empty(), Optional.empty(), /* isNewPackage= */ false);
    return movesToUrl
        ? result.with(Observation.of(Set.of(Fact.WAS_NOT_READ, Fact.MOVES_TO_URL)))
        : result;
  }

  public boolean movesToUrl() {
    return release.stream().anyMatch(aspect -> aspect.has(Fact.MOVES_TO_URL));
  }

  /// Returns a copy with one more observation on the release as a whole.
  public UpdateCheckResult with(Observation aspect) {
    return copyWith(files, union(release, List.of(aspect)), coversQuickCheck, description);
  }

  public UpdateCheckResult withFiles(List<Observation> files) {
    return copyWith(files, release, coversQuickCheck, description);
  }

  public UpdateCheckResult with(UpdateRemark remark) {
    return copyWith(files, release, coversQuickCheck, description.with(remark));
  }

  /// Returns a copy with `coversQuickCheck` set, so that it overrides the comparison of the wheel
  /// with its sdist. The flag stays false if no file of the update was checked.
  public UpdateCheckResult coveringQuickCheck() {
    return copyWith(files, release, !files.isEmpty(), description);
  }

  private UpdateCheckResult copyWith(
      List<Observation> files,
      List<Observation> release,
      boolean coversQuickCheck,
      UpdateDescription description) {
    return new UpdateCheckResult(
        previous,
        comparison,
        obstacle,
        files,
        release,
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

  /// Merges this result with the result for another wheel or sdist of the same release.
  public UpdateCheckResult merge(UpdateCheckResult other) {
    return new UpdateCheckResult(
        previous,
        comparison.withFindings(union(comparison.findings(), other.comparison.findings())),
        other.isIncomplete() ? other.obstacle : obstacle.or(other::obstacle),
        union(files, other.files),
        union(release, other.release),
        sourceDiffers || other.sourceDiffers,
        coversQuickCheck || other.coversQuickCheck,
        description.merge(other.description),
        lockedRelease.or(other::lockedRelease));
  }

  private static <T> List<T> union(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
