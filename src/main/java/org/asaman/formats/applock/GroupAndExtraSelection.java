package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;

/// The dependency groups and extras to select from a lock file such as `uv.lock`.
///
/// @param forInstall true to select packages for installing, from wheels or sdists. False to select
///   packages for building from source
/// @param groups the groups to add to the default dependencies
/// @param allGroups true to select all groups, even if they conflict with each other
/// @param allExtras true to select all extras, even if they conflict with each other
/// @param defaultGroupsExcept if present, also selects each lock's default groups, apart from
///   these. This is for `asaman verify`, which reads several locks and their earlier versions. A
///   sync names all its groups in `groups`
public record GroupAndExtraSelection(
    boolean forInstall,
    Set<String> groups,
    Set<String> extras,
    boolean allGroups,
    boolean allExtras,
    Optional<Set<String>> defaultGroupsExcept) {
  public static final GroupAndExtraSelection BUILD_DEFAULTS = toBuild(Set.of(), Set.of());

  public GroupAndExtraSelection(
      boolean forInstall,
      Set<String> groups,
      Set<String> extras,
      boolean allGroups,
      boolean allExtras) {
    this(forInstall, groups, extras, allGroups, allExtras, Optional.empty());
  }

  /// Creates a selection of groups and extras whose packages will be built from source.
  public static GroupAndExtraSelection toBuild(Set<String> groups, Set<String> extras) {
    return new GroupAndExtraSelection(
        /* forInstall= */ false, groups, extras, /* allGroups= */ false, /* allExtras= */ false);
  }

  LockFileReadMode readMode() {
    return forInstall ? LockFileReadMode.INSTALL : LockFileReadMode.BUILD;
  }

  public GroupAndExtraSelection withAllGroups() {
    return withAll(/* addAllGroups= */ true, /* addAllExtras= */ false);
  }

  public GroupAndExtraSelection withAllExtras() {
    return withAll(/* addAllGroups= */ false, /* addAllExtras= */ true);
  }

  /// Returns a copy that also selects all groups, all extras or both.
  public GroupAndExtraSelection withAll(boolean addAllGroups, boolean addAllExtras) {
    return new GroupAndExtraSelection(
        forInstall,
        groups,
        extras,
        allGroups || addAllGroups,
        allExtras || addAllExtras,
        defaultGroupsExcept);
  }

  GroupAndExtraSelection withInstallMode() {
    return new GroupAndExtraSelection(
        /* forInstall= */ true, groups, extras, allGroups, allExtras, defaultGroupsExcept);
  }

  /// Returns a copy that also selects each lock's default groups, apart from `excluded`.
  public GroupAndExtraSelection withDefaultGroupsExcept(Set<String> excluded) {
    return new GroupAndExtraSelection(
        forInstall, groups, extras, allGroups, allExtras, Optional.of(excluded));
  }

  /// Returns a copy that names the default groups that it selects from this lock.
  GroupAndExtraSelection resolveDefaultGroups(ParsedLockFile lock) {
    if (defaultGroupsExcept.isEmpty()) {
      return this;
    }
    Set<String> defaults = normalize(lock.defaultGroups().stream());
    defaults.removeAll(defaultGroupsExcept.get());
    return plusGroups(defaults);
  }

  /// Returns a copy that also names these groups, unless it already selects them.
  public GroupAndExtraSelection plusGroups(Collection<String> names) {
    Set<String> all = new TreeSet<>(groups);
    names.stream().filter(name -> !hasGroup(name)).forEach(all::add);
    return new GroupAndExtraSelection(forInstall, all, extras, allGroups, allExtras);
  }

  /// Returns a copy that does not name these groups.
  public GroupAndExtraSelection minusGroups(Collection<String> names) {
    Set<String> rest = new TreeSet<>(groups);
    rest.removeIf(group -> containsNormalized(names, group));
    return new GroupAndExtraSelection(forInstall, rest, extras, allGroups, allExtras);
  }

  /// Returns a copy that selects only the extras.
  public GroupAndExtraSelection withoutGroups() {
    return new GroupAndExtraSelection(
        forInstall, Set.of(), extras, /* allGroups= */ false, allExtras);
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

  /// Parses options such as `--group=dev` and `--all-extras`. This is the inverse of [#toOptions].
  public static GroupAndExtraSelection parse(List<String> options) {
    Set<String> groups = new TreeSet<>();
    Set<String> extras = new TreeSet<>();
    for (String option : options) {
      if (option.matches("--(group|extra)=.+")) {
        (option.startsWith("--group") ? groups : extras).add(option.split("=", 2)[1]);
      } else if (!option.matches("--all-(groups|extras)")) {
        throw new IllegalArgumentException("'" + option + "' is not a group or extra option");
      }
    }
    return toBuild(groups, extras)
        .withAll(options.contains("--all-groups"), options.contains("--all-extras"));
  }

  public boolean hasNamedGroupsOrExtras() {
    return !groups.isEmpty() || !extras.isEmpty();
  }

  /// Returns true if all groups or all extras are selected. The selection must then cover an
  /// install of any subset of them.
  public boolean hasAllGroupsOrExtras() {
    return allGroups || allExtras;
  }

  /// Returns a selection with the groups and extras of both selections.
  public GroupAndExtraSelection union(GroupAndExtraSelection other) {
    return new GroupAndExtraSelection(
        forInstall,
        normalize(Stream.concat(groups.stream(), other.groups.stream())),
        normalize(Stream.concat(extras.stream(), other.extras.stream())),
        allGroups || other.allGroups,
        allExtras || other.allExtras);
  }

  /// Returns true if this selection contains all groups and extras of `other`.
  public boolean includes(GroupAndExtraSelection other) {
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

  /// Filters group names down to those in this selection, and returns them normalized.
  Set<String> filterGroups(Collection<String> knownNames) {
    return normalize(knownNames.stream().filter(this::hasGroup));
  }

  Set<String> filterExtras(Collection<String> knownNames) {
    return normalize(knownNames.stream().filter(this::hasExtra));
  }

  static Set<String> normalize(Stream<String> names) {
    return names.map(ProjectName::normalize).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Throws if the user selected a group or extra that the application's lock file does not define.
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
            "the lock file has no " + kind + " '" + name + "'",
            Hint.of(
                knownNames.isEmpty()
                    ? "omit this " + kind + ", or add it to the project and update the lock file"
                    : "use one of: " + String.join(", ", new TreeSet<>(knownNames))));
      }
    }
  }
}
