package org.asaman.formats.applock;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Restricts an installation to a subset of the built packages, following uv's semantics for
/// options such as `--no-dev` and `--package`.
///
/// @param selectionOverride the groups and extras to install, if the command names fewer than the
///   settings
/// @param excludedGroups normalized group names
/// @param members the workspace members to install; empty for all
public record InstallFilter(
    Optional<DependencySelection> selectionOverride,
    Set<String> excludedGroups,
    boolean noInstallProject,
    Set<ProjectName> members) {
  public static final InstallFilter ALL =
      new InstallFilter(Optional.empty(), Set.of(), /* noInstallProject= */ false, Set.of());
  public static final InstallFilter WITHOUT_DEV =
      of(/* noDev= */ true, /* noInstallProject= */ false, Set.of());

  /// Creates the filter for `--no-dev`, `--no-install-project` and `--package`.
  public static InstallFilter of(
      boolean noDev, boolean noInstallProject, Set<ProjectName> members) {
    return new InstallFilter(
        Optional.empty(), noDev ? Set.of("dev") : Set.of(), noInstallProject, members);
  }

  public InstallFilter withSelection(DependencySelection selection) {
    return new InstallFilter(Optional.of(selection), excludedGroups, noInstallProject, members);
  }

  public boolean canExcludeDependencies() {
    return selectionOverride.isPresent() || !excludedGroups.isEmpty() || !members.isEmpty();
  }

  /// Validates the workspace members named with `--package`. If there are none, selects the member
  /// that contains `workingFolder`, as uv does. At the workspace root, all members stay selected
  /// unless they conflict.
  public InstallFilter resolveMembers(DependencyFileReader.ParsedFile input, Path workingFolder) {
    Map<ProjectName, Path> memberFolders =
        asUvLock(input).map(UvLock::memberFolders).orElse(Map.of());
    String memberNames =
        memberFolders.keySet().stream().map(ProjectName::value).collect(Collectors.joining(", "));
    for (ProjectName member : members) {
      throwUsageIf(
          !memberFolders.containsKey(member),
          input.file() + " has no workspace member " + member,
          memberFolders.isEmpty()
              ? "--package is for uv.lock; leave it out"
              : "name one of " + memberNames);
    }
    Optional<ProjectName> currentMember =
        findEnclosingMember(memberFolders, RealPath.of(workingFolder));
    boolean atRoot =
        currentMember.equals(
            findEnclosingMember(memberFolders, RealPath.of(input.file().resolveSibling(""))));
    if (!members.isEmpty() || (atRoot && !input.hasConflictingMembers())) {
      return this;
    }
    throwUsageIf(
        currentMember.isEmpty(),
        "the members of " + input.file() + " cannot be installed together",
        "add --package with one of " + memberNames);
    return new InstallFilter(
        selectionOverride, excludedGroups, noInstallProject, Set.of(currentMember.orElseThrow()));
  }

  /// Returns the requirements to install, including the user's own projects.
  public List<RequirementLine> selectRequirements(
      DependencyFileReader.ParsedFile input,
      DependencySelection buildSelection,
      Map<String, String> markers) {
    List<RequirementLine> requirements =
        input
            .lock()
            .map(lock ->
                restrictToMembers(lock)
                    .select(effectiveSelection(input, buildSelection), () -> markers))
            .orElseGet(input::allEntries);
    return requirements.stream().filter(requirement -> requirement.appliesTo(markers)).toList();
  }

  /// Returns a predicate that tests if a built requirement should be installed.
  ///
  /// @param installedRequirements the result of [#selectRequirements]
  public Predicate<RequirementLine> toPredicate(List<RequirementLine> installedRequirements) {
    Function<RequirementLine, List<?>> toKey =
        requirement -> List.of(requirement.origin(), requirement.project());
    Set<List<?>> installedKeys =
        installedRequirements.stream().map(toKey).collect(Collectors.toSet());
    return requirement ->
        !canExcludeDependencies() || installedKeys.contains(toKey.apply(requirement));
  }

  /// Returns true if `--no-install-project` excludes the requirement. If exactly one workspace
  /// member is selected, the option refers to that member.
  public boolean isExcludedProject(RequirementLine requirement, Path root) {
    if (!noInstallProject
        || !(requirement.target() instanceof RequirementTarget.WorkspaceProject ownProject)) {
      return false;
    }
    return members.isEmpty()
        ? ownProject
            .folder()
            .filter(folder -> RealPath.of(folder.path()).equals(RealPath.of(root)))
            .isPresent()
        : ownProject.name().map(Set::of).equals(Optional.of(members));
  }

  /// Returns the requirements that a plain `uv sync` installs at the workspace root.
  public static List<RequirementLine> uvSyncRequirements(
      DependencyFileReader.ParsedFile input, Map<String, String> markers) {
    UvLock lock = asUvLock(input).orElseThrow();
    Optional<ProjectName> rootMember =
        findEnclosingMember(lock.memberFolders(), RealPath.of(input.file().resolveSibling("")));
    Set<String> groups = Set.copyOf(defaultGroups(input));
    return of(
            /* noDev= */ false,
            /* noInstallProject= */ false,
            rootMember.map(Set::of).orElse(Set.of()))
        .selectRequirements(input, DependencySelection.toBuild(groups, Set.of()), markers);
  }

  /// Returns the groups that `uv sync` installs by default.
  public static List<String> defaultGroups(DependencyFileReader.ParsedFile input) {
    return asUvLock(input)
        .map(lock -> UvLock.defaultGroups(input.file(), lock.optionalGroups()))
        .orElse(List.of())
        .stream()
        .distinct()
        .toList();
  }

  /// Returns the groups and extras to install, out of those that `buildSelection` builds.
  public DependencySelection effectiveSelection(
      DependencyFileReader.ParsedFile input, DependencySelection buildSelection) {
    DependencySelection selection =
        selectionOverride
            .map(explicitSelection -> withDefaultGroups(explicitSelection, input, buildSelection))
            .orElse(buildSelection);
    if (input.lock().isEmpty()) {
      return selection;
    }
    LockContents lock = restrictToMembers(input.lock().get());
    if (lock instanceof UvLock uvLock && uvLock.isMemberSubset()) {
      selection =
          DependencySelection.toBuild(
              selection.filterGroups(uvLock.optionalGroups()),
              selection.filterExtras(uvLock.optionalExtras()));
    }
    if (excludedGroups.isEmpty()) {
      return selection;
    }
    Collection<String> groups = selection.allGroups() ? lock.optionalGroups() : selection.groups();
    return DependencySelection.toBuild(
            groups.stream()
                .filter(group -> !excludedGroups.contains(ProjectName.normalize(group)))
                .collect(Collectors.toSet()),
            selection.extras())
        .withAll(/* addAllGroups= */ false, selection.allExtras());
  }

  /// Adds the default groups if the selection names a group, because uv's `--group` extends the
  /// defaults instead of replacing them.
  private static DependencySelection withDefaultGroups(
      DependencySelection explicitSelection,
      DependencyFileReader.ParsedFile input,
      DependencySelection buildSelection) {
    return explicitSelection.groups().isEmpty()
        ? explicitSelection
        : explicitSelection.union(
            DependencySelection.toBuild(
                buildSelection.filterGroups(defaultGroups(input)), Set.of()));
  }

  /// Throws if the project declares a conflict between the extras or groups to install.
  public void requireNoConflict(
      DependencyFileReader.ParsedFile input, DependencySelection buildSelection) {
    List<String> conflictingOptions =
        asUvLock(input)
            .map(lock ->
                ((UvLock) restrictToMembers(lock))
                    .findConflictingOptions(effectiveSelection(input, buildSelection)))
            .orElse(List.of());
    if (!conflictingOptions.isEmpty()) {
      throw AsamanException.usage(
          String.join(" and ", conflictingOptions)
              + " conflict, so they cannot be installed together",
          "install one of them, as with asaman sync --locked " + conflictingOptions.getFirst());
    }
  }

  private LockContents restrictToMembers(LockContents lock) {
    return lock instanceof UvLock uvLock && !members.isEmpty()
        ? uvLock.restrictToMembers(members)
        : lock;
  }

  private static Optional<ProjectName> findEnclosingMember(
      Map<ProjectName, Path> memberFolders, Path folder) {
    return memberFolders.entrySet().stream()
        .filter(member -> folder.startsWith(member.getValue()))
        .max(Comparator.comparingInt(member -> member.getValue().getNameCount()))
        .map(Map.Entry::getKey);
  }

  private static Optional<UvLock> asUvLock(DependencyFileReader.ParsedFile input) {
    return input.lock().filter(UvLock.class::isInstance).map(UvLock.class::cast);
  }
}
