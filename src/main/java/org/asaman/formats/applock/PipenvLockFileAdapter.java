package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.requirements.RequirementLine;

/// Recognizes and reads `Pipfile.lock`, and supplies the Pipenv commands to suggest to the user.
final class PipenvLockFileAdapter extends LockFileAdapter {
  PipenvLockFileAdapter() {
    super(
        "Pipfile.lock",
        /* signatureRegex= */ "\"pipfile-spec\" *:",
        Precedence.AFTER_REQUIREMENTS,
        List.of("Pipfile"),
        "pipenv sync --dev",
        Set.of(Trait.PYLOCK_AS_MAIN_LOCK));
  }

  @Override
  public ParsedLockFile readLock(Path file) {
    return PipfileLock.read(file);
  }

  @Override
  public String manifestName() {
    return "Pipfile";
  }

  @Override
  public List<Hint> updateLockHints(Path lock, String python) {
    // `pipenv lock` upgrades every package. Without names, `pipenv upgrade` resolves only the
    // changed entries.
    Path pipfile = lock.resolveSibling("Pipfile");

    return List.of(
        Hint.command(
            "first install the locked packages, or Pipenv may drop their dependencies",
            pipenvCommand(lock, "sync", "--dev")),
        Hint.of(
            "if you deleted a package from " + pipfile + ", run `pipenv uninstall` with its name"),
        Hint.command("to update it, run", pipenvCommand(lock, "upgrade", "--dev")));
  }

  @Override
  public Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url) {
    return addFromGitHint(purpose, pipenvCommand(lock, "upgrade"), line, url);
  }

  @Override
  public List<String> pipCommands(CommandSuggestionInputs inputs, String arguments) {
    return List.of(baseCommand(inputs) + " run pip" + arguments);
  }

  @Override
  public String environmentExpression(CommandSuggestionInputs inputs) {
    return "\"$(" + baseCommand(inputs) + " --venv)\"";
  }

  @Override
  public Optional<String> preferredPython(Path lock) {
    return PipfileLock.read(lock).pythonVersion();
  }

  @Override
  public Optional<Map.Entry<Path, String>> manifestPython(Path project) {
    return Pipfile.readNextTo(project.resolve(lockName()))
        .flatMap(Pipfile::pythonVersion)
        .map(version -> Map.entry(project.resolve("Pipfile"), version));
  }

  @Override
  public void comparePylock(Path file, OutdatedLockCheck lockCheck) {
    Pipfile.readForCheck(file, lockCheck)
        .ifPresent(pipfile -> pipfile.dependencies().forEach(lockCheck::checkLocked));
  }

  /// Returns a Pipenv command that finds the `Pipfile` beside `lock`.
  private static List<String> pipenvCommand(Path lock, String... arguments) {
    Stream<String> program =
        lock.getParent() == null
            ? Stream.of("pipenv")
            : Stream.of("env", "PIPENV_PIPFILE=" + lock.resolveSibling("Pipfile"), "pipenv");
    return Stream.concat(program, Stream.of(arguments)).toList();
  }

  private static String baseCommand(CommandSuggestionInputs inputs) {
    return inputs.isInProject()
        ? "pipenv"
        : "PIPENV_PIPFILE=" + ShellQuoter.quote(inputs.project().resolve("Pipfile")) + " pipenv";
  }
}
