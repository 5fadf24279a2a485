package org.asaman.build.plan.buildrecord;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.host.project.BuildOutputFolders;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.host.python.PythonInterpreter;

/// Reads the user's lock files and requirements files to find out how a wheel should have been
/// built.
///
/// Uses the files named on the command line, and defaults to the current project's files. Lock
/// files supplied by whoever built the wheels are never trusted.
public final class ExpectedBuildInputsFinder {
  private final BuildRequest request;

  private final List<PythonInterpreter> pythons;
  private final List<InputWithLock> inputs = new ArrayList<>();
  private final Lazy<PackageManagerBuildConfig> installerConfig;

  /// The application's requirements for one Python, and the matching section of the build lock
  /// file, if any.
  private record InputWithLock(InterpreterFilteredRequirements input, Optional<BuildLock> lock) {
    ExpectedBuildInputs expectedInputs(WheelName wheel) {
      return ExpectedBuildInputs.forDependency(
          wheel, input.path(), input.lines(), lock, input.installer());
    }
  }

  /// Reads the project's dependency files, such as `uv.lock`, and their build locks.
  ///
  /// @param pythons the interpreters that are available for verifying wheels. The first one is the
  ///   default
  public ExpectedBuildInputsFinder(
      BuildRequest request, List<PythonInterpreter> pythons, Map<String, String> environment) {
    this.request = request;
    this.pythons = pythons;

    this.installerConfig =
        new Lazy<>(() ->
            PipAndUvSettingsReader.readForProject(
                Path.of(""), environment, pythons.getFirst().markers()));
    List<Path> files =
        request.requirements().isEmpty()
            ? UnixFileOwnership.requireAllTrusted(
                BuildOutputFolders.findInputFiles(BuildOutputFolders.findProjectFolder()),
                Path.of(""))
            : request.requirements();
    for (Path file : files) {
      List<BuildLock> targets =
          BuildLockFile.read(file).map(MultiTargetBuildLock::locks).orElse(List.of());
      for (BuildLock lock : targets) {
        Map<String, String> markers = lock.interpreter().markers(pythons::getFirst);
        inputs.add(
            new InputWithLock(readRequirements(file, markers, environment), Optional.of(lock)));
      }
      if (targets.isEmpty()) {
        PythonInterpreter python = VerificationPythonFinder.firstCompatible(List.of(file), pythons);
        inputs.add(
            new InputWithLock(
                readRequirements(file, python.markers(), environment), Optional.empty()));
      }
    }
  }

  /// Reads a file's requirements, including all dependency groups and extras.
  ///
  /// That can fail, for example if one group has a requirement that asaman cannot build. The
  /// fallback is to read only the groups and extras that the user selected.
  private InterpreterFilteredRequirements readRequirements(
      Path file, Map<String, String> markers, Map<String, String> environment) {
    ParsedProjectFileCache allGroupsCache =
        new ParsedProjectFileCache(
            environment, GroupAndExtraSelection.BUILD_DEFAULTS.withAllGroups().withAllExtras());
    ParsedProjectFileCache selectedGroupsCache =
        new ParsedProjectFileCache(environment, request.packages().selection());
    return ExceptionTranslator.tryGet(() -> allGroupsCache.selectAllowingUnhashed(file, markers))
        .orElseGet(() -> selectedGroupsCache.selectAllowingUnhashed(file, markers));
  }

  public boolean isEmpty() {
    return inputs.isEmpty();
  }

  /// Returns the inputs that the wheel should have been built from. If several requirements files
  /// list the package, uses the file that agrees best with the wheel's `.build.json` record.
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
            List.of(), new RecordedBuild(wheel).rebuildSettings(request.settings(), expected)),
        pythons,
        inputs.stream()
            .map(InputWithLock::input)
            .filter(input -> expected.line().isEmpty() || input.path().equals(expected.file()))
            .toList());
  }
}
