package org.asaman.cli.commands;

import static org.asaman.cli.commands.CommonCommandOptions.rejectConflict;
import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.cli.terminal.CommandHelpFormatter;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.config.OptionSetting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.host.files.FolderArgumentExpander;
import org.asaman.host.files.SettingsFiles;
import org.asaman.sync.read.ProjectFinder;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The command-line options that select which packages to build and how to install their build
/// dependencies.
public final class BuildInputOptions {
  private static final Pattern SDIST_NAME_PATTERN =
      Pattern.compile(".*\\.(tar\\.gz|tgz|tar\\.bz2|tar\\.xz|zip)");

  /// The name of the running command, such as `asaman bundle`, if that command requires a build
  /// lock.
  Optional<String> commandRequiringLock = Optional.empty();

  final List<Path> projectDirectories = new ArrayList<>();

  /// The lock or requirements file that was chosen by default, if the user named no target.
  private Optional<Path> defaultFile = Optional.empty();

  @Parameters(
      paramLabel = "TARGET",
      description =
          "A lock file, requirements file, project directory or source distribution"
              + " (default: found in the current directory).")
  List<Path> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Build the packages in a requirements file.")
  List<Path> requirementsFiles = List.of();

  @Option(
      names = {"-s", "--source"},
      paramLabel = "SDIST",
      description = "Build a source distribution.")
  List<Path> sdistFiles = List.of();

  @Option(
      names = {"-d", "--directory"},
      paramLabel = "DIR",
      description = "Build every source distribution in a directory.")
  List<Path> sdistDirectories = List.of();

