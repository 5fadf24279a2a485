package org.asaman.proof.input;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.LoosenedVerificationSettingsReport;

/// Decides which dependencies `verify --since` can skip because they are unchanged from an earlier
/// lock file, the baseline.
///
/// @param loosenedSettings the verification settings that have become less strict since the
///   baseline
/// @param skippableDependencies the baseline's index dependencies that may be skipped if unchanged,
///   because the same settings still apply to them
/// @param baselineLines all of the baseline's requirements
/// @param skippableUrlLines the baseline's Git and URL dependencies that may be skipped if
///   unchanged
/// @param baselineIndexes the indexes that the project's settings configured at the baseline
/// @param addedIndexes the indexes that the project's settings have gained since
public record LockFileChangeDetector(
    LoosenedVerificationSettingsReport loosenedSettings,
    List<DependencyToVerify> skippableDependencies,
    List<RequirementLine> baselineLines,
    List<RequirementLine> skippableUrlLines,
    List<IndexUrl> baselineIndexes,
    List<IndexUrl> addedIndexes) {
  /// Returns true if a Git or URL dependency is pinned to the same commit or hashes as in the
  /// earlier lock file.
  public boolean isUnchanged(RequirementLine currentLine) {
    boolean isPinned =
        currentLine.target() instanceof RequirementTarget.NonIndexDependency nonIndexTarget
            ? nonIndexTarget.source().isPinned()
            : currentLine.target() instanceof RequirementTarget.Url
                && !currentLine.hashes().isEmpty();
    return isPinned
        && skippableUrlLines.stream()
            .anyMatch(oldLine ->
                oldLine.target().equals(currentLine.target())
                    && oldLine.hashes().equals(currentLine.hashes()));
  }

  /// Returns the entry in the earlier lock file that was upgraded or downgraded to
  /// `currentRelease`, or empty if the package is new.
  public Optional<DependencyToVerify> findReplacedDependency(Release currentRelease) {
    return selectReplaced(
        listBaselineEntries(currentRelease), DependencyToVerify::release, currentRelease);
  }

  /// Returns the earlier lock file's entries for any version of the release's package.
  private Stream<DependencyToVerify> listBaselineEntries(Release release) {
    return baselineLines.stream()
        .filter(line -> line.target().name().equals(Optional.of(release.name())))
        .flatMap(line -> DependencyToVerify.of(line).stream());
  }

  /// Like [#findReplacedDependency(Release)], but for a lock with variants such as `2.0` and
  /// `2.0+cpu`. Prefers an entry from the same index as `current`. Failing that, prefers one that
  /// has a local version label (`+cpu`) if and only if `current` has one.
  public Optional<DependencyToVerify> findReplacedDependency(DependencyToVerify current) {
    List<DependencyToVerify> candidates =
        listBaselineEntries(current.release())
            // Sort entries with hashes last, because `selectReplaced` picks the last of equal
            // versions. Picking an entry without hashes would make it seem that the old lock
            // allowed every file.
            .sorted(Comparator.comparing(old -> !old.hashes().isEmpty()))
            .toList();
    Predicate<DependencyToVerify> isLocal =
        dependency -> !dependency.release().equals(dependency.release().withoutLocal());
    return Stream.<Predicate<DependencyToVerify>>of(
            old -> old.index().isPresent() && old.index().equals(current.index()),
            old -> isLocal.test(old) == isLocal.test(current),
            _ -> true)
        .flatMap(filter ->
            selectReplaced(
                candidates.stream().filter(filter), DependencyToVerify::release, current.release())
                .stream())
        .findFirst();
  }

  /// Whether `dependency` may allow files that the baseline did not. That is the case if the
  /// release is new, or if the baseline pinned it to a different set of hashes.
  public boolean mayAllowNewFiles(DependencyToVerify dependency) {
    return findReplacedDependency(dependency)
        .filter(old -> old.release().equals(dependency.release()))
        .filter(old ->
            old.hashes().isEmpty()
                || Set.copyOf(old.hashes()).equals(Set.copyOf(dependency.hashes())))
        .isEmpty();
  }

  /// Returns the earlier dependency, among `candidates`, that `currentRelease` replaces.
  public static <T> Optional<T> selectReplaced(
      Stream<T> candidates, Function<T, Release> releaseOf, Release currentRelease) {
    // The earlier lock file may hold several versions. Pick the highest one up to the current
    // version or, after a downgrade, the lowest one.
    List<T> sortedCandidates =
        candidates
            .filter(candidate -> releaseOf.apply(candidate).name().equals(currentRelease.name()))
            .sorted(Comparator.comparing(candidate -> releaseOf.apply(candidate).version()))
            .toList();
    return sortedCandidates.reversed().stream()
        .filter(candidate ->
            releaseOf.apply(candidate).version().compareTo(currentRelease.version()) <= 0)
        .findFirst()
        .or(() -> sortedCandidates.stream().findFirst());
  }

  /// Returns true if the earlier lock file lists the dependency with exactly the same files and
  /// hashes.
  public boolean isUnchanged(DependencyToVerify currentDependency) {
    // A requirement without hashes is compared by version.
    return findInBaseline(currentDependency)
        .anyMatch(oldDependency ->
            Set.copyOf(oldDependency.hashes()).equals(Set.copyOf(currentDependency.hashes()))
                && listFilesWithoutUploadTimes(oldDependency, _ -> true)
                    .equals(listFilesWithoutUploadTimes(currentDependency, _ -> true)));
  }

  /// Returns true if the wheel and its sdist have the same names and hashes in the earlier lock
  /// file as in the current one.
  public boolean isUnchanged(DependencyToVerify currentDependency, WheelToVerify.Published wheel) {
    Predicate<String> isWheelOrItsSdist =
        name -> name.equals(wheel.filename()) || !name.endsWith(".whl");
    return findInBaseline(currentDependency)
        .anyMatch(oldDependency ->
            listsHash(oldDependency, wheel.sha256())
                && listsHash(currentDependency, wheel.sha256())
                && wheel
                    .source()
                    .filter(hash ->
                        listsHash(oldDependency, hash) != listsHash(currentDependency, hash))
                    .isEmpty()
                && listFilesWithoutUploadTimes(oldDependency, isWheelOrItsSdist)
                    .equals(listFilesWithoutUploadTimes(currentDependency, isWheelOrItsSdist))
                // If the lock file has no file names, a removed hash counts as a change, because it
                // may have been the sdist's hash.
                && (!oldDependency.files().isEmpty()
                    || currentDependency.hashes().containsAll(oldDependency.hashes())));
  }

  private Stream<DependencyToVerify> findInBaseline(DependencyToVerify currentDependency) {
    return skippableDependencies.stream()
        .filter(oldDependency ->
            oldDependency.release().equals(currentDependency.release())
                && oldDependency.index().equals(currentDependency.index()));
  }

  private static boolean listsHash(DependencyToVerify dependency, String sha256) {
    return dependency.hashes().contains(Hash.sha256(sha256));
  }

  /// Returns the locked files whose names pass `nameFilter`. Drops upload times, because a newer
  /// package manager may add them to an otherwise unchanged lock file.
  private static Set<LockedFile> listFilesWithoutUploadTimes(
      DependencyToVerify dependency, Predicate<String> nameFilter) {
    return dependency.files().stream()
        .filter(file -> nameFilter.test(file.name()))
        .map(file -> new LockedFile(file.name(), file.hash()))
        .collect(Collectors.toSet());
  }
}
