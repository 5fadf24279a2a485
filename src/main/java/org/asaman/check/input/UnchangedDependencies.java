package org.asaman.check.input;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// The earlier dependencies that `verify --since` may skip if they are unchanged, because the same
/// settings still apply to them.
///
/// @param skippableDependencies those from an index
/// @param skippableUrlLines those from Git or a URL
public record UnchangedDependencies(
    List<DependencyToVerify> skippableDependencies, List<RequirementLine> skippableUrlLines) {
  static final UnchangedDependencies NONE = new UnchangedDependencies(List.of(), List.of());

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
