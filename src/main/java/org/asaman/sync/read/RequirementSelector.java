package org.asaman.sync.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.OutputAsInputGuard;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// Selects the requirements of each Python on each platform. The settings choose the version that
/// markers are evaluated for, so an edit of the build lock cannot add or drop a package.
///
/// @param machine this machine's Python, used unless the build lock pins one to download
/// @param host supplies the markers of a system other than Linux
record RequirementSelector(
    ParsedProjectFileCache files,
    Supplier<LockedInterpreter> machine,
    Supplier<PythonInterpreter> host) {

  List<SyncTarget> select(SyncRequest request, Optional<MultiTargetBuildLock> lock) {
    List<SyncTarget> targets = new ArrayList<>();
    for (LinuxTargetPlatform platform : request.kind().platforms()) {
      for (String version : request.kind().pythons()) {
        LockedInterpreter python = interpreter(request, version, platform);
        files.parse(request.input()).requireSupportFor(python.markers(host));
        InterpreterFilteredRequirements input = requirements(request, python);
        targets.add(
            new SyncTarget(
                python,
                input,
                python.markers(host),
                lock.map(
                    pins -> BuildLockStalenessReport.of(pins, python, input, request.build()))));
      }
    }
    return List.copyOf(targets);
  }

  /// Replaces a version such as 3.12 with the exact version of the `actual` Python, if that changes
  /// which markers match.
  SyncRequest withFullVersions(SyncRequest request, List<LockedInterpreter> actual) {
    List<String> versions =
        request.kind().pythons().stream()
            .map(version -> toFullVersion(request, version, actual))
            .toList();
    return request.with(request.kind().withPythons(versions));
  }

  private String toFullVersion(
      SyncRequest request, String version, List<LockedInterpreter> actual) {
    for (LockedInterpreter python : actual) {
      if (python.minor().equals(PythonVersionName.of(version).minor())
          && PythonVersionName.isValid(python.version())) {
        LockedInterpreter assumed = interpreter(request, version, python.target().platform());
        if (!requirements(request, python).lines().equals(requirements(request, assumed).lines())) {
          return python.name().toString();
        }
      }
    }
    return version;
  }

  SyncRequest withFullVersions(SyncRequest request, MultiTargetBuildLock lock) {
    return withFullVersions(request, lock.locks().stream().map(BuildLock::interpreter).toList());
  }

  /// A version such as 3.12 stands for its newest patch release that the project allows.
  private LockedInterpreter interpreter(
      SyncRequest request, String version, LinuxTargetPlatform platform) {
    LockedInterpreter system =
        request.kind().hermetic()
            ? LockedInterpreter.hermetic(new PythonBuildTarget(version, platform))
            : machine.get();
    VersionSpecifierSet required =
        files.parse(request.input()).requiresPython().orElse(VersionSpecifierSet.ANY);
    PythonVersionName name = PythonVersionName.of(version);
    String full =
        version.equals(name.minor())
            ? name.newestPatchIn(required).orElse(name.version() + ".0")
            : name.version();
    return new LockedInterpreter(
        system.implementation(), full, system.platform(), name.freeThreaded());
  }

  private InterpreterFilteredRequirements requirements(
      SyncRequest request, LockedInterpreter python) {
    InterpreterFilteredRequirements input =
        files.select(request.input(), request.build().noHash(), python.markers(host));
    OutputAsInputGuard folder = new OutputAsInputGuard(request.output(), input.lines());
    for (RequirementLine line : input.lines()) {
      if (line.hashes().isEmpty() && line.wheelHashes().isEmpty() && folder.isSourceOf(line)) {
        throw line.origin()
            .error(
                line.target()
                    + " has no hash, and is in asaman's output directory "
                    + request.output(),
                Hint.of("move the file to another directory"),
                request.installer() == PackageManager.UV
                    ? Hint.of("or add its path to `[tool.uv.sources]`, so that uv locks its hash")
                    : Hint.of("or add its hash to the requirement"));
      }
    }
    return input;
  }
}
