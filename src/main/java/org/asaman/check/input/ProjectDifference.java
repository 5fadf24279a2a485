package org.asaman.check.input;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.LoosenedVerificationSettingsReport;
import org.asaman.check.result.PackageChange;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// The difference between a project and an earlier [ProjectSnapshot] of it. Every command that asks
/// what has changed uses this type, so they all pair the same releases and describe them alike.
///
/// @param before the earlier requirements, including those that have moved in from another file
/// @param after the current requirements
/// @param removed the earlier requirements whose package the project no longer lists
/// @param underOtherRules the pins that a workspace member had in its own file before it joined the
///   workspace's lock, if the member had other `verify` settings or accepted findings. A review
///   checks these releases again
/// @param loosenedSettings the verification settings that have become less strict
/// @param indexes the indexes that the project had, and those that it has gained
public record ProjectDifference(
    List<RequirementLine> before,
    List<RequirementLine> after,
    List<RequirementLine> removed,
    List<RequirementLine> underOtherRules,
    LoosenedVerificationSettingsReport loosenedSettings,
    ReleaseIndexFinder.IndexHistory indexes,
    UnchangedDependencies unchanged) {
  /// Compares only the requirements of two revisions, and not their settings.
  public static ProjectDifference between(
      List<RequirementLine> before, List<RequirementLine> after) {
    return new ProjectDifference(
        before,
        after,
        findRemoved(before, after),
        List.of(),
        new LoosenedVerificationSettingsReport("", List.of()),
        ReleaseIndexFinder.IndexHistory.NONE,
        UnchangedDependencies.NONE);
  }

  /// Returns those of `earlier` whose package is in none of `current`.
  static List<RequirementLine> findRemoved(
      List<RequirementLine> earlier, List<RequirementLine> current) {
    Set<ProjectName> names = groupByName(current).keySet();
    return earlier.stream()
        .filter(line -> line.project().filter(name -> !names.contains(name)).isPresent())
        .toList();
  }

  /// Describes each requirement that was added, changed or removed. A pin that has only moved to
  /// another file is no change.
  public List<PackageChange> listChanges() {
    Set<List<?>> earlier =
        before.stream().map(PackageChangeDescriber::identify).collect(Collectors.toSet());
    Map<ProjectName, List<RequirementLine>> oldLines = groupByName(before);
    PackageChangeDescriber describer = new PackageChangeDescriber(underOtherRules);
    List<PackageChange> changes = new ArrayList<>();
    groupByName(after)
        .forEach((name, lines) -> {
          for (RequirementLine line : lines) {
            if (!earlier.contains(PackageChangeDescriber.identify(line))) {
              changes.add(
                  describer.describe(
                      findReplaced(line, oldLines.getOrDefault(name, List.of())), line, lines));
            }
          }
        });
    removed.stream().map(PackageChangeDescriber::describeRemoval).forEach(changes::add);
    return changes.stream().distinct().toList();
  }

  /// Whether `line` takes a package from git or a URL that the project did not take it from before.
  /// Another commit of the same repository is no move, and neither is a new package.
  public boolean movesToUrl(RequirementLine line) {
    Optional<String> url = findUrl(line);
    List<RequirementLine> oldLines =
        before.stream().filter(old -> old.project().equals(line.project())).toList();
    return url.isPresent()
        && line.project().isPresent()
        && !oldLines.isEmpty()
        && oldLines.stream().map(ProjectDifference::findUrl).noneMatch(url::equals);
  }

  /// Returns the repository or URL of a requirement without its revision. A path has none.
  public static Optional<String> findUrl(RequirementLine line) {
    return Optional.of(line)
        .filter(_ ->
            !(line.target() instanceof RequirementTarget.Named
                || line.target() instanceof RequirementTarget.Invalid))
        .map(_ ->
            new DependencyUrlOrPath(
                line.target() instanceof RequirementTarget.Git git
                    ? "git+" + git.source().repositoryUrl() + "@HEAD"
                    : PackageChangeDescriber.sourceOf(line)))
        .filter(DependencyUrlOrPath::isUrl)
        .map(DependencyUrlOrPath::baseUrl);
  }

  private static Map<ProjectName, List<RequirementLine>> groupByName(List<RequirementLine> lines) {
    return lines.stream()
        .filter(line ->
            line.project().isPresent()
                && !(line.target() instanceof RequirementTarget.WorkspaceProject))
        .collect(
            Collectors.groupingBy(
                line -> line.project().orElseThrow(), TreeMap::new, Collectors.toList()));
  }

  /// Prefers the release that the check of updates compares with. Otherwise the old or the new
  /// requirement has no version on an index, as when it comes from Git.
  private Optional<RequirementLine> findReplaced(
      RequirementLine line, List<RequirementLine> oldLines) {
    Optional<DependencyToVerify> pin =
        DependencyToVerify.of(line).flatMap(this::findReplacedDependency);
    return oldLines.stream()
        .filter(old -> pin.isEmpty() || DependencyToVerify.of(old).equals(pin))
        .findFirst();
  }

  /// Returns the entry in the earlier lock file that was upgraded or downgraded to
  /// `currentRelease`, or empty if the package is new.
  public Optional<DependencyToVerify> findReplacedDependency(Release currentRelease) {
    return selectReplaced(
        listBaselineEntries(currentRelease), DependencyToVerify::release, currentRelease);
  }

  /// Returns the earlier lock file's entries for any version of the release's package.
  private Stream<DependencyToVerify> listBaselineEntries(Release release) {
    return before.stream()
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
}
