package org.asaman.formats.applock;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.toml.TomlTableReader;

/// Recognizes and reads the lock file of one package manager, such as `uv.lock` or `poetry.lock`.
/// Also supplies that tool's commands for use in hints, such as `uv sync`.
public abstract class LockFileAdapter {
  /// The priority of a lock format, highest first. If a project has several locks or requirements
  /// files, asaman reads the one with the highest priority.
  enum Precedence {
    BEFORE_PYLOCK,
    PYLOCK,
    BEFORE_REQUIREMENTS,
    AFTER_REQUIREMENTS
  }

  /// A behavior that only some package managers have. The method that tests for one explains it.
  enum Trait {
    HAS_DEFAULT_GROUPS,
    INSTALLS_UNLISTED_ROOT,
    LOCK_IGNORED_BY_BUILDS,
    NEEDS_NO_DEFAULT_BACKEND,
    PYLOCK_AS_MAIN_LOCK
  }

  static final String LOCK_OLDER = "to lock older releases, run";

  private final String lockName;
  private final String signatureRegex;
  private final Precedence precedence;
  private final List<String> settingsFiles;
  private final String installCommand;
  private final Set<Trait> traits;

  /// @param signatureRegex recognizes the lock by its content. It is used for piped input, which
  ///   has no file name
  LockFileAdapter(
      String lockName,
      String signatureRegex,
      Precedence precedence,
      List<String> settingsFiles,
      String installCommand,
      Set<Trait> traits) {
    this.lockName = lockName;
    this.signatureRegex = signatureRegex;
    this.precedence = precedence;
    this.settingsFiles = settingsFiles;
    this.installCommand = installCommand;
    this.traits = traits;
  }

  /// Returns the usual file name of the lock, such as `uv.lock`.
  public String lockName() {
    return lockName;
  }

  /// Returns true if the file's name identifies it as a lock of this format.
  public boolean recognizesName(Path file) {
    return String.valueOf(file.getFileName()).equals(lockName());
  }

  boolean recognizesContent(String text) {
    return Pattern.compile(signatureRegex).matcher(text).find();
  }

  Precedence precedence() {
    return precedence;
  }

  abstract ParsedLockFile readLock(Path file);

  /// Returns the Python version that a lock asks for, such as `python_version` in `Pipfile.lock`.
  public Optional<String> preferredPython(Path lock) {
    return Optional.empty();
  }

  /// Returns the path of the package manager's manifest, such as `Pipfile`, and the Python version
  /// that it asks for. Returns empty if there is no manifest, or if it does not specify a version.
  public Optional<Map.Entry<Path, String>> manifestPython(Path project) {
    return Optional.empty();
  }

  /// Returns true if the package manager uses `pylock.toml` as its primary lock, and not just as an
  /// export format.
  public boolean canUsePylockAsMainLock() {
    return traits.contains(Trait.PYLOCK_AS_MAIN_LOCK);
  }

  /// Checks that a `pylock.toml` satisfies the project's declared dependencies, and adds the
  /// differences to `lockCheck`. Skips a file such as `pylock.dev.toml`, which may list only some
  /// of the dependencies.
  void comparePylock(Path file, TomlTableReader root, OutdatedLockCheck lockCheck) {
    if (file.endsWith("pylock.toml") && !PipCompileOutputReader.read(file).isPartial()) {
      lockCheck
          .readPyproject(file)
          .ifPresent(project -> lockCheck.checkLocked(project.dependencies(), project));
    } else {
      lockCheck.limitDetectionTo(OutdatedLockCheck.DetectableChanges.NOTHING);
    }
  }

  /// Returns true if the common build backends are known to ignore this kind of lock file.
  /// Verification may then accept an sdist whose lock file differs from the one in its git
  /// repository.
  public boolean isLockIgnoredByBuilds() {
    return traits.contains(Trait.LOCK_IGNORED_BY_BUILDS);
  }

  /// Whether the tool installs the root project, although its lock does not list it.
  public boolean installsUnlistedRoot() {
    return traits.contains(Trait.INSTALLS_UNLISTED_ROOT);
  }

  /// Whether the tool installs a project that has no `[build-system]` without a build backend.
  public boolean needsNoDefaultBackend() {
    return traits.contains(Trait.NEEDS_NO_DEFAULT_BACKEND);
  }

  /// Reads the package manager's section of a `pyproject.toml`, such as `[tool.poetry]`.
  public PyprojectToolSection pyprojectSection(TomlTableReader pyproject) {
    return new PyprojectToolSection() {};
  }

  /// Returns the key in the package manager's table of `pyproject.toml` that says whether the
  /// project is built as a package, such as `package` in `[tool.uv]`.
  public Optional<String> packageModeKey() {
    return Optional.empty();
  }

  /// Returns the names of the package manager's settings files, such as `uv.toml`. Excludes
  /// `pyproject.toml`.
  public List<String> settingsFiles() {
    return settingsFiles;
  }

  /// Returns the name of the file that declares the project's dependencies, such as `Pipfile`.
  public String manifestName() {
    return "pyproject.toml";
  }

