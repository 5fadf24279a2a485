package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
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
  /// Suggests a command that updates a lock. It gets `projectOption` and the lock's folder, unless
  /// that is the working directory.
  static Hint updateLockHint(Path lock, String projectOption, String... command) {
    return Hint.command(
        "to update it, run",
        Stream.concat(
                Stream.of(command),
                Stream.ofNullable(lock.getParent())
                    .flatMap(folder -> Stream.of(projectOption, folder.toString())))
            .toList());
  }

  boolean isInProject() {
    return project.toString().isEmpty();
  }

  /// Appends `option` and the project folder to a command, as in `poetry -P app`. Appends nothing
  /// if the project is the working directory.
  String withProjectOption(String command, String option) {
    return isInProject() ? command : command + " " + option + " " + ShellQuoter.quote(project);
  }

  /// Returns `option` and the folder of `lock`, or nothing if that is the working directory.
  static List<String> projectOption(String option, Path lock) {
    Path folder = lock.getParent();
    return folder == null ? List.of() : List.of(option, folder.toString());
  }
}
