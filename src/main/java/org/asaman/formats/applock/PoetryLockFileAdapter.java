package org.asaman.formats.applock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// Recognizes and reads `poetry.lock`, and supplies the Poetry commands to suggest to the user.
final class PoetryLockFileAdapter extends LockFileAdapter {
  /// Matches the lock formats from 2.1 on, which only Poetry 2 writes.
  private static final Pattern VERSION_2_LOCK =
      Pattern.compile("(?m)^lock-version *= *[\"'](?!1\\.|2\\.0)");

  PoetryLockFileAdapter() {
    super(
        "poetry.lock",
        /* signatureRegex= */ "(?m)^content-hash *= *[\"']",
        Precedence.BEFORE_REQUIREMENTS,
        List.of("poetry.toml"),
        "poetry install",
        Set.of(
            Trait.HAS_DEFAULT_GROUPS,
            Trait.INSTALLS_UNLISTED_ROOT,
            Trait.LOCK_IGNORED_BY_BUILDS,
            Trait.NEEDS_NO_DEFAULT_BACKEND));
  }

  @Override
  public ParsedLockFile readLock(Path file) {
    return PoetryLock.of(file, LockedPackageSelector.readToml(file));
  }

  @Override
  public Optional<String> packageModeKey() {
    return Optional.of("package-mode");
  }

  @Override
  public List<Hint> updateLockHints(Path lock, String python) {
    // Poetry 1 upgrades every package unless it gets `--no-update`, which Poetry 2 rejects.
    Hint current = updateLockHint(lock, "-P", "poetry", "lock");
    return isVersion2(lock)
        ? List.of(current)
        : List.of(
            updateLockHint(lock, "-C", "poetry", "lock", "--no-update"),
            Hint.of("with Poetry 2, leave out `--no-update`"));
  }

  @Override
  List<String> lockOlderCommand(Path lock, List<Release> older, Duration cooldown) {
    return Stream.of(
            Stream.of(
                "env",
                "POETRY_SOLVER_MIN_RELEASE_AGE="
                    + Math.ceilDiv(cooldown.toSeconds(), Duration.ofDays(1).toSeconds())),
            commandFor(lock, "-P", "poetry", "update", "--lock").stream(),
            older.stream().map(release -> release.name().value()))
        .flatMap(words -> words)
        .toList();
  }

  @Override
  public Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url) {
    return addFromGitHint(
        purpose,
        commandFor(lock, isVersion2(lock) ? "-P" : "-C", "poetry", "add", "--lock"),
        line,
        url);
  }

  private static boolean isVersion2(Path lock) {
    return VERSION_2_LOCK.matcher(ProjectDependencyFiles.readText(lock)).find();
  }

  @Override
  public List<String> pipCommands(CommandSuggestionInputs inputs, String arguments) {
    return List.of(baseCommand(inputs) + " run pip" + arguments);
  }

  @Override
  public String environmentExpression(CommandSuggestionInputs inputs) {
    return "\"$(" + baseCommand(inputs) + " env info --path)\"";
  }

  @Override
  public PyprojectToolSection pyprojectSection(TomlTableReader pyproject) {
    return new PoetryPyprojectSection(pyproject);
  }

  @Override
  public Optional<String> keyringService(String indexName) {
    return Optional.of("poetry-repository-" + indexName);
  }

  private static String baseCommand(CommandSuggestionInputs inputs) {
    return inputs.withProjectOption("poetry", "-P");
  }
}
