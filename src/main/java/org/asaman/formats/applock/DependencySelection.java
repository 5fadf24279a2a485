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

/// Which packages of a lock file are meant.
///
/// @param installed whether what is installed counts, and not what can be built: then lines have
///   the hashes of wheels too, and may come from anywhere
/// @param groups dependency groups, beside those that are installed by default
/// @param allGroups whether every choice of groups counts, even if some exclude each other
/// @param allExtras the same for extras
public record DependencySelection(
    boolean installed,
    Set<String> groups,
    Set<String> extras,
    boolean allGroups,
    boolean allExtras) {
  public static final DependencySelection TO_BUILD = toBuild(Set.of(), Set.of());

  /// Selects the packages to build, with these groups and extras.
  public static DependencySelection toBuild(Set<String> groups, Set<String> extras) {
    return of(LinePurpose.BUILD, groups, extras);
  }

  /// Selects the packages that an installer installs, with these groups and extras.
  static DependencySelection toInstall(Set<String> groups, Set<String> extras) {
    return of(LinePurpose.INSTALL, groups, extras);
  }

  private static DependencySelection of(LinePurpose purpose, Set<String> groups, Set<String> extras) {
    return new DependencySelection(
        purpose == LinePurpose.INSTALL,
        groups,
        extras,
        /* allGroups= */ false,
        /* allExtras= */ false);
  }

  LinePurpose purpose() {
    return installed ? LinePurpose.INSTALL : LinePurpose.BUILD;
  }

  public DependencySelection withAllGroups() {
    return new DependencySelection(installed, groups, extras, /* allGroups= */ true, allExtras);
  }

  public DependencySelection withAllExtras() {
    return new DependencySelection(installed, groups, extras, allGroups, /* allExtras= */ true);
  }

  /// Adds all groups, all extras or both.
  public DependencySelection withAll(boolean ofGroups, boolean ofExtras) {
    return new DependencySelection(installed, groups, extras, allGroups || ofGroups, allExtras || ofExtras);
  }

  DependencySelection forInstalled() {
    return toInstall(groups, extras).withAll(allGroups, allExtras);
  }

  /// The options that choose it.
  public List<String> options() {
    return Stream.of(
            groups.stream().sorted().map("--group="::concat),
            extras.stream().sorted().map("--extra="::concat),
            Stream.of("--all-groups").filter(_ -> allGroups),
            Stream.of("--all-extras").filter(_ -> allExtras))
        .flatMap(words -> words)
        .toList();
  }

  /// Reads what [#options] gives.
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

  public boolean hasNames() {
    return !groups.isEmpty() || !extras.isEmpty();
  }

  /// Whether it stands for many installations: any part of what is selected.
  public boolean isOpen() {
    return allGroups || allExtras;
  }

  /// The groups and extras of both.
  public DependencySelection plus(DependencySelection other) {
    return new DependencySelection(
        installed,
        normalised(Stream.concat(groups.stream(), other.groups.stream())),
        normalised(Stream.concat(extras.stream(), other.extras.stream())),
        allGroups || other.allGroups,
        allExtras || other.allExtras);
  }

  /// Whether it has all groups and extras of the other one.
  public boolean includes(DependencySelection other) {
    return (allGroups || !other.allGroups)
        && (allExtras || !other.allExtras)
        && other.groups.stream().allMatch(this::hasGroup)
        && other.extras.stream().allMatch(this::hasExtra);
  }

  public boolean hasGroup(String name) {
    return allGroups || contains(groups, name);
  }

  boolean hasExtra(String name) {
    return allExtras || contains(extras, name);
  }

  private static boolean contains(Collection<String> names, String name) {
    return names.stream().map(ProjectName::normalise).anyMatch(ProjectName.normalise(name)::equals);
  }

  /// The selected ones among these groups, with normalized names.
  Set<String> groupsOf(Collection<String> known) {
    return normalised(known.stream().filter(this::hasGroup));
  }

  Set<String> extrasOf(Collection<String> known) {
    return normalised(known.stream().filter(this::hasExtra));
  }

  private static Set<String> normalised(Stream<String> names) {
    return names.map(ProjectName::normalise).collect(Collectors.toCollection(TreeSet::new));
  }

  /// Refuses groups and extras that a lock does not have.
  void require(String file, Collection<String> knownGroups, Collection<String> knownExtras) {
    require(file, "group", groups, knownGroups);
    require(file, "extra", extras, knownExtras);
  }

  private static void require(
      String file, String kind, Set<String> wanted, Collection<String> known) {
    for (String name : wanted) {
      if (!contains(known, name)) {
        throw AsamanException.badFile(
            Path.of(file),
            "has no " + kind + " '" + name + "'",
            known.isEmpty() ? "" : "it has " + String.join(", ", new TreeSet<>(known)));
      }
    }
  }
}
