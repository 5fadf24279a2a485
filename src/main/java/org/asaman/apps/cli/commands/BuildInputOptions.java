package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.CommandHelpFormatter;
import org.asaman.engine.host.files.FolderArgumentExpander;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.service.request.BuildDepsInstallMode;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.sync.read.ProjectFinder;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// What is to be built, and where its build tools come from: the options of `asaman build` and
/// `asaman stress` alike.
public final class BuildInputOptions {
  private static final Pattern SDIST =
      Pattern.compile(".*\\.(tar\\.gz|tgz|tar\\.bz2|tar\\.xz|zip)");

  /// The command that needs a lock, whatever the options say.
  Optional<String> lockedBy = Optional.empty();

  /// The folders of projects.
  final List<Path> projects = new ArrayList<>();

  @Parameters(
      paramLabel = "TARGET",
      description =
          "A requirements or lock file, a project folder, or a source distribution. Default: what"
              + " this folder has.")
  List<Path> targets = List.of();

  @Option(
      names = {"-r", "--requirement"},
      paramLabel = "FILE",
      description = "Build what a requirements file lists.")
  List<Path> requirements = List.of();

  @Option(
      names = {"-s", "--source"},
      paramLabel = "SDIST",
      description = "Build a source distribution.")
  List<Path> sources = List.of();

  @Option(
      names = {"-d", "--directory"},
      paramLabel = "DIR",
      description = "Build every source distribution in a folder.")
  List<Path> directories = List.of();

  @Option(
      names = "--locked",
      order = CommandHelpFormatter.BUILD,
      description = "Fail if the file that asaman lock writes is missing or out of date.")
  boolean locked;

  @Option(
      names = "--bundle",
      paramLabel = "FILE",
      order = CommandHelpFormatter.BUILD,
      description = "Build offline, with everything from this file of asaman bundle.")
  Optional<Path> bundle = Optional.empty();

  @Option(
      names = "--build-deps",
      paramLabel = "FROM",
      order = CommandHelpFormatter.BUILD,
      description =
          "Install build tools from wheels (binary, the default), or build them too (source, needs"
              + " asaman lock).")
  BuildDepsInstallMode buildDeps = BuildDepsInstallMode.BINARY;

  @Option(
      names = {"--no-isolation", "--no-build-isolation"},
      order = CommandHelpFormatter.RARE,
      description = "Build with the packages of your interpreter, and install no build tools.")
  boolean noIsolation;

  @Option(names = "--skip-build-deps", hidden = true)
  boolean skipBuildDeps;

  @Mixin PackageSelectionOptions packages = new PackageSelectionOptions();

  @Mixin CompilerPinningOptions toolchain = new CompilerPinningOptions();

  /// What makes a lock necessary, if anything does.
  Optional<String> lockOption() {
    return lockedBy
        .or(() -> locked ? Optional.of("--locked") : Optional.empty())
        .or(() -> bundle.map(_ -> "--bundle"))
        .or(() ->
            buildDeps == BuildDepsInstallMode.SOURCE
                ? Optional.of("--build-deps=source")
                : Optional.empty());
  }

  /// All source distributions that are named, by themselves or by their folder.
  List<Path> sdists() {
    Stream<Path> inside =
        directories.stream()
            .flatMap(folder ->
                FolderArgumentExpander.listMatching(folder, SDIST, "holds no source distribution")
                    .stream());
    return Stream.concat(sources.stream(), inside).toList();
  }

  /// Where the settings are that count for this.
  private Path first() {
    return Stream.of(requirements, targets)
        .flatMap(List::stream)
        .filter(path -> !PipedInputBuffer.isPipe(path))
        .findFirst()
        .map(path -> isProject(path) ? path.resolve("pyproject.toml") : path)
        .orElse(Path.of("pyproject.toml"));
  }

  /// The options of those settings. Sync's table counts only if its file is the one target.
  ///
  /// @param project as for [#resolve]
  List<String> defaults(boolean project) {
    int named = Stream.of(targets, requirements, sources, directories).mapToInt(List::size).sum();
    Path file = named == 0 && !project ? preferredInput().orElse(first()) : first();
    ProjectConfig settings = UnixFileOwnership.readConfigBeside(file);
    return (named > 1 ? settings : settings.forInput(file)).options();
  }

