package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.asaman.formats.requirements.ShellTokenizer;

/// Describes the user's shell and project, so that hints can suggest commands that work there.
///
/// @param project the project's folder; the empty path for the working directory
/// @param pythonVersion the minor version for a new virtual environment, such as `3.13`
/// @param hasPip false if the active virtual environment lacks pip
public record ShellContext(
    Path project,
    Map<String, String> environment,
    Supplier<String> pythonVersion,
    BooleanSupplier hasPip) {
  boolean isInProject() {
    return project.toString().isEmpty();
  }

  /// Appends the option that selects the project, unless the project is the working directory.
  String withProjectOption(String command, String option) {
    return isInProject() ? command : command + " " + option + " " + ShellTokenizer.quote(project);
  }
}
