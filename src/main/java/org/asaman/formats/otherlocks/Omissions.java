package org.asaman.formats.otherlocks;

import java.util.List;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;

/// The packages of an input file that a selection leaves out, each as `NAME VERSION`.
///
/// @param groups the groups that are not selected; empty if they add no package
/// @param syncedGroups those of them that a plain `uv sync` installs
public record Omissions(
    List<String> groups,
    List<String> syncedGroups,
    List<String> byGroup,
    List<String> byExtra,
    List<String> byMarker) {
  public static final Omissions NONE = ofMarkers(List.of());

  static Omissions ofMarkers(List<String> packages) {
    return new Omissions(List.of(), List.of(), List.of(), List.of(), packages);
  }

  static String subject(RequirementLine line) {
    return line.target() instanceof Target.Named(Requirement named)
        ? named.name() + named.specifier().pin().map(version -> " " + version).orElse("")
        : line.target().toString();
  }
}
