package org.asaman.formats.applock;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// Recognizes and reads `uv.lock`, and supplies the uv commands to suggest to the user.
final class UvLockFileAdapter extends LockFileAdapter {
  UvLockFileAdapter() {
    super(
        "uv.lock",
        /* signatureRegex= */ "(?m)^version *= *\\d+$",
        Precedence.BEFORE_PYLOCK,
        List.of("uv.toml"),
        "uv sync",
        Set.of(Trait.HAS_DEFAULT_GROUPS, Trait.LOCK_IGNORED_BY_BUILDS));
  }

  @Override
  public ParsedLockFile readLock(Path file) {
    return UvLock.of(LockedPackageSelector.readToml(file));
  }

  @Override
  public Optional<String> packageModeKey() {
    return Optional.of("package");
  }

  @Override
  MarkerDialect markerDialect() {
    return MarkerDialect.TEXT;
  }

  @Override
  Hint addSystemHint() {
    return Hint.of("add this system to `environments` in `[tool.uv]`, then run `uv lock`");
  }

  @Override
  public List<Hint> updateLockHints(Path lock, String python) {
    return List.of(
        InlineScriptMetadata.readForLock(lock)
            .map(script ->
                Hint.command("to update it, run", "uv", "lock", "--script", script.file()))
            .orElseGet(() -> updateLockHint(lock, "--project", "uv", "lock")));
  }

  @Override
  public Hint pinHint(String purpose, Path lock, List<Release> releases) {
    if (!lock.endsWith(lockName())) {
      return super.pinHint(purpose, lock, releases);
    }
    List<String> command = new ArrayList<>(commandFor(lock, "--project", "uv", "lock"));
    releases.forEach(release -> command.addAll(List.of("--upgrade-package", release.toString())));
    return Hint.command(purpose + ", run", command);
  }

  /// `uv add` requires the newest release. If only such requirements are in the way, the hint runs
  /// it again with the older one.
  @Override
  public Hint lockOlderHint(Path lock, List<Release> older, Duration cooldown) {
    List<Requirement> excluding =
        listExcluding(lock, older).stream()
            .flatMap(edge -> edge.requirement().stream())
            .distinct()
            .toList();
    Optional<List<String>> place =
        PyprojectDependencies.readNextTo(lock)
            .filter(_ -> lock.endsWith(lockName()) && !excluding.isEmpty())
            .filter(_ ->
                excluding.stream()
                    .allMatch(old ->
                        old.marker().isEmpty()
                            && old.specifier().toString().matches("(>=|==)[^,]+")))
            .flatMap(project -> findPlace(project, excluding));
    if (place.isEmpty()) {
      return super.lockOlderHint(lock, older, cooldown);
    }
    List<String> command = new ArrayList<>(commandFor(lock, "--project", "uv", "add", "--no-sync"));
    command.addAll(place.get());
    for (Release release : older) {
      excluding.stream()
          .filter(old -> old.name().equals(release.name()))
          .forEach(old ->
              command.add(
                  release.name() + old.specifier().toString().substring(0, 2) + release.version()));
    }
    command.addAll(listUpgrades(older));
    return Hint.command(LOCK_OLDER, command);
  }

  /// Returns the options of `uv add` for the list that has these requirements, if only one has any.
  private static Optional<List<String>> findPlace(
      PyprojectDependencies project, List<Requirement> requirements) {
    Map<List<String>, List<DependencyEdge>> lists =
        new HashMap<>(Map.of(List.of(), project.dependencies()));
    project
        .extras()
        .forEach(
            extra -> lists.put(List.of("--optional", extra), project.extraDependencies(extra)));
    project
        .groups()
        .forEach(group ->
            lists.put(List.of("--group", group), project.groupDependencies(Set.of(group))));
    lists
        .values()
        .removeIf(edges ->
            edges.stream()
                .flatMap(edge -> edge.requirement().stream())
                .noneMatch(requirements::contains));
    return lists.keySet().stream().filter(_ -> lists.size() == 1).findFirst();
  }

  @Override
  List<String> lockOlderCommand(Path lock, List<Release> older, Duration cooldown) {
    List<String> command =
        InlineScriptMetadata.scriptPath(lock)
            .filter(_ -> !lock.endsWith(lockName()))
            .map(script -> List.of("uv", "lock", "--script", script.toString()))
            .orElseGet(() -> commandFor(lock, "--project", "uv", "lock"));
    return Stream.concat(command.stream(), listUpgrades(older).stream()).toList();
  }

  private static List<String> listUpgrades(List<Release> older) {
    return older.stream()
        .flatMap(release -> Stream.of("--upgrade-package", atMost(release)))
        .toList();
  }

  @Override
  public Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url) {
    List<String> command =
        InlineScriptMetadata.scriptPath(lock)
            .filter(_ -> !lock.endsWith(lockName()))
            .map(script -> List.of("uv", "add", "--script", script.toString()))
            .orElseGet(() -> commandFor(lock, "--project", "uv", "add", "--no-sync"));
    return addFromGitHint(purpose, command, line, url);
  }

  @Override
  public List<String> pipCommands(CommandSuggestionInputs inputs, String arguments) {
    String venv = environmentExpression(inputs);
    // Pass --no-config, because a `no-binary` setting would make uv refuse to install wheels.
    String pipCommand = "uv pip" + arguments + " --no-config --python " + venv;
    return Files.exists(venvPath(inputs))
        ? List.of(pipCommand)
        : List.of("uv venv --python " + inputs.pythonVersion().get() + " " + venv, pipCommand);
  }

  @Override
  public String environmentExpression(CommandSuggestionInputs inputs) {
    return ShellQuoter.quote(venvPath(inputs));
  }

  @Override
  public String installWithoutRemovalCommand() {
    return installCommand() + " --inexact";
  }

  @Override
  public boolean recognizesName(Path file) {
    return super.recognizesName(file)
        || String.valueOf(file.getFileName()).endsWith(".py.lock")
        || InlineScriptMetadata.readForLock(file).isPresent();
  }

  @Override
  public PyprojectToolSection pyprojectSection(TomlTableReader pyproject) {
    return new UvPyprojectSection(pyproject);
  }

  private static Path venvPath(CommandSuggestionInputs inputs) {
    return UvProjectEnvironment.locate(inputs.project(), inputs.environment());
  }

  private record UvPyprojectSection(TomlTableReader pyproject) implements PyprojectToolSection {

    @Override
    public boolean hasOverrides() {
      return Stream.of("override-dependencies", "exclude-dependencies")
          .anyMatch(pyproject.tableAt("tool.uv")::has);
    }
  }
}
