package org.asaman.formats.applock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// Recognizes and reads `pdm.lock`, and supplies the PDM commands to suggest to the user.
final class PdmLockFileAdapter extends LockFileAdapter {
  PdmLockFileAdapter() {
    super(
        "pdm.lock",
        /* signatureRegex= */ "(?m)^lock_version *= *[\"']",
        Precedence.AFTER_REQUIREMENTS,
        List.of("pdm.toml"),
        "pdm sync",
        Set.of(
            Trait.HAS_DEFAULT_GROUPS,
            Trait.INSTALLS_UNLISTED_ROOT,
            Trait.LOCK_IGNORED_BY_BUILDS,
            Trait.PYLOCK_AS_MAIN_LOCK));
  }

  @Override
  public ParsedLockFile readLock(Path file) {
    return PdmLock.of(file, LockedPackageSelector.readToml(file));
  }

  @Override
  public Optional<String> packageModeKey() {
    return Optional.of("distribution");
  }

  @Override
  void comparePylock(Path file, TomlTableReader root, OutdatedLockCheck lockCheck) {
    TomlTableReader metadata = root.tableAt("tool.pdm");
    new PdmOutdatedLockCheck(file, lockCheck)
        .run(
            metadata,
            metadata.tableAt("hashes").optionalString("sha256"),
            () -> super.comparePylock(file, root, lockCheck));
  }

  @Override
  MarkerDialect markerDialect() {
    return MarkerDialect.TEXT_UNLESS_VERSION;
  }

  @Override
  Set<ProjectName> listExcluded(Path lock, GroupAndExtraSelection selection) {
    return PdmPyprojectSection.readExcludes(lock, selection);
  }

  @Override
  Hint addSystemHint() {
    return Hint.of("run `pdm lock --append` with `--platform` and `--python` for this system");
  }

  @Override
  public List<Hint> updateLockHints(Path lock, String python) {
    return List.of(updateLockHint(lock, "-p", "pdm", "lock", "--update-reuse"));
  }

  @Override
  List<String> lockOlderCommand(Path lock, List<Release> older, Duration cooldown) {
    return commandFor(
        lock, "-p", "pdm", "lock", "--exclude-newer", Math.max(1, cooldown.toHours()) + "h");
  }

  @Override
  public Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url) {
    return addFromGitHint(purpose, commandFor(lock, "-p", "pdm", "add", "--no-sync"), line, url);
  }

  @Override
  public List<String> pipCommands(CommandSuggestionInputs inputs, String arguments) {
    String runCommand = inputs.withProjectOption("pdm run", "-p");
    return List.of(runCommand + " python -m ensurepip", runCommand + " python -m pip" + arguments);
  }

  @Override
  public String environmentExpression(CommandSuggestionInputs inputs) {
    return ShellQuoter.quote(VenvRedirect.follow(inputs.project().resolve(".venv")));
  }

  @Override
  public PyprojectToolSection pyprojectSection(TomlTableReader pyproject) {
    return new PdmPyprojectSection(pyproject);
  }

  @Override
  public Optional<String> keyringService(String indexName) {
    return Optional.of("pdm-pypi-" + indexName);
  }
}
