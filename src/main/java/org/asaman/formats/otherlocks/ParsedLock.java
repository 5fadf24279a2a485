package org.asaman.formats.otherlocks;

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
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;

/// The lock file of another program, parsed once for any number of selections.
record ParsedLock(Path file, Format format, Table root, Supplier<Map<String, String>> markers) {
  enum Format {
    UV,
    POETRY,
    PYLOCK;

    static Optional<Format> of(Path file) {
      return switch (String.valueOf(file.getFileName())) {
        case "uv.lock" -> Optional.of(UV);
        case "poetry.lock" -> Optional.of(POETRY);
        case String name when name.matches("pylock(\\.[^.]+)?\\.toml") -> Optional.of(PYLOCK);
        default -> Optional.empty();
      };
    }
  }

  /// Empty if the file does not have the name of a lock.
  static Optional<ParsedLock> of(Path file, Supplier<Map<String, String>> markers) {
    return Format.of(file)
        .map(format ->
            new ParsedLock(file, format, Table.read(file, LockedLines.LIMIT, ""), markers));
  }

  RequirementsFile select(Selection selection, List<Problem> problems) {
    return switch (format) {
      case UV -> UvLock.read(file, root, markers.get(), selection, problems);
      case POETRY -> PoetryLock.read(file, root, markers, selection, problems);
      case PYLOCK -> Pylock.read(file, root, markers, selection, problems);
    };
  }

  /// Widens the selection step by step, to see why each other package was left out.
  Omissions omissions(Selection selection, RequirementsFile selected) {
    Set<String> seen = subjects(selected).collect(Collectors.toCollection(HashSet::new));
    if (unseen(seen).isEmpty()) {
      return Omissions.NONE;
    }
    List<String> groups =
        groups().stream()
            .filter(group -> !selection.allGroups() && !selection.groups().contains(group))
            .distinct()
            .sorted()
            .toList();
    List<Problem> unreadable = new ArrayList<>();
    List<String> byGroup =
        groups.isEmpty() ? List.of() : added(selection.withAll(true, false), seen, unreadable);
    List<String> skipped = byGroup.isEmpty() && unreadable.isEmpty() ? List.of() : groups;
    List<String> byExtra =
        selection.allExtras() ? List.of() : added(selection.withAll(true, true), seen, unreadable);
    return new Omissions(
        skipped,
        format == Format.UV && !skipped.isEmpty() ? UvLock.defaultGroups(file, skipped) : List.of(),
        byGroup,
        byExtra,
        unseen(seen));
  }

  private List<String> groups() {
    return switch (format) {
      case UV -> UvLock.groups(root);
      case POETRY -> PoetryLock.groups(root);
      case PYLOCK -> Pylock.optionalGroups(root);
    };
  }

  /// A fault in a part that is not selected does not stop the run.
  private List<String> added(Selection wider, Set<String> seen, List<Problem> problems) {
    try {
      return subjects(select(wider, problems)).filter(seen::add).toList();
    } catch (AsamanException e) {
      problems.add(e.problem());
      return List.of();
    }
  }

  private Stream<String> subjects(RequirementsFile selected) {
    return selected.applying(markers.get()).stream().map(Omissions::subject);
  }

  private List<String> unseen(Set<String> seen) {
    List<String> unseen = new ArrayList<>();
    for (Table entry : root.tables(format == Format.PYLOCK ? "packages" : "package")) {
      String name = ProjectName.normalise(entry.text("name"));
      String subject =
          name
              + entry
                  .textIfAny("version")
                  .flatMap(Version::tryParse)
                  .map(version -> " " + version)
                  .orElse("");
      if (!seen.contains(name)
          && !seen.contains(subject)
          && !(format == Format.UV && UvLock.isFolder(entry))) {
        unseen.add(subject);
      }
    }
    return unseen;
  }
}
