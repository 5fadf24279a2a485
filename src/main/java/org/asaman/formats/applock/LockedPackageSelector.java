package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedPackageIndex;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.toml.TomlTableReader;

/// Selects the packages for the given groups and extras from an application's lock file (such as
/// `uv.lock`). Also explains why the other packages were left out.
record LockedPackageSelector(
    Path file, ParsedLockFile contents, Supplier<Map<String, String>> markers) {
  /// Parses a TOML lock file, such as `uv.lock`. The path may also be a pipe, such as `/dev/stdin`.
  static TomlTableReader readToml(Path file) {
    String text =
        PipedInputBuffer.capturedText(file)
            .orElseGet(() -> TomlTableReader.readText(file, TomlTableReader.MAX_LOCK_BYTES));
    // These keys may repeat an index from the user's own settings. asaman finds a package's files
    // on the configured indexes, and not at the locked locations.
    return TomlTableReader.parse(file.toString(), text)
        .rejectNetworkShares("registry", "index", "sdist", "wheels", "files", "options");
  }

  /// Returns the requirements for the selected groups and extras.
  ///
  /// Malformed lock file entries are normally left out and added to `problems`. If
  /// `selection.forInstall()` is true, they stay in the result instead, so that `asaman verify` can
  /// report each one.
  RequirementsFile select(GroupAndExtraSelection selection, List<Problem> problems) {
    List<RequirementLine> requirements = new ArrayList<>();
    for (RequirementLine requirement :
        distinctDependencies(contents.select(selection.resolveDefaultGroups(contents), markers))) {
      if (!selection.forInstall()
          && requirement.target() instanceof RequirementTarget.Invalid invalidEntry) {
        problems.add(invalidEntry.problem());
      } else {
        requirements.add(requirement);
      }
    }
    return new RequirementsFile(file, List.of(file), requirements, List.of(), List.of());
  }

  /// Removes workspace projects and duplicates from the list. Duplicates occur when a lock repeats
  /// a package for several groups or extras.
  static List<RequirementLine> distinctDependencies(List<RequirementLine> requirements) {
    record Key(
        RequirementTarget target,
        List<Hash> hashes,
        List<LockedFile> files,
        Optional<LockedPackageIndex> index) {}
    Set<Key> seenKeys = new HashSet<>();
    return requirements.stream()
        .filter(line -> !(line.target() instanceof RequirementTarget.WorkspaceProject))
        .filter(
            line -> seenKeys.add(new Key(line.target(), line.hashes(), line.files(), line.index())))
        .toList();
  }

  /// Returns the packages in the application's lock file that will be skipped, grouped by reason. A
  /// package is skipped if the user did not request its group or extra, or if its marker is false.
  SkippedDependencyReport findOmissions(
      GroupAndExtraSelection requested, RequirementsFile selectedRequirements) {
    GroupAndExtraSelection selection = requested.resolveDefaultGroups(contents);
    Set<String> seenPackages =
        displayNames(
                selection.forInstall()
                    ? selectedRequirements
                    : select(selection.withInstallMode(), new ArrayList<>()))
            .collect(Collectors.toCollection(HashSet::new));
    List<String> allPackages =
        distinctDependencies(contents.allEntries()).stream()
            .map(SkippedDependencyReport::displayName)
            .distinct()
            .toList();
    List<String> localProjects = selection.forInstall() ? List.of() : findLocalProjects(selection);
    if (seenPackages.containsAll(allPackages) && localProjects.isEmpty()) {
      return SkippedDependencyReport.NONE;
    }
    List<String> unselectedGroups =
        contents.optionalGroups().stream()
            .filter(group -> !selection.hasGroup(group))
            .distinct()
            .sorted()
            .toList();
    List<Problem> problems = new ArrayList<>();
    List<String> byGroup =
        unselectedGroups.isEmpty()
            ? List.of()
            : findAddedPackages(selection.withAllGroups(), seenPackages, problems);
    List<String> omittedGroups =
        byGroup.isEmpty() && problems.isEmpty() ? List.of() : unselectedGroups;
    List<String> byExtra =
        selection.allExtras()
            ? List.of()
            : findAddedPackages(selection.withAllGroups().withAllExtras(), seenPackages, problems);
    return new SkippedDependencyReport(
        omittedGroups,
        byGroup,
        byExtra,
        allPackages.stream().filter(displayName -> !seenPackages.contains(displayName)).toList(),
        localProjects);
  }

  private List<String> findLocalProjects(GroupAndExtraSelection selection) {
    Optional<ProjectName> rootProject = FirstPartyProjectDetector.readName(file.resolveSibling(""));
    return contents.select(selection, markers).stream()
        .map(RequirementLine::target)
        .filter(target ->
            target instanceof RequirementTarget.WorkspaceProject
                && !target.name().equals(rootProject))
        .map(RequirementTarget::toString)
        .distinct()
        .toList();
  }

  /// Returns the packages that a wider selection of groups or extras would add.
  ///
  /// @param seenPackages the packages to skip. The returned packages are added to this set
  /// @param problems collects errors. They are not fatal, because the user did not request these
  ///   groups or extras
  private List<String> findAddedPackages(
      GroupAndExtraSelection widerSelection, Set<String> seenPackages, List<Problem> problems) {
    try {
      return displayNames(select(widerSelection.withInstallMode(), problems))
          .filter(seenPackages::add)
          .toList();
    } catch (AsamanException e) {
      problems.add(e.problem());
      return List.of();
    }
  }

  private Stream<String> displayNames(RequirementsFile selectedRequirements) {
    return selectedRequirements.applicableLines(markers.get()).stream()
        .map(SkippedDependencyReport::displayName);
  }
}
