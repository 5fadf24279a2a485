package org.asaman.check.input;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.VenvRedirect;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.files.FolderArgumentExpander;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.project.BuildOutputFolders;

/// Parses the arguments of `asaman verify` into [VerifyTargets], without contacting an index.
public final class VerifyCommandArgumentParser {
  /// Matches arguments such as `requirements.txt` or `venv` that are valid project names, but more
  /// likely name a missing file or directory.
  private static final Pattern PATH_LIKE_NAME =
      Pattern.compile(
          "(?i).*\\.(txt|in|lock|toml|json|gz|zip)|v?env|dist|wheels|wheelhouse|downloads|requirements");

  private static final Pattern WHEEL_FILE_NAME = Pattern.compile("(?s).*\\.whl");

  private final VerifyTargets.Builder targets = new VerifyTargets.Builder();

  /// The sdists that the arguments name.
  private final List<Path> sdists = new ArrayList<>();

  private VerifyCommandArgumentParser() {}

  /// Parses the positional arguments of `asaman verify`.
  ///
  /// @param stdin the stream to read if an argument is `-`
  public static VerifyTargets parse(List<String> arguments, InputStream stdin) {
    VerifyCommandArgumentParser parser = new VerifyCommandArgumentParser();
    arguments.stream()
        .filter(VerifyCommandArgumentParser::isSdist)
        .map(Path::of)
        .distinct()
        .forEach(parser.sdists::add);
    arguments.stream()
        .filter(argument -> !isSdist(argument))
        .distinct()
        .forEach(argument -> parser.addArgument(argument, stdin));
    parser.sdists.forEach(parser::requireWheelFor);
    return parser.targets.build();
  }

  /// Returns true if the argument names an existing file with the extension of an sdist.
  public static boolean isSdist(String argument) {
    return ArchiveFileExtensions.isSdist(argument)
        && FileAccessTracker.isRegularFile(Path.of(argument));
  }

  /// Returns the verification targets for a project directory: its lock or requirements files.
  public static VerifyTargets findProjectTargets(Path directory) {
    VerifyCommandArgumentParser parser = new VerifyCommandArgumentParser();
    parser.addProject(directory);
    return parser.targets.build();
  }

  private void addArgument(String argument, InputStream stdin) {
    Path path = VenvRedirect.follow(Path.of(argument));
    throwUsageIf(
        path.endsWith(".venv") && FileAccessTracker.isRegularFile(path),
        path + " is a file that does not point to a virtual environment",
        Hint.of("pass the directory of the environment"));
    if (argument.endsWith(RebuildRecipe.FILE_SUFFIX)) {
      targets.wheelsAndRecipes.add(new WheelToVerify.ByRecipe(path, RebuildRecipe.read(path)));
    } else if (VirtualEnvironment.isEnvironment(path)) {
      throwUsageIf(
          BuildOutputFolders.isOutputFolder(path),
          path + " is both a directory of built wheels and a virtual environment",
          Hint.of("find out who put pyvenv.cfg or the wheels there, and remove them"));
      addEnvironment(VirtualEnvironment.of(path));
    } else if (FileAccessTracker.isDirectory(path)) {
      addDirectory(path);
    } else if (argument.endsWith(".whl")) {
      addWheel(path, /* isExplicitlyNamed= */ true);
    } else if (PipedInputBuffer.isPipe(path)) {
      targets.pipedFiles.add(PipedInputBuffer.capture(path, stdin));
      targets.dependencyFiles.add(targets.pipedFiles.getLast());
    } else if (FileAccessTracker.isRegularFile(path)) {
      targets.dependencyFiles.add(UnixFileOwnership.resolveDependencyFile(path));
    } else {
      addRelease(argument);
    }
  }

