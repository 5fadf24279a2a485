package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.asaman.formats.problem.ShellQuoter;

/// Describes the user's shell and project, so that messages can suggest commands that work as
/// typed.
///
/// @param project the project's folder; the empty path for the working directory
/// @param pythonVersion the version for a new virtual environment, such as `3.13`
/// @param hasPip false if the active virtual environment lacks pip
public record CommandSuggestionInputs(
    Path project,
    Map<String, String> environment,
    Supplier<String> pythonVersion,
    BooleanSupplier hasPip) {

  boolean isInProject() {
    return project.toString().isEmpty();
  }

  /// Appends `option` and the project folder to a command, as in `poetry -P app`. Appends nothing
  /// if the project is the working directory.
  String withProjectOption(String command, String option) {
    return isInProject() ? command : command + " " + option + " " + ShellQuoter.quote(project);
  }
}
