package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.requirements.RequirementLine;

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
    return Hint.command("to update it, run", commandFor(lock, projectOption, command));
  }

  /// Suggests a command such as `pdm add` that adds the package of `line` from a git URL.
  static Hint addFromGitHint(
      String purpose, List<String> command, RequirementLine line, String url) {
    return Hint.command(
        purpose + ", run",
        Stream.concat(command.stream(), Stream.of(line.project().orElseThrow() + " @ " + url))
            .toList());
  }

  /// Returns `command` with `option` and the folder of `lock`, unless that is the working
  /// directory.
  static List<String> commandFor(Path lock, String option, String... command) {
    Path folder = lock.getParent();
    return folder == null
        ? List.of(command)
        : Stream.concat(Stream.of(command), Stream.of(option, folder.toString())).toList();
  }

  boolean isInProject() {
    return project.toString().isEmpty();
  }

  /// Appends `option` and the project folder to a command, as in `poetry -P app`. Appends nothing
  /// if the project is the working directory.
  String withProjectOption(String command, String option) {
    return isInProject() ? command : command + " " + option + " " + ShellQuoter.quote(project);
  }
}
