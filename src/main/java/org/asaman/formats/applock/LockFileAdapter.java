package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// Recognizes and reads the lock file of one package manager, such as `uv.lock` or `poetry.lock`.
/// Also supplies that tool's commands for use in hints, such as `uv sync`.
public interface LockFileAdapter {
  /// The priority of a lock format, highest first. If a project has several locks or requirements
  /// files, asaman reads the one with the highest priority.
  enum Precedence {
    BEFORE_PYLOCK,
    PYLOCK,
    BEFORE_REQUIREMENTS,
    AFTER_REQUIREMENTS
  }

  /// Returns the usual file name of the lock, such as `uv.lock`.
  String lockName();

  /// Returns true if the file's name identifies it as a lock of this format.
  default boolean recognizesName(Path file) {
    return String.valueOf(file.getFileName()).equals(lockName());
  }

  /// Returns a pattern that recognizes this lock format by content. It is used for piped input,
  /// which has no file name.
  Pattern lockSignature();

  default Precedence precedence() {
    return Precedence.AFTER_REQUIREMENTS;
  }

  ParsedLockFile readLock(Path file);

  /// Returns the Python version that a lock asks for, such as `python_version` in `Pipfile.lock`.
  default Optional<String> preferredPython(Path lock) {
    return Optional.empty();
  }

  /// Returns the path of the package manager's manifest, such as `Pipfile`, and the Python version
  /// that it asks for. Returns empty if there is no manifest, or if it does not specify a version.
  default Optional<Map.Entry<Path, String>> manifestPython(Path project) {
    return Optional.empty();
  }

  /// Returns true if the package manager uses `pylock.toml` as its primary lock, and not just as an
  /// export format.
  default boolean canUsePylockAsMainLock() {
    return false;
  }

  /// Checks that a `pylock.toml` satisfies the project's declared dependencies, and adds the
  /// differences to `lockCheck`.
  default void comparePylock(Path file, OutdatedLockCheck lockCheck) {
    PylockToml.compareWithProject(file, lockCheck);
  }

  /// Returns true if the common build backends are known to ignore this kind of lock file.
  /// Verification may then accept an sdist whose lock file differs from the one in its git
  /// repository.
  default boolean isLockIgnoredByBuilds() {
    return false;
  }

  /// Reads the package manager's section of a `pyproject.toml`, such as `[tool.poetry]`.
  default PyprojectToolSection pyprojectSection(TomlTableReader pyproject) {
    return new PyprojectToolSection() {};
  }

  /// Returns the key in the package manager's table of `pyproject.toml` that says whether the
  /// project is built as a package, such as `package` in `[tool.uv]`.
  default Optional<String> packageModeKey() {
    return Optional.empty();
  }

  /// Returns the names of the package manager's settings files, such as `uv.toml`. Excludes
  /// `pyproject.toml`.
  List<String> settingsFiles();

  /// Returns the name of the file that declares the project's dependencies, such as `Pipfile`.
  default String manifestName() {
    return "pyproject.toml";
  }

  /// Returns the keyring service name that the package manager uses for an index's credentials,
  /// such as `poetry-repository-NAME`.
  default Optional<String> keyringService(String indexName) {
    return Optional.empty();
  }

  /// Returns the hints that bring a lock up to date with its project, and keep every locked version
  /// that the project still allows.
  ///
  /// @param python the project's minor version, such as `3.12`
  List<Hint> updateLockHints(Path lock, String python);

  /// Returns a hint that tells the user how to pin `releases` in the lock again, to undo an update.
  ///
  /// @param purpose the first words of the hint, such as "to stay on the old release"
  default Hint pinHint(String purpose, Path lock, List<Release> releases) {
    return Hint.of(
        "%s, undo the change of %s, or require %s"
            .formatted(
                purpose,
                lock,
                releases.stream()
                    .map(release -> "`" + release + "`")
                    .collect(Collectors.joining(", "))));
  }

  /// Returns the command that installs the locked packages, such as `uv sync`.
  String installCommand();

  /// Returns a command that installs the locked packages without removing others, such as `uv sync
  /// --inexact`.
  default String installWithoutRemovalCommand() {
    return installCommand();
  }

  /// Returns the command, or the line to paste, that locks a package from a git repository. It
  /// installs nothing.
  ///
  /// @param purpose starts the hint, as in "to build it from git"
  /// @param line the package's present entry in `lock`
  /// @param url the repository and revision, as in `git+https://example.org/demo@v1.0`
  Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url);

  /// Returns the commands that run pip, or its equivalent, in the project's environment.
  ///
  /// @param arguments pip's arguments, quoted for a shell and with a leading space
  List<String> pipCommands(CommandSuggestionInputs inputs, String arguments);

  /// Returns a shell expression that expands to the path of the project's virtual environment.
  String environmentExpression(CommandSuggestionInputs inputs);
}
