package org.asaman.proof.input;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.SettingsLoosenedSinceBaseline;

/// Tells new files from those that an earlier state of the input installed too. A pin without
/// hashes counts by its version.
///
/// @param baselineDependencies the earlier dependencies for which the same settings still hold
/// @param baselineLines all that the input listed earlier
/// @param baselineDirectLines those of them from a repository or a URL for which the same settings
///   still hold
public record BaselineLockFileDiff(
    SettingsLoosenedSinceBaseline loosenedSettings,
    List<DependencyToVerify> baselineDependencies,
    List<RequirementLine> baselineLines,
    List<RequirementLine> baselineDirectLines) {
  /// Whether a dependency that no index has is pinned to the same commit or hashes as before.
  public boolean isUnchanged(RequirementLine currentLine) {
    boolean isPinned =
        currentLine.target() instanceof RequirementTarget.NonIndexDependency nonIndexTarget
            ? nonIndexTarget.source().isPinned()
            : currentLine.target() instanceof RequirementTarget.Url
                && !currentLine.hashes().isEmpty();
    return isPinned
        && baselineDirectLines.stream()
            .anyMatch(oldLine ->
                oldLine.target().equals(currentLine.target())
                    && oldLine.hashes().equals(currentLine.hashes()));
  }

  /// The release that an update replaces: the nearest older one, or else the oldest newer one.
  public Optional<DependencyToVerify> findReplacedDependency(Release currentRelease) {
    List<DependencyToVerify> sortedCandidates =
        baselineLines.stream()
            .flatMap(line -> DependencyToVerify.of(line).stream())
            .filter(oldDependency -> oldDependency.release().name().equals(currentRelease.name()))
            .sorted(Comparator.comparing(oldDependency -> oldDependency.release().version()))
            .toList();
    return sortedCandidates.reversed().stream()
        .filter(oldDependency ->
            oldDependency.release().version().compareTo(currentRelease.version()) <= 0)
        .findFirst()
        .or(() -> sortedCandidates.stream().findFirst());
  }

  /// Whether exactly these files were permitted. This needs no index.
  public boolean isUnchanged(DependencyToVerify currentDependency) {
    return findInBaseline(currentDependency)
        .anyMatch(oldDependency ->
            Set.copyOf(oldDependency.hashes()).equals(Set.copyOf(currentDependency.hashes()))
                && filesWithoutUploadTimes(oldDependency, _ -> true)
                    .equals(filesWithoutUploadTimes(currentDependency, _ -> true)));
  }

  /// Whether this wheel of a changed dependency was permitted, with the same name and source.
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
                && filesWithoutUploadTimes(oldDependency, isWheelOrItsSdist)
                    .equals(filesWithoutUploadTimes(currentDependency, isWheelOrItsSdist))
                // Without names, a hash that is gone may be that of the earlier source.
                && (!oldDependency.files().isEmpty()
                    || currentDependency.hashes().containsAll(oldDependency.hashes())));
  }

  private Stream<DependencyToVerify> findInBaseline(DependencyToVerify currentDependency) {
    return baselineDependencies.stream()
        .filter(oldDependency ->
            oldDependency.release().equals(currentDependency.release())
                && oldDependency.index().equals(currentDependency.index()));
  }

  private static boolean listsHash(DependencyToVerify dependency, String sha256) {
    return dependency.hashes().contains(Hash.sha256(sha256));
  }

  /// Without upload times, which a newer tool adds to the same lock.
  private static Set<LockedFile> filesWithoutUploadTimes(
      DependencyToVerify dependency, Predicate<String> nameFilter) {
    return dependency.files().stream()
        .filter(file -> nameFilter.test(file.name()))
        .map(file -> new LockedFile(file.name(), file.hash()))
        .collect(Collectors.toSet());
  }
}
