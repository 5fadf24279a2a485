package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// The packages of an input file that a selection leaves out, each as `NAME VERSION`.
///
/// @param groups the groups that are not selected; empty if they add no package
/// @param syncedGroups those of them that a plain `uv sync` installs
/// @param folders the user's other projects that a build skips
public record OmittedPackages(
    List<String> groups,
    List<String> syncedGroups,
    List<String> byGroup,
    List<String> byExtra,
    List<String> byMarker,
    List<String> folders) {
  public static final OmittedPackages NONE = ofMarkers(List.of());

  static OmittedPackages ofMarkers(List<String> packages) {
    return new OmittedPackages(List.of(), List.of(), List.of(), List.of(), packages, List.of());
  }

  /// Whether only a group or an extra needs the release, and that is not selected.
  public boolean has(Release release) {
    return byGroup.contains(release.subject()) || byExtra.contains(release.subject());
  }

  /// Says what a selection leaves out, and how to get it.
  public List<String> groupsAndExtras(Path file) {
    List<String> notes = new ArrayList<>();
    if (!byGroup.isEmpty()) {
      notes.add(
          "%s: left out %s in groups (%s)%s; add --group NAME or --all-groups"
              .formatted(
                  file,
                  ProblemFormatter.count(byGroup.size(), "package"),
                  String.join(", ", groups),
                  syncedGroups.isEmpty()
                      ? ""
                      : ", and uv sync installs " + String.join(", ", syncedGroups)));
    }
    if (!byExtra.isEmpty()) {
      notes.add(
          "%s: left out %s in extras (%s); add --extra NAME or --all-extras"
              .formatted(file, ProblemFormatter.count(byExtra.size(), "package"), ProblemFormatter.some(byExtra, 3)));
    }
    return notes;
  }

  /// The same for a build, which also leaves out folders.
  public List<String> notes(Path file) {
    List<String> notes = new ArrayList<>(groupsAndExtras(file));
    if (!folders.isEmpty()) {
      notes.add(
          "%s: left out your own project folders (%s); your installer builds them, and so does asaman build FOLDER"
              .formatted(file, ProblemFormatter.some(folders, 5)));
    }
    return notes;
  }

  static String subject(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Named(Requirement named)
        ? named.name() + named.specifier().pin().map(version -> " " + version).orElse("")
        : line.target().toString();
  }
}
