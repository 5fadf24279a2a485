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
import org.asaman.engine.plan.InputFileCache;
import org.asaman.engine.plan.ProjectPythonFinder;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.plan.VerificationInterpreters;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.wheel.WheelName;

/// Finds the lock and requirements files that specify how the user's own wheels are built: the
/// files on the command line, or else those of the current project. Files that came with the wheels
/// are ignored.
public final class UserLockFinder {
  private final BuildRequest request;

  private final List<Interpreter> pythons;
  private final List<InputWithLock> inputs = new ArrayList<>();
  private final Lazy<InstallerConfig> installerConfig;

  /// An application's lock or requirements file, with its build lock for one Python.
  private record InputWithLock(RequirementsInput input, Optional<BuildLock> lock) {
    ExpectedBuildInputs expectedInputs(WheelName wheel) {
      return ExpectedBuildInputs.forDependency(
          wheel, input.path(), input.lines(), lock, input.installer());
    }
  }

  /// Finds and reads the user's lock and requirements files.
  ///
  /// @param pythons the interpreters that a verification may run, with the default one first
  public UserLockFinder(
      BuildRequest request, List<Interpreter> pythons, Map<String, String> environment) {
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
                    VerificationInterpreters.firstCompatible(List.of(file), pythons).markers(),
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

  /// Returns true if `asaman build` has written to the folder, or would do so in this project.
  public static boolean isOutputFolder(Path folder) {
    Path projectFolder = findProjectFolder();
    Optional<String> configuredOutput =
        UnixFileOwnership.readConfigBeside(projectFolder.resolve("pyproject.toml")).option("--output");
    return hasBuildRecords(folder)
        || RealPath.of(folder)
            .equals(
                RealPath.of(
                    configuredOutput
                        .map(Path::of)
                        .orElse(projectFolder.resolve(ProjectConfig.NONE.output()))));
  }

  /// Like [#isOutputFolder], but also requires build records or a build lock. Without either, the
  /// folder may just contain downloaded wheels.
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

  /// Reads the requirements of all groups and extras. Falls back to the user's selection if some of
  /// them cannot be built.
  private RequirementsInput readRequirements(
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

  /// Returns the inputs that the wheel should have been built from, according to the best matching
  /// file.
  public ExpectedBuildInputs expectedInputs(WheelName wheel, Optional<BuildRecord> record) {
    return inputs.stream()
        .map(inputWithLock -> inputWithLock.expectedInputs(wheel))
        .filter(candidate -> candidate.line().isPresent())
        .min(ExpectedBuildInputs.bestMatchFirst(record))
        .orElseGet(() ->
            ExpectedBuildInputs.forProjectFolder(
                Path.of(""), wheel, record, installerConfig.get()));
  }

  public RecordedWheelRebuild planRebuild(WheelWithBuildRecord wheel) {
    ExpectedBuildInputs expected = expectedInputs(wheel.name(), Optional.of(wheel.record()));
    return RecordedWheelRebuild.of(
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
