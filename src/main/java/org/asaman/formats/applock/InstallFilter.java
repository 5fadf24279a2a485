package org.asaman.formats.applock;

import static org.asaman.formats.problem.AsamanException.refuseIf;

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

/// The part of a [DependencySelection] that one run installs, with uv's meaning.
///
/// @param chosen the groups and extras of this run, if it names fewer than the settings
/// @param noGroups the normalized names of the groups that it leaves out
/// @param members of a workspace; none means all
public record InstallFilter(
    Optional<DependencySelection> chosen, Set<String> noGroups, boolean noProject, Set<ProjectName> members) {
  public static final InstallFilter ALL =
      new InstallFilter(Optional.empty(), Set.of(), /* noProject= */ false, Set.of());
  public static final InstallFilter WITHOUT_DEV =
      of(/* noDev= */ true, /* noProject= */ false, Set.of());

  /// The part that `--no-dev`, `--no-install-project` and `--package` choose.
  public static InstallFilter of(boolean noDev, boolean noProject, Set<ProjectName> members) {
    return new InstallFilter(Optional.empty(), noDev ? Set.of("dev") : Set.of(), noProject, members);
  }

  public InstallFilter with(DependencySelection selection) {
    return new InstallFilter(Optional.of(selection), noGroups, noProject, members);
  }

  /// Whether it may leave out a dependency.
  public boolean isNarrow() {
    return chosen.isPresent() || !noGroups.isEmpty() || !members.isEmpty();
  }

  /// The same with checked members. If none is named, it takes the one around `here`, as uv does.
  /// The root stands for all, unless they conflict.
  public InstallFilter in(DependencyFileReader.Parsed input, Path here) {
    Map<ProjectName, Path> known = uv(input).map(UvLock::memberFolders).orElse(Map.of());
    String names =
        known.keySet().stream().map(ProjectName::value).collect(Collectors.joining(", "));
    for (ProjectName member : members) {
      refuseIf(
          !known.containsKey(member),
          input.file() + " has no workspace member " + member,
          known.isEmpty() ? "--package is for uv.lock; leave it out" : "name one of " + names);
    }
    Optional<ProjectName> member = around(known, RealPath.of(here));
    boolean atRoot = member.equals(around(known, RealPath.of(input.file().resolveSibling(""))));
    if (!members.isEmpty() || (atRoot && !input.hasConflictingMembers())) {
      return this;
    }
    refuseIf(
        member.isEmpty(),
        "the members of " + input.file() + " cannot be installed together",
        "add --package with one of " + names);
    return new InstallFilter(chosen, noGroups, noProject, Set.of(member.orElseThrow()));
  }

  /// Its lines, with the user's own projects.
  public List<RequirementLine> lines(
      DependencyFileReader.Parsed input, DependencySelection all, Map<String, String> markers) {
    List<RequirementLine> lines =
        input
            .lock()
            .map(lock -> narrow(lock).select(selection(input, all), () -> markers))
            .orElseGet(input::all);
    return lines.stream().filter(line -> line.appliesTo(markers)).toList();
  }

  /// Returns a test for whether a line that is built is among the `installed` ones, which [#lines]
  /// gave.
  public Predicate<RequirementLine> keeps(List<RequirementLine> installed) {
    Function<RequirementLine, List<?>> key = line -> List.of(line.origin(), line.project());
    Set<List<?>> keys = installed.stream().map(key).collect(Collectors.toSet());
    return line -> !isNarrow() || keys.contains(key.apply(line));
  }

  /// Whether `--no-install-project` leaves out a line. With one member, that member is the project.
  public boolean skips(RequirementLine line, Path root) {
    if (!noProject || !(line.target() instanceof RequirementTarget.OwnProject own)) {
      return false;
    }
    return members.isEmpty()
        ? own.folder()
            .filter(folder -> RealPath.of(folder.path()).equals(RealPath.of(root)))
            .isPresent()
        : own.name().map(Set::of).equals(Optional.of(members));
  }

  /// What `uv sync` installs at the root of a `uv.lock`, without options.
  public static List<RequirementLine> ofUvSync(
      DependencyFileReader.Parsed input, Map<String, String> markers) {
    UvLock lock = uv(input).orElseThrow();
    Optional<ProjectName> root =
        around(lock.memberFolders(), RealPath.of(input.file().resolveSibling("")));
    Set<String> groups = Set.copyOf(defaultGroups(input));
    return of(false, false, root.map(Set::of).orElse(Set.of()))
        .lines(input, DependencySelection.toBuild(groups, Set.of()), markers);
  }

  /// The groups that `uv sync` installs without options.
  public static List<String> defaultGroups(DependencyFileReader.Parsed input) {
    return uv(input)
        .map(lock -> UvLock.defaultGroups(input.file(), lock.optionalGroups()))
        .orElse(List.of())
        .stream()
        .distinct()
        .toList();
  }

  /// Its groups and extras, out of `all` that are built.
  public DependencySelection selection(DependencyFileReader.Parsed input, DependencySelection all) {
    DependencySelection selection = chosen.map(named -> withDefaultGroups(named, input, all)).orElse(all);
    if (input.lock().isEmpty()) {
      return selection;
    }
    LockContents lock = narrow(input.lock().get());
    if (lock instanceof UvLock part && part.isPart()) {
      selection =
          DependencySelection.toBuild(
              selection.groupsOf(part.optionalGroups()), selection.extrasOf(part.optionalExtras()));
    }
    if (noGroups.isEmpty()) {
      return selection;
    }
    Collection<String> groups = selection.allGroups() ? lock.optionalGroups() : selection.groups();
    return DependencySelection.toBuild(
            groups.stream()
                .filter(group -> !noGroups.contains(ProjectName.normalise(group)))
                .collect(Collectors.toSet()),
            selection.extras())
        .withAll(/* ofGroups= */ false, selection.allExtras());
  }

  /// As in uv, a named group comes in addition to the default groups.
  private static DependencySelection withDefaultGroups(
      DependencySelection named, DependencyFileReader.Parsed input, DependencySelection all) {
    return named.groups().isEmpty()
        ? named
        : named.plus(DependencySelection.toBuild(all.groupsOf(defaultGroups(input)), Set.of()));
  }

  /// Throws if it has extras or groups that the project declares to conflict.
  public void requireNoConflict(DependencyFileReader.Parsed input, DependencySelection all) {
    List<String> options =
        uv(input)
            .map(lock -> ((UvLock) narrow(lock)).conflict(selection(input, all)))
            .orElse(List.of());
    if (!options.isEmpty()) {
      throw AsamanException.usage(
          String.join(" and ", options) + " conflict, so they cannot be installed together",
          "install one of them, as with asaman sync --locked " + options.getFirst());
    }
  }

  private LockContents narrow(LockContents lock) {
    return lock instanceof UvLock workspace && !members.isEmpty() ? workspace.only(members) : lock;
  }

  private static Optional<ProjectName> around(Map<ProjectName, Path> members, Path folder) {
    return members.entrySet().stream()
        .filter(member -> folder.startsWith(member.getValue()))
        .max(Comparator.comparingInt(member -> member.getValue().getNameCount()))
        .map(Map.Entry::getKey);
  }

  private static Optional<UvLock> uv(DependencyFileReader.Parsed input) {
    return input.lock().filter(UvLock.class::isInstance).map(UvLock.class::cast);
  }
}
