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
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.LockedIndex;
import org.asaman.formats.requirements.PipedInput;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.toml.TomlTableReader;

/// The lock file of another program, parsed once for any number of selections.
record ParsedLock(Path file, LockContents contents, Supplier<Map<String, String>> markers) {
  /// Parses a TOML lock from a file or a pipe.
  static TomlTableReader readToml(Path file) {
    String text = PipedInput.text(file).orElseGet(() -> TomlTableReader.text(file, TomlTableReader.LOCK_LIMIT, ""));
    return TomlTableReader.parseLock(file.toString(), text, "");
  }

  /// An odd entry stays a line of a verification. For a build, it is added to `problems`.
  RequirementsFile select(DependencySelection selection, List<Problem> problems) {
    List<RequirementLine> lines = new ArrayList<>();
    for (RequirementLine line : packages(contents.select(selection, markers))) {
      if (!selection.installed() && line.target() instanceof RequirementTarget.Odd odd) {
        problems.add(odd.problem());
      } else {
        lines.add(line);
      }
    }
    return new RequirementsFile(file, List.of(file), lines, List.of(), List.of());
  }

  /// Drops the user's own projects, and entries that repeat another for a group or extra.
  static List<RequirementLine> packages(List<RequirementLine> lines) {
    record Key(
        RequirementTarget target, List<Hash> hashes, List<LockedFile> files, Optional<LockedIndex> index) {}
    Set<Key> seen = new HashSet<>();
    return lines.stream()
        .filter(line -> !(line.target() instanceof RequirementTarget.OwnProject))
        .filter(line -> seen.add(new Key(line.target(), line.hashes(), line.files(), line.index())))
        .toList();
  }

  /// Widens the selection step by step, to see why each other package was left out.
  OmittedPackages omissions(DependencySelection selection, RequirementsFile selected) {
    Set<String> seen =
        subjects(
                selection.installed()
                    ? selected
                    : select(selection.forInstalled(), new ArrayList<>()))
            .collect(Collectors.toCollection(HashSet::new));
    List<String> all =
        packages(contents.all()).stream().map(OmittedPackages::subject).distinct().toList();
    List<String> folders = selection.installed() ? List.of() : folders(selection);
    if (seen.containsAll(all) && folders.isEmpty()) {
      return OmittedPackages.NONE;
    }
    List<String> groups =
        contents.optionalGroups().stream()
            .filter(group -> !selection.hasGroup(group))
            .distinct()
            .sorted()
            .toList();
    List<Problem> unreadable = new ArrayList<>();
    List<String> byGroup =
        groups.isEmpty() ? List.of() : added(selection.withAllGroups(), seen, unreadable);
    List<String> skipped = byGroup.isEmpty() && unreadable.isEmpty() ? List.of() : groups;
    List<String> byExtra =
        selection.allExtras()
            ? List.of()
            : added(selection.withAllGroups().withAllExtras(), seen, unreadable);
    return new OmittedPackages(
        skipped,
        contents instanceof UvLock && !skipped.isEmpty()
            ? UvLock.defaultGroups(file, skipped)
            : List.of(),
        byGroup,
        byExtra,
        all.stream().filter(subject -> !seen.contains(subject)).toList(),
        folders);
  }

  private List<String> folders(DependencySelection selection) {
    Optional<ProjectName> locked = LocalProjects.name(file.resolveSibling(""));
    return contents.select(selection, markers).stream()
        .map(RequirementLine::target)
        .filter(target -> target instanceof RequirementTarget.OwnProject && !target.name().equals(locked))
        .map(RequirementTarget::toString)
        .distinct()
        .toList();
  }

  /// A fault in a part that is not selected does not stop the run.
  private List<String> added(DependencySelection wider, Set<String> seen, List<Problem> problems) {
    try {
      return subjects(select(wider.forInstalled(), problems)).filter(seen::add).toList();
    } catch (AsamanException e) {
      problems.add(e.problem());
      return List.of();
    }
  }

  private Stream<String> subjects(RequirementsFile selected) {
    return selected.applying(markers.get()).stream().map(OmittedPackages::subject);
  }
}
