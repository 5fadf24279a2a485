package org.asaman.engine.request;

import java.util.Set;
import org.asaman.formats.config.Config;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;

/// Which packages of a lock are wanted, and which of them are not built.
///
/// @param onlyBinary those that the command line adds to the setting
public record PackageChoice(Selection selection, Set<ProjectName> onlyBinary) {
  public static final PackageChoice DEFAULT = new PackageChoice(Selection.TO_BUILD, Set.of());

  /// Whether the published wheel of a line is taken.
  public boolean isBinary(RequirementLine line, Config config) {
    return line.project()
        .filter(name -> onlyBinary.contains(name) || config.onlyBinary().contains(name))
        .isPresent();
  }
}
