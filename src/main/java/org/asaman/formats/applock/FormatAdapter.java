package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.toml.TomlTableReader;

/// Describes a [PackageManager]'s files, and the commands that hints suggest for it.
public interface FormatAdapter {
  /// Decides which file asaman reads if a project has several. Earlier constants win.
  enum Precedence {
    BEFORE_PYLOCK,
    PYLOCK,
    BEFORE_REQUIREMENTS,
    AFTER_REQUIREMENTS
  }

  /// Returns the usual file name of a project's lock.
  String lockName();

  /// Returns true if the file's name identifies it as a lock of this format.
  default boolean recognizesName(Path file) {
    return String.valueOf(file.getFileName()).equals(lockName());
  }

  /// Returns a pattern that identifies the content of a piped lock, which has no name.
  Pattern lockSignature();

  default Precedence precedence() {
    return Precedence.AFTER_REQUIREMENTS;
  }

  LockContents readLock(Path file);

  /// Returns the Python version that the package manager uses for a lock by default.
  default Optional<String> preferredPython(Path lock) {
    return Optional.empty();
  }

  /// Returns true if the package manager uses `pylock.toml` as its primary lock, and not just as an
  /// export format.
  default boolean ownsPylock() {
    return false;
  }

  /// Compares a `pylock.toml` that this package manager maintains with the project's declared
  /// dependencies.
  default void comparePylock(Path file, OutdatedLockCheck lockCheck) {
    Pylock.compareWithProject(file, lockCheck);
  }

  /// Returns true if the common build backends are known not to read the lock. Verification may
  /// then accept an sdist whose lock differs from the repository's.
  default boolean isLockIgnoredByBuilds() {
    return false;
  }

  /// Returns the declarations in the package manager's `[tool.*]` tables of a `pyproject.toml`.
  default ToolDeclarations declarations(TomlTableReader pyproject) {
    return new ToolDeclarations() {};
  }

  /// Returns the names of the manager's settings files in a project, except `pyproject.toml`.
  List<String> settingsFiles();

  /// Returns the keyring service under which the manager stores the credentials of a named index.
  default Optional<String> keyringService(String indexName) {
    return Optional.empty();
  }

  /// Returns the command that installs the lock with its default groups.
  String installCommand();

  /// Like [#installCommand], but the command removes no packages.
  default String updateCommand() {
    return installCommand();
  }

  /// Returns the commands that run pip, or its equivalent, in the project's environment.
  ///
  /// @param arguments pip's arguments, quoted for a shell and with a leading space
  List<String> pipCommands(ShellContext shell, String arguments);

  /// Returns a shell expression that expands to the path of the project's virtual environment.
  String environmentExpression(ShellContext shell);
}