  /// Adds a wheel together with its local sdist, if any. A named sdist takes the place of the
  /// wheel's build record too.
  private void addWheel(Path path, boolean isExplicitlyNamed) {
    List<Path> named = sdists.stream().filter(sdist -> LocalSdistPair.fits(path, sdist)).toList();
    if (named.isEmpty()) {
      targets
          .addWheel(path, isExplicitlyNamed)
          .flatMap(LocalSdistPair::findBeside)
          .ifPresent(targets.localSdists::add);
      return;
    }
    throwUsageIf(
        named.size() > 1,
        named.getFirst() + " and " + named.getLast() + " are sources of the same release",
        Hint.command("to use the first, run", "asaman", "verify", path, named.getFirst()));
    WheelToVerify.OnDisk wheel = WheelToVerify.OnDisk.of(path);
    targets.wheelsAndRecipes.add(wheel);
    targets.localSdists.add(new LocalSdistPair(wheel, named.getFirst(), /* isNamed= */ true));
  }

  private void requireWheelFor(Path sdist) {
    if (targets.localSdists.stream().anyMatch(pair -> pair.sdist().equals(sdist))) {
      return;
    }
    throw AsamanException.usage(
        Message.of("no wheel to compare with the source distribution " + sdist)
            .withCause("no wheel among the targets has its name and version")
            .withHints(
                ProjectDependencyFiles.glob(sdist.resolveSibling(""), "*.whl").stream()
                    .filter(wheel -> LocalSdistPair.fits(wheel, sdist))
                    .findFirst()
                    .map(wheel ->
                        Hint.command(
                            "to check the wheel beside it, run", "asaman", "verify", wheel, sdist))
                    .orElse(
                        Hint.of(
                            "pass a wheel of that release too, both under their original file"
                                + " names")),
                Hint.of("to check a published release, pass it as NAME==VERSION instead")));
  }

  private void addEnvironment(VirtualEnvironment environment) {
    targets.environments.add(environment);
    List<Release> nonIndexReleases = new ArrayList<>(environment.releases());
    nonIndexReleases.removeAll(environment.releasesFromIndex());
    for (Release workspaceRelease : environment.firstPartyReleases()) {
      nonIndexReleases.remove(workspaceRelease);
      targets.skippedPackages.add(
          new VerificationScope.SkippedItem(
              VerificationScope.SkipReason.OWN_PROJECT, workspaceRelease.displayName()));
    }
    nonIndexReleases.forEach(release ->
        targets.unverifiableResults.add(
            WheelVerificationResult.ofDirectReference(
                release.name(), Optional.of(release.version()), DependencyUrlOrPath.UNKNOWN)));
  }

  /// Returns the lock or requirements files of the project in `directory`. Returns an empty list
  /// for other kinds of directory, such as a virtual environment.
  public static List<Path> findDependencyFiles(Path directory) {
    boolean isWorkingDirectory =
        directory.toAbsolutePath().normalize().equals(Path.of("").toAbsolutePath());
    // Ignore lock files inside a build output directory, so that whoever built the wheels cannot
    // choose what they are verified against.
    if (VirtualEnvironment.isEnvironment(directory)
        || (!isWorkingDirectory && BuildOutputFolders.isOutputFolder(directory))) {
      return List.of();
    }
    List<Path> projectFiles = findProjectFiles(directory);
    if (!hasWheels(directory)) {
      return projectFiles;
    }
    // A directory of downloaded wheels often has a requirements file too, which does not make it a
    // project.
    boolean isProject =
        isWorkingDirectory
            || FileAccessTracker.exists(directory.resolve("pyproject.toml"))
            || projectFiles.stream().anyMatch(DependencyFileReader::isLock);
    return isProject && projectFiles.stream().noneMatch(DependencyFileReader::isWrittenByAsaman)
        ? projectFiles
        : List.of();
  }