  static Optional<Path> preferredInput() {
    return ProjectFinder.onlyInput().or(() -> DependencyFileFinder.findPreferred(Path.of("")));
  }

  private static boolean isProject(Path folder) {
    return Stream.of("pyproject.toml", "setup.py")
        .anyMatch(file -> Files.isRegularFile(folder.resolve(file)));
  }

  /// Finds out what the targets are, and checks that it can be built.
  ///
  /// @param project whether a project itself comes before the file that lists what it installs
  void resolve(boolean project) {
    requirements = new ArrayList<>(requirements);
    sources = new ArrayList<>(sources);
    directories = new ArrayList<>(directories);
    targets.forEach(this::add);
    if (Stream.of(requirements, sources, directories, projects).allMatch(List::isEmpty)) {
      Optional<Path> here = Optional.of(Path.of(".")).filter(BuildInputOptions::isProject);
      Path folder = Path.of("");
      Optional<Path> file = preferredInput();
      add(
          (project ? here.or(() -> file) : file.or(() -> here))
              .or(() -> DependencyFileFinder.findLowPriorityLock(folder))
              .orElseThrow(() -> nothingToBuild(folder)));
    }
    if (lockOption().isEmpty()) {
      requirements = PipedInputBuffer.captureAll(requirements, System.in);
    }
    for (Path source : sources) {
      if (!Files.isRegularFile(source)) {
        throw AsamanException.badFile(
            source, "is not a file", Hint.of("name a source distribution"));
      }
    }
    checkUsage();
  }

  /// Whether the only target is a project folder, as for a release.
  boolean isOneProject() {
    return projects.size() == 1
        && Stream.of(requirements, sources, directories).allMatch(List::isEmpty);
  }

  /// Where the release of that project goes by default.
  Path releaseFolder() {
    return projects.getFirst().resolve("dist").normalize();
  }

  private void add(Path target) {
    Optional<Path> project = project(target);
    if (project.isPresent()) {
      projects.add(project.get());
    } else if (Files.isDirectory(target)) {
      directories.add(target);
    } else if (SDIST.matcher(target.toString()).matches()) {
      sources.add(target);
    } else {
      throwUsageIf(
          target.toString().endsWith(".whl"),
          target + " is already built",
          Hint.of("to check it, run asaman verify " + target));
      throwUsageIf(
          !Files.exists(target) && !PipedInputBuffer.isPipe(target),
          "'" + target + "' not found",
          Hint.of("name a requirements file, a project folder or a source distribution"));
      requirements.add(target);
    }
  }

  private void checkUsage() {
    boolean needsLock = lockOption().isPresent();
    String option = lockOption().orElse("");
    throwUsageIf(
        needsLock && !(sources.isEmpty() && directories.isEmpty()),
        option + " needs a lock file, and a source distribution has none",
        Hint.of("name a requirements file"));
    throwUsageIf(
        !projects.isEmpty() && (bundle.isPresent() || buildDeps == BuildDepsInstallMode.SOURCE),
        "--bundle and --build-deps=source are not for project folders",
        Hint.of("name a requirements file"));
    throwUsageIf(
        needsLock && noIsolation,
        option + " and --no-isolation cannot be combined",
        Hint.of("use one of them"));
    throwUsageIf(
        buildDeps == BuildDepsInstallMode.SOURCE && skipBuildDeps,
        "--build-deps=source and --skip-build-deps cannot be combined",
        Hint.of("use one of them"));
    throwUsageIf(
        bundle.isPresent() && requirements.size() > 1,
        "a bundle belongs to one requirements file",
        Hint.of("name only that file"));
  }

  private static AsamanException nothingToBuild(Path folder) {
    List<String> files =
        ProjectDependencyFiles.listRequirementsFolder(folder).stream().map(Path::toString).toList();
    return AsamanException.usage(
        "this folder has neither a requirements or lock file nor a project",
        files.isEmpty()
            ? Hint.of("name a file, a project folder or a source distribution")
            : Hint.of("name one of " + String.join(", ", files)));
  }

  /// The project's folder, if a target names one.
  static Optional<Path> project(Path target) {
    return Optional.of(
            target.endsWith("pyproject.toml") || target.endsWith("setup.py")
                ? target.resolveSibling(".")
                : target)
        .filter(BuildInputOptions::isProject);
  }
}