  /// Returns the keyring service name that the package manager uses for an index's credentials,
  /// such as `poetry-repository-NAME`.
  public Optional<String> keyringService(String indexName) {
    return Optional.empty();
  }

  /// Returns the hints that bring a lock up to date with its project, and keep every locked version
  /// that the project still allows.
  ///
  /// @param python the project's minor version, such as `3.12`
  public abstract List<Hint> updateLockHints(Path lock, String python);

  /// Returns how the package manager evaluates the markers of a `pylock.toml`.
  MarkerDialect markerDialect() {
    return MarkerDialect.STANDARD;
  }

  /// Returns the packages of a `pylock.toml` that the package manager's settings leave out.
  Set<ProjectName> listExcluded(Path lock, GroupAndExtraSelection selection) {
    return Set.of();
  }

  /// Says how to lock for a system that the lock leaves out.
  Hint addSystemHint() {
    return Hint.of("regenerate the lock file for this system, with the tool that wrote it");
  }

  /// Returns a hint that tells the user how to pin `releases` in the lock again, to undo an update.
  ///
  /// @param purpose the first words of the hint, such as "to stay on the old release"
  public Hint pinHint(String purpose, Path lock, List<Release> releases) {
    String pins =
        releases.stream().map(release -> "`" + release + "`").collect(Collectors.joining(", "));
    return Hint.of("%s, undo the change of %s, or require %s".formatted(purpose, lock, pins));
  }

  /// Returns a hint that locks some packages again, without their young releases.
  ///
  /// @param older the newest release of each package that is old enough
  public Hint lockOlderHint(Path lock, List<Release> older, Duration cooldown) {
    List<String> command = lockOlderCommand(lock, older, cooldown);
    String bounds =
        listExcluding(lock, older).stream()
            .map(edge -> edge.name().value())
            .distinct()
            .collect(Collectors.joining(", "));
    if (command.isEmpty()) {
      return Hint.of(
          "to lock older releases, require %s and update %s"
              .formatted(
                  older.stream()
                      .map(release -> "`" + atMost(release) + "`")
                      .collect(Collectors.joining(", ")),
                  lock));
    }
    return Hint.command(
        bounds.isEmpty()
            ? LOCK_OLDER
            : "to lock older releases, lower the version of "
                + bounds
                + " in pyproject.toml, and run",
        command);
  }

  /// Returns the command for [#lockOlderHint], or an empty list if the package manager has none.
  List<String> lockOlderCommand(Path lock, List<Release> older, Duration cooldown) {
    return List.of();
  }

  static String atMost(Release release) {
    return release.name() + "<=" + release.version().withoutLocal();
  }

  /// Returns the project's own requirements that rule out one of these releases, as the one that
  /// `uv add` has just written does.
  static List<DependencyEdge> listExcluding(Path lock, List<Release> releases) {
    return ExceptionTranslator.tryFind(() ->
            PyprojectDependencies.readNextTo(lock).map(PyprojectDependencies::allDependencies))
        .orElse(List.of())
        .stream()
        .filter(edge ->
            releases.stream()
                .anyMatch(release ->
                    release.name().equals(edge.name())
                        && !edge.versionConstraint().test(release.version())))
        .toList();
  }

  /// Returns the command that installs the locked packages, such as `uv sync`.
  public String installCommand() {
    return installCommand;
  }

  /// Returns a command that installs the locked packages without removing others, such as `uv sync
  /// --inexact`.
  public String installWithoutRemovalCommand() {
    return installCommand();
  }

  /// Returns the command, or the line to paste, that locks a package from a git repository. It
  /// installs nothing.
  ///
  /// @param purpose starts the hint, as in "to build it from git"
  /// @param line the package's present entry in `lock`
  /// @param url the repository and revision, as in `git+https://example.org/demo@v1.0`
  public abstract Hint lockFromGitHint(String purpose, Path lock, RequirementLine line, String url);

  /// Returns the commands that run pip, or its equivalent, in the project's environment.
  ///
  /// @param arguments pip's arguments, quoted for a shell and with a leading space
  public abstract List<String> pipCommands(CommandSuggestionInputs inputs, String arguments);

  /// Returns a shell expression that expands to the path of the project's virtual environment.
  public abstract String environmentExpression(CommandSuggestionInputs inputs);

  /// Suggests a command that updates a lock. If the lock is not in the working directory, appends
  /// `projectOption` (such as `--project`) and the lock's folder to the command.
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

  /// Returns `command`, followed by `option` and the folder of `lock` if the lock is not in the
  /// working directory.
  static List<String> commandFor(Path lock, String option, String... command) {
    Path folder = lock.getParent();
    return folder == null
        ? List.of(command)
        : Stream.concat(Stream.of(command), Stream.of(option, folder.toString())).toList();
  }

  /// Whether a plain install of this package manager may take dependency groups.
  public boolean hasDefaultGroups() {
    return traits.contains(Trait.HAS_DEFAULT_GROUPS);
  }
}