  /// Returns the project's dependency files: those with standard names, plus those configured under
  /// `[tool.asaman.sync]`. Using both means that neither a settings change nor a new file such as
  /// `requirements-docs.txt` can exclude a file from verification.
  ///
  /// If the project has one main file, such as `uv.lock`, and syncs it, returns only that file.
  private static List<Path> findProjectFiles(Path directory) {
    List<Path> files =
        UnixFileOwnership.requireAllTrusted(DependencyFileFinder.find(directory), directory);
    List<Path> realFiles = files.stream().map(PathCanonicalizer::of).toList();
    List<Path> syncedFiles =
        UnixFileOwnership.requireAllTrusted(findSyncedFiles(directory), directory);
    List<Path> others =
        syncedFiles.stream()
            .filter(file -> !realFiles.contains(PathCanonicalizer.of(file)))
            .toList();
    return DependencyFileFinder.findPreferred(directory).size() == 1
            && others.size() < syncedFiles.size()
        ? files
        : Stream.concat(files.stream(), others.stream()).toList();
  }

  /// Returns the lock and requirements files that `[tool.asaman.sync]` names.
  static List<Path> findSyncedFiles(Path directory) {
    return ExceptionTranslator.tryGet(() -> SettingsFiles.in(directory)).stream()
        .flatMap(settings -> settings.syncConfigs().stream())
        .map(SyncCommandConfig::input)
        .filter(FileAccessTracker::isRegularFile)
        .toList();
  }

  private static boolean hasWheels(Path directory) {
    return !ProjectDependencyFiles.glob(directory, "*.whl").isEmpty();
  }

  /// Selects the lock or requirements files in `directory` for verification, or throws a usage
  /// error if there are none.
  private void addProject(Path directory) {
    List<Path> projectFiles = findProjectFiles(directory);
    if (projectFiles.isEmpty()) {
      ProjectDependencyFiles.glob(directory, "{pixi.lock,environment.yml}")
          .forEach(ProjectDependencyFiles::resolveDependencyFile);
    }
    throwUsageIf(
        projectFiles.isEmpty(),
        "this directory has no lock or requirements file",
        Hint.of("change to your project's directory, or pass the file as an argument"),
        Hint.of("to check a single package, run `asaman verify six==1.17.0`"));
    targets.directories.add(directory);
    targets.dependencyFiles.addAll(projectFiles);
  }

  private void addDirectory(Path directory) {
    if (!findDependencyFiles(directory).isEmpty()) {
      addProject(directory.toString().equals(".") ? Path.of("") : directory);
      if (!hasWheels(directory)) {
        return;
      }
    }
    targets.directories.add(directory);
    for (Path file :
        FolderArgumentExpander.listMatching(
            directory, WHEEL_FILE_NAME, "the directory has no wheel, lock or requirements file")) {
      String name = String.valueOf(file.getFileName());
      if (WheelName.tryParse(name).isPresent()) {
        addWheel(file, /* isExplicitlyNamed= */ false);
      } else {
        targets.unverifiableResults.add(
            WheelVerificationResult.unknown(
                DistributionFileId.ofName(name),
                Message.of("has an invalid wheel file name", Hint.of("rename or remove it"))));
      }
    }
  }

  private void addRelease(String argument) {
    try {
      Requirement requirement = Requirement.parse(argument);
      if (requirement.specifier().clauses().isEmpty()
          && requirement.url().isEmpty()
          && !PATH_LIKE_NAME.matcher(argument).matches()) {
        targets.unversionedProjects.add(requirement.name());
      } else {
        targets.dependencies.add(
            DependencyToVerify.of(
                DependencyToVerify.findPinnedRelease(requirement)
                    .orElseThrow(() -> new IllegalArgumentException("no exact version is given"))));
      }
    } catch (IllegalArgumentException e) {
      throw AsamanException.usage(
          Message.of("'" + argument + "' is neither a file nor a package version")
              .withCause(String.valueOf(e.getMessage()))
              .withHints(Hint.of("pass an existing path, or a version such as `six==1.17.0`")),
          e);
    }
  }
}
