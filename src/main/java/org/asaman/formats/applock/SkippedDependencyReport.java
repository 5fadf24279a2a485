package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// The packages in a dependency file that asaman skips, grouped by reason. Each package is a string
/// such as `idna 3.7`.
///
/// @param unselectedGroups the dependency groups that the user did not request; empty if no package
///   was skipped for that reason
/// @param localProjects the packages that are skipped because they are local folders
public record SkippedDependencyReport(
    List<String> unselectedGroups,
    List<String> byGroup,
    List<String> byExtra,
    List<String> byMarker,
    List<String> localProjects) {
  public static final SkippedDependencyReport NONE = ofMarkers(List.of());

  static SkippedDependencyReport ofMarkers(List<String> packages) {
    return new SkippedDependencyReport(List.of(), List.of(), List.of(), packages, List.of());
  }

  /// Returns a copy that has no note about groups, for a user who has asked for fewer of them.
  public SkippedDependencyReport withoutGroups() {
    return new SkippedDependencyReport(List.of(), List.of(), byExtra, byMarker, localProjects);
  }

  /// Returns true if the package was left out because its group or extra was not selected.
  public boolean isOmittedByGroupOrExtra(Release release) {
    return byGroup.contains(release.displayName()) || byExtra.contains(release.displayName());
  }

  /// Returns messages that tell the user which packages were left out, and suggest `--group` or
  /// `--extra`.
  public List<Message> groupAndExtraNotes(Path file) {
    List<Message> notes = new ArrayList<>();
    if (!byGroup.isEmpty()) {
      notes.add(
          Message.of(
              "%s: skipped %s in dependency groups (%s)"
                  .formatted(
                      file,
                      ProblemFormatter.pluralize(byGroup.size(), "package"),
                      String.join(", ", unselectedGroups)),
              Hint.of("to include them, pass `--group` with a group's name, or `--all-groups`")));
    }
    if (!byExtra.isEmpty()) {
      notes.add(
          Message.of(
              "%s: skipped %s in extras (%s)"
                  .formatted(
                      file,
                      ProblemFormatter.pluralize(byExtra.size(), "package"),
                      ProblemFormatter.abbreviateList(byExtra, 3)),
              Hint.of("to include them, pass `--extra` with an extra's name, or `--all-extras`")));
    }
    return notes;
  }

  /// Returns messages about everything that a build leaves out: groups, extras and local project
  /// folders.
  public List<Message> notesForBuild(Path file) {
    List<Message> notes = new ArrayList<>(groupAndExtraNotes(file));
    if (!localProjects.isEmpty()) {
      notes.add(
          Message.of(
              "%s: skipped your local projects (%s)"
                  .formatted(file, ProblemFormatter.abbreviateList(localProjects, 5)),
              Hint.of("let pip or uv build them, or pass their directories to `asaman build`")));
    }
    return notes;
  }

  static String displayName(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Named(Requirement requirement)
        ? requirement.name()
            + requirement.specifier().pinnedVersion().map(version -> " " + version).orElse("")
        : line.target().toString();
  }
}
