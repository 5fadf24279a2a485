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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Decides which of the built packages to install. Implements options such as `--no-dev` and
/// `--package`, with the same meaning as in uv.
///
/// @param selectionOverride the groups and extras of this run, if they are only a subset of those
///   in the project's settings
/// @param excludedGroups the normalized names of the dependency groups to skip
/// @param members the workspace members to install; an empty set means all members
public record PackageInstallFilter(
    Optional<GroupAndExtraSelection> selectionOverride,
    Set<String> excludedGroups,
    boolean noInstallProject,
    Set<ProjectName> members) {
  public static final PackageInstallFilter ALL =
      new PackageInstallFilter(Optional.empty(), Set.of(), /* noInstallProject= */ false, Set.of());
  public static final PackageInstallFilter WITHOUT_DEV =
      of(/* noDev= */ true, /* noInstallProject= */ false, Set.of());

  /// Creates the filter for `--no-dev`, `--no-install-project` and `--package`.
  public static PackageInstallFilter of(
      boolean noDev, boolean noInstallProject, Set<ProjectName> members) {
    return new PackageInstallFilter(
        Optional.empty(), noDev ? Set.of("dev") : Set.of(), noInstallProject, members);
  }

  public PackageInstallFilter withSelection(GroupAndExtraSelection selection) {
    return new PackageInstallFilter(
        Optional.of(selection), excludedGroups, noInstallProject, members);
  }

  public boolean canExcludeDependencies() {
    return selectionOverride.isPresent() || !excludedGroups.isEmpty() || !members.isEmpty();
  }

  /// Decides which workspace members to install, and throws if `--package` names an unknown one.
  ///
  /// Without `--package`, the working folder decides:
  /// - in a member's folder, only that member is installed, as in uv
  /// - at the workspace root, all members are installed, or only the root project if they conflict
  public PackageInstallFilter resolveMembers(
      DependencyFileReader.ParsedFile input, Path workingFolder) {
    Map<ProjectName, Path> memberFolders =
        asUvLock(input).map(UvLock::memberFolders).orElse(Map.of());
    String memberNames =
        memberFolders.keySet().stream().map(ProjectName::value).collect(Collectors.joining(", "));
    for (ProjectName member : members) {
      throwUsageIf(
          !memberFolders.containsKey(member),
          input.file() + " has no workspace member " + member,
          memberFolders.isEmpty()
              ? Hint.of("omit `--package`, which applies only to a uv workspace")
              : Hint.of("pass `--package` with one of: " + memberNames));
    }
    Optional<ProjectName> currentMember =
        findEnclosingMember(memberFolders, PathCanonicalizer.of(workingFolder));
    boolean atRoot =
        currentMember.equals(
            findEnclosingMember(
                memberFolders, PathCanonicalizer.of(input.file().resolveSibling(""))));
    if (!members.isEmpty() || (atRoot && !input.hasConflictingMembers())) {
      return this;
    }
    throwUsageIf(
        currentMember.isEmpty(),
        "the workspace members of "
            + input.file()
            + " conflict, so they cannot be installed together",
        Hint.of("pass `--package` with one of: " + memberNames));
    return new PackageInstallFilter(
        selectionOverride, excludedGroups, noInstallProject, Set.of(currentMember.orElseThrow()));
  }

  /// Returns the requirements to install, including local projects such as workspace members.
  public List<RequirementLine> selectRequirements(
      DependencyFileReader.ParsedFile input,
      GroupAndExtraSelection buildSelection,
      Map<String, String> markers) {
    return new DependencyFileReader.ParsedFile(
            input.file(),
            input.lock().map(this::restrictToMembers),
            input.requirements(),
            input.problems())
        .selectEntries(effectiveSelection(input, buildSelection), markers);
  }

  /// Returns a predicate that tests whether a requirement will be installed. Looks it up in
  /// `installedRequirements` only if the user's options can exclude dependencies. Otherwise every
  /// requirement passes.
  public Predicate<RequirementLine> toPredicate(List<RequirementLine> installedRequirements) {
    Function<RequirementLine, List<?>> toKey =
        requirement -> List.of(requirement.origin(), requirement.project());
    Set<List<?>> installedKeys =
        installedRequirements.stream().map(toKey).collect(Collectors.toSet());
    return requirement ->
        !canExcludeDependencies() || installedKeys.contains(toKey.apply(requirement));
  }

  /// Returns true if `--no-install-project` excludes the requirement. That flag normally excludes
  /// the root project. With a single `--package NAME`, it excludes `NAME` instead.
  public boolean isExcludedProject(RequirementLine requirement, Path root) {
    if (!noInstallProject
        || !(requirement.target() instanceof RequirementTarget.WorkspaceProject workspaceProject)) {
      return false;
    }
    return members.isEmpty()
        ? workspaceProject
            .folder()
            .filter(
                folder -> PathCanonicalizer.of(folder.path()).equals(PathCanonicalizer.of(root)))
            .isPresent()
        : workspaceProject.name().map(Set::of).equals(Optional.of(members));
  }

  /// Returns the requirements that a plain `uv sync` installs at the workspace root.
  public static List<RequirementLine> uvSyncRequirements(
      DependencyFileReader.ParsedFile input, Map<String, String> markers) {
    UvLock lock = asUvLock(input).orElseThrow();
    Optional<ProjectName> rootMember =
        findEnclosingMember(
            lock.memberFolders(), PathCanonicalizer.of(input.file().resolveSibling("")));
    Set<String> groups = input.defaultGroups();
    return of(
            /* noDev= */ false,
            /* noInstallProject= */ false,
            rootMember.map(Set::of).orElse(Set.of()))
        .selectRequirements(input, GroupAndExtraSelection.toBuild(groups, Set.of()), markers);
  }

  /// Returns the groups and extras to install. Starts with those selected for the build, and
  /// applies install options such as `--no-dev`.
  public GroupAndExtraSelection effectiveSelection(
      DependencyFileReader.ParsedFile input, GroupAndExtraSelection buildSelection) {
    GroupAndExtraSelection selection =
        selectionOverride
            .map(explicitSelection -> withDefaultGroups(explicitSelection, input, buildSelection))
            .orElse(buildSelection);
    if (input.lock().isEmpty()) {
      return selection;
    }
    ParsedLockFile lock = restrictToMembers(input.lock().get());
    if (lock instanceof UvLock uvLock && uvLock.isMemberSubset()) {
      selection =
          GroupAndExtraSelection.toBuild(
              selection.filterGroups(uvLock.optionalGroups()),
              selection.filterExtras(uvLock.optionalExtras()));
    }
    if (excludedGroups.isEmpty()) {
      return selection;
    }
    Collection<String> groups = selection.allGroups() ? lock.optionalGroups() : selection.groups();
    return GroupAndExtraSelection.toBuild(
            groups.stream()
                .filter(group -> !excludedGroups.contains(ProjectName.normalize(group)))
                .collect(Collectors.toSet()),
            selection.extras())
        .withAll(/* addAllGroups= */ false, selection.allExtras());
  }

  /// Adds the project's default dependency groups if the user passed `--group`. As in uv, that
  /// option extends the defaults instead of replacing them.
  private static GroupAndExtraSelection withDefaultGroups(
      GroupAndExtraSelection explicitSelection,
      DependencyFileReader.ParsedFile input,
      GroupAndExtraSelection buildSelection) {
    return explicitSelection.groups().isEmpty() || asUvLock(input).isEmpty()
        ? explicitSelection
        : explicitSelection.plusGroups(buildSelection.filterGroups(input.defaultGroups()));
  }

  /// Throws if the project declares a conflict between the extras or groups to install.
  ///
  /// @param firstSteps additional hints for the error, shown before the default hint
  public void requireNoConflict(
      DependencyFileReader.ParsedFile input,
      GroupAndExtraSelection buildSelection,
      List<Hint> firstSteps) {
    List<String> conflictingOptions =
        asUvLock(input)
            .map(lock ->
                ((UvLock) restrictToMembers(lock))
                    .findConflictingOptions(effectiveSelection(input, buildSelection)))
            .orElse(List.of());
    if (!conflictingOptions.isEmpty()) {
      throw AsamanException.usage(
          Message.of(
                  String.join(" and ", conflictingOptions)
                      + " conflict, so they cannot be installed together")
              .withHints(firstSteps)
              .withHints(
                  Hint.of(
                      "select only one of them, as in `asaman sync --locked "
                          + conflictingOptions.getFirst()
                          + "`")));
    }
  }

  private ParsedLockFile restrictToMembers(ParsedLockFile lock) {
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
