package org.asaman.proof.result;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.result.GitRepositoryCheckResult.RepositoryProblem;

/// The result of comparing an update with its commit, and with the release that it replaces.
///
/// @param previous the replaced release's version; empty if the package has no earlier one
/// @param changes the files and repository problems that stop the update, and the notes
/// @param unchecked why the release was not compared with a commit of a trusted repository
/// @param sourceDiffers whether the sdist differs from its commit, even if this wheel is unaffected
/// @param generatedPatterns patterns for the files that this release and the previous one both
///   generate; empty unless such a file stops the update
/// @param coversQuickCheck whether `changes` includes the differences between the wheel and its
///   sdist that count against the update, so that the others do not fail
public record UpdateCheckResult(
    Optional<Version> previous,
    GitRepositoryCheckResult changes,
    Optional<RepositoryProblem> unchecked,
    boolean sourceDiffers,
    List<PathGlob> generatedPatterns,
    boolean coversQuickCheck,
    UpdateDescription description) {

  /// Returns the result for an update that failed before the update check could read it.
  public static UpdateCheckResult ofUnread(Optional<Version> previous) {
    return new UpdateCheckResult(
        previous,
        new GitRepositoryCheckResult(
            Optional.empty(), List.of(), List.of(), List.of(), Optional.empty()),
        Optional.of(new RepositoryProblem(GitRepositoryCheckResult.ProblemReason.UNREADABLE, "")),
        /* sourceDiffers= */ false,
        List.of(),
        /* coversQuickCheck= */ false,
        UpdateDescription.ofUnread(previous.isEmpty()));
  }

  public UpdateCheckResult withChanges(GitRepositoryCheckResult newChanges) {
    return new UpdateCheckResult(
        previous,
        newChanges,
        unchecked,
        sourceDiffers,
        generatedPatterns,
        coversQuickCheck,
        description);
  }

  /// Whether a code host did not answer, so that a later run may be able to check more.
  public boolean isIncomplete() {
    return unchecked.filter(RepositoryProblem::isUnanswered).isPresent();
  }

  /// Returns what the user must accept before the update passes, or empty if there is nothing.
  public Optional<GitRepositoryCheckResult> findBlockingChanges(VerificationStrictness strictness) {
    boolean needsHost = isIncomplete() && strictness == VerificationStrictness.STRICT;
    GitRepositoryCheckResult result =
        changes.withProblems(
            Stream.concat(changes.problems().stream(), unchecked.filter(_ -> needsHost).stream())
                .distinct()
                .toList());
    return Optional.of(result)
        .filter(_ -> !result.problems().isEmpty() || !result.blockingFindings().isEmpty());
  }

  /// Combines the results for two wheels of one release.
  public UpdateCheckResult merge(UpdateCheckResult other) {
    return new UpdateCheckResult(
        previous,
        changes
            .withProblems(union(changes.problems(), other.changes.problems()))
            .withFindings(union(changes.findings(), other.changes.findings())),
        other.isIncomplete() ? other.unchecked : unchecked.or(other::unchecked),
        sourceDiffers || other.sourceDiffers,
        union(generatedPatterns, other.generatedPatterns),
        coversQuickCheck || other.coversQuickCheck,
        description.merge(other.description));
  }

  private static <T> List<T> union(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
