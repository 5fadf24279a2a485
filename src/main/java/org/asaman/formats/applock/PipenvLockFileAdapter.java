package org.asaman.formats.applock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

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
    Path manifest = PipenvManifest.locateIn(lock.resolveSibling(""));
    return List.of(
        Hint.command(
            "first install the locked packages, or Pipenv may drop their dependencies",
            pipenvCommand(lock, "sync", "--dev")),
        Hint.of(
            "if you deleted a package from " + manifest + ", run `pipenv uninstall` with its name"),
        Hint.command("to update it, run", pipenvCommand(lock, "upgrade", "--dev")));
  }

  @Override
  List<String> lockOlderCommand(Path lock, List<Release> older, Duration cooldown) {
    return Stream.concat(
            pipenvCommand(lock, "upgrade").stream(),
            Stream.concat(Stream.of("--lock-only"), older.stream().map(Release::toString)))
        .toList();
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
    return Pipfile.readIn(project)
        .flatMap(Pipfile::pythonVersion)
        .map(version -> Map.entry(project.resolve("Pipfile"), version));
  }

  @Override
  void comparePylock(Path file, TomlTableReader root, OutdatedLockCheck lockCheck) {
    compareWithManifest(
        file, root.tableAt("tool.pipenv").optionalString("pipfile_hash"), lockCheck);
  }

  /// Compares a `Pipfile.lock` or `pylock.toml` with its manifest, as `pipenv verify` does.
  ///
  /// @param hash the hash of the manifest that the lock has, unless an old Pipenv wrote it
  static void compareWithManifest(Path lock, Optional<String> hash, OutdatedLockCheck lockCheck) {
    lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.ADDITIONS);
    switch (PipenvManifest.readIn(lock.resolveSibling("")).orElse(null)) {
      case Pipfile pipfile -> {
        lockCheck.setManifestName("Pipfile");
        // Without a `[[source]]`, Pipenv hashes the indexes of whoever ran `pipenv lock`.
        lockCheck.compareHash(
            hash.filter(_ -> !pipfile.sources().isEmpty()).map(pipfile.contentHashes()::contains),
            () -> pipfile.dependencies().forEach(lockCheck::checkLocked));
      }
      case PipenvPyproject pyproject when wasMadeFromPyproject(lock, pyproject) ->
          lockCheck.compareHash(
              hash.map(pyproject.contentHash()::equals),
              () ->
                  lockCheck
                      .readPyproject(lock)
                      .ifPresent(
                          project -> lockCheck.checkLocked(project.dependencies(), project)));
      case null, default -> lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
    }
  }

  /// An image may have a `Pipfile.lock` without its `Pipfile`, beside an unrelated
  /// `pyproject.toml`.
  private static boolean wasMadeFromPyproject(Path lock, PipenvPyproject pyproject) {
    return !PackageManager.PIPENV.isProjectLock(lock) || !pyproject.settings().keys().isEmpty();
  }

  /// Returns a Pipenv command that finds the manifest beside `lock`.
  private static List<String> pipenvCommand(Path lock, String... arguments) {
    Stream<String> program =
        lock.getParent() == null
            ? Stream.of("pipenv")
            : Stream.of(
                "env",
                "PIPENV_PIPFILE=" + PipenvManifest.locateIn(lock.resolveSibling("")),
                "pipenv");
    return Stream.concat(program, Stream.of(arguments)).toList();
  }

  private static String baseCommand(CommandSuggestionInputs inputs) {
    return inputs.isInProject()
        ? "pipenv"
        : "PIPENV_PIPFILE="
            + ShellQuoter.quote(PipenvManifest.locateIn(inputs.project()))
            + " pipenv";
  }
}
