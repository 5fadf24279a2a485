package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;

/// The dependency groups and extras to select from an application's lock.
///
/// @param forInstall true to select packages for installing instead of building; the requirements
///   then include wheel hashes, and may have sources that asaman cannot build
/// @param groups dependency groups in addition to those that are installed by default
/// @param allGroups true to cover every combination of groups, even if some conflict
/// @param allExtras true to cover every combination of extras, even if some conflict
public record DependencySelection(
    boolean forInstall,
    Set<String> groups,
    Set<String> extras,
    boolean allGroups,
    boolean allExtras) {
  public static final DependencySelection BUILD_DEFAULTS = toBuild(Set.of(), Set.of());

  /// Selects the packages to build, with these groups and extras.
  public static DependencySelection toBuild(Set<String> groups, Set<String> extras) {
    return of(RequirementPurpose.BUILD, groups, extras);
  }

  /// Selects the packages that an installer installs, with these groups and extras.
  static DependencySelection toInstall(Set<String> groups, Set<String> extras) {
    return of(RequirementPurpose.INSTALL, groups, extras);
  }

  private static DependencySelection of(
      RequirementPurpose purpose, Set<String> groups, Set<String> extras) {
    return new DependencySelection(
        purpose == RequirementPurpose.INSTALL,
        groups,
        extras,
        /* allGroups= */ false,
        /* allExtras= */ false);
  }

  RequirementPurpose purpose() {
    return forInstall ? RequirementPurpose.INSTALL : RequirementPurpose.BUILD;
  }

  public DependencySelection withAllGroups() {
    return new DependencySelection(forInstall, groups, extras, /* allGroups= */ true, allExtras);
  }

  public DependencySelection withAllExtras() {
    return new DependencySelection(forInstall, groups, extras, allGroups, /* allExtras= */ true);
  }

  /// Returns a copy that also selects all groups, all extras or both.
  public DependencySelection withAll(boolean addAllGroups, boolean addAllExtras) {
    return new DependencySelection(
        forInstall, groups, extras, allGroups || addAllGroups, allExtras || addAllExtras);
  }

  DependencySelection withInstallPurpose() {
    return toInstall(groups, extras).withAll(allGroups, allExtras);
  }

  /// Returns the equivalent command-line options, such as `--group=dev`.
  public List<String> toOptions() {
    return Stream.of(
            groups.stream().sorted().map("--group="::concat),
            extras.stream().sorted().map("--extra="::concat),
            Stream.of("--all-groups").filter(_ -> allGroups),
            Stream.of("--all-extras").filter(_ -> allExtras))
        .flatMap(options -> options)
        .toList();
  }

  /// Parses the output of [#toOptions].
  public static DependencySelection parse(List<String> options) {
    Set<String> groups = new TreeSet<>();
    Set<String> extras = new TreeSet<>();
    for (String option : options) {
      if (option.matches("--(group|extra)=.+")) {
        (option.startsWith("--group") ? groups : extras).add(option.split("=", 2)[1]);
      } else if (!option.matches("--all-(groups|extras)")) {
        throw new IllegalArgumentException("'" + option + "' chooses no packages");
      }
    }
    return toBuild(groups, extras)
        .withAll(options.contains("--all-groups"), options.contains("--all-extras"));
  }

  public boolean hasNamedGroupsOrExtras() {
    return !groups.isEmpty() || !extras.isEmpty();
  }

  /// Returns true for `--all-groups` or `--all-extras`. Such a selection must cover installing any
  /// subset of the selected groups and extras.
  public boolean hasAllGroupsOrExtras() {
    return allGroups || allExtras;
  }

  /// Returns a selection with the groups and extras of both selections.
  public DependencySelection union(DependencySelection other) {
    return new DependencySelection(
        forInstall,
        normalize(Stream.concat(groups.stream(), other.groups.stream())),
        normalize(Stream.concat(extras.stream(), other.extras.stream())),
        allGroups || other.allGroups,
        allExtras || other.allExtras);
  }

  /// Returns true if this selection contains all groups and extras of `other`.
  public boolean includes(DependencySelection other) {
    return (allGroups || !other.allGroups)
        && (allExtras || !other.allExtras)
        && other.groups.stream().allMatch(this::hasGroup)
        && other.extras.stream().allMatch(this::hasExtra);
  }

  public boolean hasGroup(String name) {
    return allGroups || containsNormalized(groups, name);
  }

  boolean hasExtra(String name) {
    return allExtras || containsNormalized(extras, name);
  }

  private static boolean containsNormalized(Collection<String> names, String name) {
    return names.stream().map(ProjectName::normalize).anyMatch(ProjectName.normalize(name)::equals);
  }

  /// Returns the normalized names of the selected groups among `knownNames`.
  Set<String> filterGroups(Collection<String> knownNames) {
    return normalize(knownNames.stream().filter(this::hasGroup));
  }

  Set<String> filterExtras(Collection<String> knownNames) {
    return normalize(knownNames.stream().filter(this::hasExtra));
  }

  private static Set<String> normalize(Stream<String> names) {
    return names.map(ProjectName::normalize).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Throws if a selected group or extra does not exist in the lock.
  void requireKnownNames(
      String file, Collection<String> knownGroups, Collection<String> knownExtras) {
    requireKnownNames(file, "group", groups, knownGroups);
    requireKnownNames(file, "extra", extras, knownExtras);
  }

  private static void requireKnownNames(
      String file, String kind, Set<String> requestedNames, Collection<String> knownNames) {
    for (String name : requestedNames) {
      if (!containsNormalized(knownNames, name)) {
        throw AsamanException.badFile(
            Path.of(file),
            "has no " + kind + " '" + name + "'",
            knownNames.isEmpty() ? "" : "it has " + String.join(", ", new TreeSet<>(knownNames)));
      }
    }
  }
}
