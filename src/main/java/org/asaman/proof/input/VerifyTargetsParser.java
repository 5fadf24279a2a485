package org.asaman.proof.input;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.engine.host.files.FolderArgumentExpander;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputsFinder;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.installed.VirtualEnvironment;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.RebuildRecipe;

/// Parses the arguments of `asaman verify` into [VerifyTargets], without contacting an index.
public final class VerifyTargetsParser {
  /// Valid project names that more likely mean a missing file or folder.
  private static final Pattern LIKE_A_PATH =
      Pattern.compile(
          "(?i).*\\.(txt|in|lock|toml|json|gz|zip)|v?env|dist|wheels|wheelhouse|downloads|requirements");

  private static final Pattern WHEEL = Pattern.compile("(?s).*\\.whl");

  private final List<Path> files = new ArrayList<>();
  private final List<Path> pipes = new ArrayList<>();
  private final List<Path> folders = new ArrayList<>();
  private final List<ProjectName> newest = new ArrayList<>();
  private final List<DependencyToVerify> dependencies = new ArrayList<>();
  private final List<WheelToVerify> originals = new ArrayList<>();
  private final List<WheelWithBuildRecord> recorded = new ArrayList<>();
  private final List<VirtualEnvironment> environments = new ArrayList<>();
  private final List<WheelVerificationResult> unknown = new ArrayList<>();
  private final List<VerificationCoverage.LeftOut> leftOut = new ArrayList<>();

  private VerifyTargetsParser() {}

  /// Parses the targets of a command line.
  ///
  /// @param input is read for the target `-`
  public static VerifyTargets parse(List<String> arguments, InputStream input) {
    VerifyTargetsParser parser = new VerifyTargetsParser();
    arguments.stream().distinct().forEach(argument -> parser.add(argument, input));
    return parser.build();
  }

  /// Returns the lock or requirements files of a project as targets.
  public static VerifyTargets parseProject(Path folder) {
    VerifyTargetsParser parser = new VerifyTargetsParser();
    parser.addProject(folder);
    return parser.build();
  }

  private VerifyTargets build() {
    return new VerifyTargets(
        files,
        pipes,
        folders,
        newest,
        dependencies,
        originals,
        recorded,
        environments,
        unknown,
        leftOut,
        Optional.empty(),
        VerifyTargets.Resolution.NONE);
  }

  private void add(String word, InputStream input) {
    Path path = Path.of(word);
    if (word.endsWith(RebuildRecipe.SUFFIX)) {
      originals.add(new WheelToVerify.ByRecipe(path, RebuildRecipe.read(path)));
    } else if (VirtualEnvironment.isEnvironment(path)) {
      throwUsageIf(
          ExpectedBuildInputsFinder.isOutputFolder(path),
          path + " is both a folder of your wheels and a virtual environment",
          Hint.of("see who put pyvenv.cfg or the wheels there, and remove them"));
      addEnvironment(VirtualEnvironment.of(path));
    } else if (Files.isDirectory(path)) {
      addFolder(path);
    } else if (word.endsWith(".whl")) {
      addWheel(path, /* named= */ true, originals, recorded);
    } else if (PipedInputBuffer.isPipe(path)) {
      pipes.add(PipedInputBuffer.capture(path, input));
      files.add(pipes.getLast());
    } else if (Files.isRegularFile(path)) {
      files.add(ProjectDependencyFiles.resolveDependencyFile(path));
    } else {
      addRelease(word);
    }
  }

  private void addEnvironment(VirtualEnvironment environment) {
    environments.add(environment);
    List<Release> others = new ArrayList<>(environment.releases());
    others.removeAll(environment.fromIndex());
    for (Release own : environment.ownReleases()) {
      others.remove(own);
      leftOut.add(
          new VerificationCoverage.LeftOut(
              VerificationCoverage.Reason.OWN_PROJECT, own.displayName()));
    }
    others.forEach(release ->
        unknown.add(
            WheelVerificationResult.directReference(
                release.name(), Optional.of(release.version()), DependencyUrlOrPath.UNKNOWN)));
  }

