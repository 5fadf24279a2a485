package org.asaman.engine.plan.buildrecord;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.plan.ApplicableRequirements;
import org.asaman.engine.plan.InputFileCache;
import org.asaman.engine.plan.ProjectPythonFinder;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.wheel.WheelName;

/// Looks up how a wheel should have been built, in the user's lock and requirements files. Reads
/// the files named on the command line, or else those of the current project. Never trusts lock
/// files that were shipped with the wheels.
public final class ExpectedBuildInputsFinder {
  private final BuildRequest request;

  private final List<PythonInterpreter> pythons;
  private final List<InputWithLock> inputs = new ArrayList<>();
  private final Lazy<InstallerConfig> installerConfig;

  /// The application's requirements for one Python, and the matching build lock if there is one.
  private record InputWithLock(ApplicableRequirements input, Optional<BuildLock> lock) {
    ExpectedBuildInputs expectedInputs(WheelName wheel) {
      return ExpectedBuildInputs.forDependency(
          wheel, input.path(), input.lines(), lock, input.installer());
    }
  }

  /// Finds and reads the user's lock and requirements files.
  ///
  /// @param pythons the interpreters that a verification may run, with the default one first
  public ExpectedBuildInputsFinder(
      BuildRequest request, List<PythonInterpreter> pythons, Map<String, String> environment) {
    this.request = request;
    this.pythons = pythons;

    this.installerConfig =
        new Lazy<>(() ->
            InstallerConfigReader.readForProject(
                Path.of(""), environment, pythons.getFirst().markers()));
    for (Path file :
        request.requirements().isEmpty()
            ? findInputFiles(findProjectFolder())
            : request.requirements()) {
      List<BuildLock> targets =
          BuildLockFile.read(file).map(MultiTargetBuildLock::locks).orElse(List.of());
      for (BuildLock lock : targets) {
        inputs.add(
            new InputWithLock(
                readRequirements(file, lock.interpreter().markers(pythons::getFirst), environment),
                Optional.of(lock)));
      }
      if (targets.isEmpty()) {
        inputs.add(
            new InputWithLock(
                readRequirements(
                    file,
                    VerificationPythonFinder.firstCompatible(List.of(file), pythons).markers(),
                    environment),
                Optional.empty()));
      }
    }
  }

  /// Returns the nearest folder with a lock or requirements file, searching from the current folder
  /// up to the repository root. Defaults to the current folder.
  private static Path findProjectFolder() {
    return ProjectPythonFinder.projectFolders(Path.of("pyproject.toml")).stream()
        .map(Path.of("").toAbsolutePath()::relativize)
        .filter(folder -> !findInputFiles(folder).isEmpty())
        .findFirst()
        .orElse(Path.of(""));
  }

  /// Returns true if `folder` is an output folder of `asaman build`: it contains `.build.json`
  /// files, or is the current project's output folder.
  public static boolean isOutputFolder(Path folder) {
    Path projectFolder = findProjectFolder();
    Optional<String> configuredOutput =
        UnixFileOwnership.readConfigBeside(projectFolder.resolve("pyproject.toml"))
            .option("--output");
    return hasBuildRecords(folder)
        || RealPath.of(folder)
            .equals(
                RealPath.of(
                    configuredOutput
                        .map(Path::of)
                        .orElse(projectFolder.resolve(ProjectConfig.NONE.output()))));
  }

  /// Returns true if asaman appears to have built the wheels in a folder. This is assumed if the
  /// folder contains `.build.json` files, or is the output folder of a project with a build lock.
  public static boolean containsBuiltWheels(Path folder) {
    return hasBuildRecords(folder)
        || (!BuildLockFile.findLockedInputs(findProjectFolder()).isEmpty()
            && isOutputFolder(folder));
  }

  public static boolean hasBuildRecords(Path folder) {
    return !ProjectDependencyFiles.glob(folder, "*.whl" + BuildRecord.SUFFIX).isEmpty();
  }

  private static List<Path> findInputFiles(Path folder) {
    return Stream.of(DependencyFileFinder.find(folder), BuildLockFile.findLockedInputs(folder))
        .flatMap(List::stream)
        .distinct()
        .filter(file -> !DependencyFileReader.isWrittenByAsaman(file))
        .toList();
  }

  /// Reads the requirements of all dependency groups and extras. If that fails, for example on an
  /// unbuildable requirement, reads only the groups and extras that the user selected.
  private ApplicableRequirements readRequirements(
      Path file, Map<String, String> markers, Map<String, String> environment) {
    InputFileCache allGroupsCache =
        new InputFileCache(
            environment, GroupAndExtraSelection.BUILD_DEFAULTS.withAllGroups().withAllExtras());
    InputFileCache selectedGroupsCache =
        new InputFileCache(environment, request.packages().selection());
    return ExceptionTranslator.tryGet(() -> allGroupsCache.selectAllowingUnhashed(file, markers))
        .orElseGet(() -> selectedGroupsCache.selectAllowingUnhashed(file, markers));
  }

  public boolean isEmpty() {
    return inputs.isEmpty();
  }

  /// Returns the inputs that the wheel should have been built from. If several requirements files
  /// list the wheel, uses the one that best matches `record`.
  public ExpectedBuildInputs expectedInputs(WheelName wheel, Optional<BuildRecord> record) {
    return inputs.stream()
        .map(inputWithLock -> inputWithLock.expectedInputs(wheel))
        .filter(candidate -> candidate.line().isPresent())
        .min(ExpectedBuildInputs.bestMatchFirst(record))
        .orElseGet(() ->
            ExpectedBuildInputs.forProjectFolder(
                Path.of(""), wheel, record, installerConfig.get()));
  }

  public WheelRebuildRequest planRebuild(WheelWithBuildRecord wheel) {
    ExpectedBuildInputs expected = expectedInputs(wheel.name(), Optional.of(wheel.record()));
    return WheelRebuildRequest.of(
        wheel,
        expected,
        request.withRequirementsAndSettings(
            List.of(), wheel.rebuildSettings(request.settings(), expected)),
        pythons,
        inputs.stream()
            .map(InputWithLock::input)
            .filter(input -> expected.line().isEmpty() || input.path().equals(expected.file()))
            .toList());
  }
}