  @Option(
      names = "--locked",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Fail if the build lock, which `asaman lock` writes, is missing or out of date.")
  boolean locked;

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      order = CommandHelpFormatter.BUILD_SECTION,
      description = "Build offline from a file that `asaman bundle` created.")
  Optional<Path> bundle = Optional.empty();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Install build dependencies from wheels (binary, the default), or build them too"
              + " (source, which requires `asaman lock`).")
  BuildDepsInstallMode buildDeps = BuildDepsInstallMode.BINARY;

  @Option(
      names = "--no-isolation",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Disable build isolation. Build dependencies must already be installed.")
  boolean noIsolation;

  @Option(
      names = "--skip-build-deps",
      order = CommandHelpFormatter.ADVANCED_SECTION,
      description = "Do not build the build dependencies from source. This is the default.")
  boolean skipBuildDeps;

  @Option(
      names = "--no-hermetic",
      order = CommandHelpFormatter.BUILD_SECTION,
      description =
          "Use this machine's Python and compilers, even for a release with machine code. A"
              + " hermetic build lock takes precedence.")
  boolean noHermetic;

  @Mixin PackageSelectionOptions packageOptions = new PackageSelectionOptions();

  @Mixin CompilerPinningOptions toolchainOptions = new CompilerPinningOptions();

  /// Returns the argument that makes a build lock mandatory, such as `--locked`, for use in error
  /// messages. Returns empty if a build lock is optional.
  Optional<String> findArgumentRequiringLock() {
    return commandRequiringLock
        .or(() -> locked ? Optional.of("--locked") : Optional.empty())
        .or(() -> bundle.map(_ -> "--bundle"))
        .or(() ->
            buildDeps == BuildDepsInstallMode.SOURCE
                ? Optional.of("--build-deps=source")
                : Optional.empty());
  }

  /// Returns the sdists named on the command line, followed by the sdists inside the named
  /// directories.
  List<Path> listSdists() {
    Stream<Path> sdistsInDirectories =
        sdistDirectories.stream()
            .flatMap(directory ->
                FolderArgumentExpander.listMatching(
                    directory, SDIST_NAME_PATTERN, "the directory contains no source distribution")
                    .stream());
    return Stream.concat(sdistFiles.stream(), sdistsInDirectories).toList();
  }

  /// Returns the first input file, or `pyproject.toml` by default. The project's settings are
  /// looked up in that file's directory.
  private Path findSettingsLookupPath() {
    return Stream.of(requirementsFiles, targets)
        .flatMap(List::stream)
        .filter(path -> !PipedInputBuffer.isPipe(path))
        .findFirst()
        .map(path -> isProjectDirectory(path) ? path.resolve("pyproject.toml") : path)
        .orElse(Path.of("pyproject.toml"));
  }

  /// Returns the project's `[tool.asaman]` settings.
  ///
  /// @param defaultToCurrentProject true if the command's default input is the current project,
  ///   false if it is the project's lock file
  List<OptionSetting> readSettings(boolean defaultToCurrentProject) {
    int targetCount =
        Stream.of(targets, requirementsFiles, sdistFiles, sdistDirectories)
            .mapToInt(List::size)
            .sum();
    Path file =
        targetCount == 0 && !defaultToCurrentProject
            ? ProjectFinder.defaultInput().orElse(findSettingsLookupPath())
            : findSettingsLookupPath();
    // Settings in a `[tool.asaman.sync."FILE"]` table apply only if FILE is the sole input.
    ProjectConfig settings = SettingsFiles.beside(file);
    return (targetCount > 1 ? settings : settings.forInput(file)).options();
  }

  /// Returns a `note:` that says which lock or requirements file asaman chose by default. Returns
  /// empty if the user passed a target, or if the project has only one such file.
  Optional<Message> describeDefaultFile() {
    return defaultFile.flatMap(ProjectFinder::describeChoice);
  }

  private static boolean isProjectDirectory(Path directory) {
    return Stream.of("pyproject.toml", "setup.py")
        .anyMatch(file -> Files.isRegularFile(directory.resolve(file)));
  }

  /// Classifies each positional argument as a requirements file, sdist or directory, and checks
  /// that the options allow building it.
  ///
  /// @param defaultToCurrentProject what to build if there are no arguments: true for the current
  ///   project, false for its dependencies
  void resolveTargets(boolean defaultToCurrentProject) {
    requirementsFiles = new ArrayList<>(requirementsFiles);
    sdistFiles = new ArrayList<>(sdistFiles);
    sdistDirectories = new ArrayList<>(sdistDirectories);
    targets.forEach(this::addTarget);
    if (Stream.of(requirementsFiles, sdistFiles, sdistDirectories, projectDirectories)
        .allMatch(List::isEmpty)) {
      Optional<Path> currentProject =
          Optional.of(Path.of(".")).filter(BuildInputOptions::isProjectDirectory);
      Path directory = Path.of("");
      if (!defaultToCurrentProject || currentProject.isEmpty()) {
        defaultFile = ProjectFinder.defaultInput();
      }
      addTarget(
          defaultFile
              .or(() -> currentProject)
              .or(ProjectFinder::lowPriorityLock)
              .orElseThrow(() -> createNoTargetError(directory)));
    }
    if (findArgumentRequiringLock().isEmpty()) {
      requirementsFiles = PipedInputBuffer.captureAll(requirementsFiles, System.in);
    }
    for (Path source : sdistFiles) {
      if (!Files.isRegularFile(source)) {
        throw AsamanException.badFile(
            source,
            "the path does not exist or is not a file",
            Hint.of("pass the path of a source distribution, such as a .tar.gz file"));
      }
    }
    checkUsage();
  }

  /// Returns true if the input to build is exactly one project directory.
  boolean isSingleProject() {
    return projectDirectories.size() == 1
        && Stream.of(requirementsFiles, sdistFiles, sdistDirectories).allMatch(List::isEmpty);
  }

  /// Returns the project's `dist` directory, the default output directory of `asaman build
  /// --release`.
  Path defaultReleaseDirectory() {
    return projectDirectories.getFirst().resolve("dist").normalize();
  }

  private void addTarget(Path target) {
    Optional<Path> projectDirectory = findProjectDirectory(target);
    if (projectDirectory.isPresent()) {
      projectDirectories.add(projectDirectory.get());
    } else if (Files.isDirectory(target)) {
      sdistDirectories.add(target);
    } else if (SDIST_NAME_PATTERN.matcher(target.toString()).matches()) {
      sdistFiles.add(target);
    } else {
      throwUsageIf(
          target.toString().endsWith(".whl"),
          target + " is a wheel, so it is already built",
          Hint.command("to check it against its source, run", "asaman", "verify", target));
      throwUsageIf(
          !Files.exists(target) && !PipedInputBuffer.isPipe(target),
          "'" + target + "' not found",
          Hint.of(
              "pass the path of a requirements file, project directory or source distribution"));
      requirementsFiles.add(target);
    }
  }

  private void checkUsage() {
    boolean needsLock = findArgumentRequiringLock().isPresent();
    String option = findArgumentRequiringLock().orElse("");
    throwUsageIf(
        needsLock && !(sdistFiles.isEmpty() && sdistDirectories.isEmpty()),
        "`" + option + "` cannot be used with a source distribution, which has no lock file",
        Hint.of("pass a lock or requirements file instead, or remove the option"));
    throwUsageIf(
        !projectDirectories.isEmpty()
            && (bundle.isPresent() || buildDeps == BuildDepsInstallMode.SOURCE),
        (bundle.isPresent() ? "`--bundle`" : "`--build-deps=source`")
            + " cannot be used with a project directory",
        Hint.of("pass a lock or requirements file instead, or remove the option"));
    rejectConflict(
        noHermetic && toolchainOptions.hermetic,
        "`--hermetic` and `--no-hermetic` cannot be combined");
    rejectConflict(
        needsLock && noIsolation, "`" + option + "` and `--no-isolation` cannot be combined");
    rejectConflict(
        buildDeps == BuildDepsInstallMode.SOURCE && skipBuildDeps,
        "`--build-deps=source` and `--skip-build-deps` cannot be combined");
    throwUsageIf(
        bundle.isPresent() && requirementsFiles.size() > 1,
        "`--bundle` cannot be used with more than one requirements file",
        Hint.of("pass only the file that the bundle was created from"));
  }

  private static AsamanException createNoTargetError(Path directory) {
    List<String> files = DependencyFileFinder.find(directory).stream().map(Path::toString).toList();
    return AsamanException.usage(
        "found no lock file, requirements file or Python project in the current directory",
        files.isEmpty()
            ? Hint.of("pass a requirements file, project directory or source distribution")
            : Hint.of("pass one of these files: " + String.join(", ", files)));
  }

  /// Returns the root directory of the Python project at `path`, or empty if there is none. The
  /// path may name the directory, its `pyproject.toml` or its `setup.py`.
  static Optional<Path> findProjectDirectory(Path path) {
    return Optional.of(
            path.endsWith("pyproject.toml") || path.endsWith("setup.py")
                ? path.resolveSibling(".")
                : path)
        .filter(BuildInputOptions::isProjectDirectory);
  }
}