  /// The lock or requirements files that a folder stands for. A folder of downloaded wheels often
  /// has a requirements file too, which does not make it a project.
  public static List<Path> filesOf(Path folder) {
    boolean here = folder.toAbsolutePath().normalize().equals(Path.of("").toAbsolutePath());
    // Whoever built the wheels must not bring the files that judge them.
    if (VirtualEnvironment.isEnvironment(folder)
        || (!here && ExpectedBuildInputsFinder.isOutputFolder(folder))) {
      return List.of();
    }
    List<Path> found = DependencyFileFinder.find(folder);
    if (!hasWheels(folder)) {
      return found;
    }
    boolean project =
        here
            || Files.exists(folder.resolve("pyproject.toml"))
            || found.stream().anyMatch(DependencyFileReader::isLock);
    return project && found.stream().noneMatch(DependencyFileReader::isWrittenByAsaman)
        ? found
        : List.of();
  }

  private static boolean hasWheels(Path folder) {
    return !ProjectDependencyFiles.glob(folder, "*.whl").isEmpty();
  }

  /// Adds the lock or requirements files of a project.
  private void addProject(Path folder) {
    List<Path> found = DependencyFileFinder.find(folder);
    if (found.isEmpty()) {
      ProjectDependencyFiles.glob(folder, "{pixi.lock,environment.yml}")
          .forEach(ProjectDependencyFiles::resolveDependencyFile);
    }
    throwUsageIf(
        found.isEmpty(),
        "this folder has no lock or requirements file",
        Hint.of("name one, or a package as NAME==VERSION"));
    folders.add(folder);
    files.addAll(found);
  }

  private void addFolder(Path folder) {
    if (!filesOf(folder).isEmpty()) {
      addProject(folder.toString().equals(".") ? Path.of("") : folder);
      if (!hasWheels(folder)) {
        return;
      }
    }
    folders.add(folder);
    for (Path file :
        FolderArgumentExpander.listMatching(
            folder, WHEEL, "holds no wheel, lock or requirements file")) {
      String name = String.valueOf(file.getFileName());
      if (WheelName.tryParse(name).isPresent()) {
        addWheel(file, /* named= */ false, originals, recorded);
      } else {
        unknown.add(
            WheelVerificationResult.unknown(
                DistributionFileId.named(name), "is not named like a wheel; rename or remove it"));
      }
    }
  }

  private void addRelease(String word) {
    try {
      Requirement wanted = Requirement.parse(word);
      if (wanted.specifier().clauses().isEmpty()
          && wanted.url().isEmpty()
          && !LIKE_A_PATH.matcher(word).matches()) {
        newest.add(wanted.name());
      } else {
        dependencies.add(
            DependencyToVerify.of(
                DependencyToVerify.pinned(wanted)
                    .orElseThrow(() -> new IllegalArgumentException("it is not pinned"))));
      }
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.Usage(
              "'" + word + "' is neither a file nor a release (" + e.getMessage() + ")",
              Hint.of("write NAME==VERSION, or the path of a file or folder")),
          e);
    }
  }

  /// Adds a local wheel to `recorded` if it has a build record, and otherwise to `originals`.
  ///
  /// @param named whether the user named the wheel, and not its folder
  static void addWheel(
      Path path,
      boolean named,
      List<WheelToVerify> originals,
      List<WheelWithBuildRecord> recorded) {
    if (Files.notExists(Path.of(path + BuildRecord.SUFFIX))) {
      originals.add(WheelToVerify.OnDisk.of(path));
      return;
    }
    WheelWithBuildRecord wheel = WheelWithBuildRecord.read(path).withExplicitlyNamed(named);
    if (recorded.stream()
        .anyMatch(other ->
            other.release().equals(wheel.release()) && python(other).equals(python(wheel)))) {
      throw AsamanException.badFile(
          path, "is of the same version as another", Hint.of("verify it alone"));
    }
    recorded.add(wheel);
  }

  private static String python(WheelWithBuildRecord wheel) {
    return new PythonVersionName(
            wheel.record().inputs().python().version(), wheel.name().isFreeThreaded())
        .minor();
  }
}
