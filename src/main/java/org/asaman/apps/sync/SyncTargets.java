package org.asaman.apps.sync;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockKind;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedInterpreter;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.OutputInputs;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// Selects the lines for each Python on each platform. The version that a lock claims has no say in
/// that.
///
/// @param machine the implementation and platform, for a lock that is not hermetic
/// @param here gives the markers of another system than Linux
record SyncTargets(
    InputFiles files, Supplier<LockedInterpreter> machine, Supplier<Interpreter> here) {
  private static final int NEWEST_PATCH = 99;

  List<SyncTarget> of(SyncRequest request) {
    Optional<LockTargets> lock = files.lockOf(request.input()).readable();
    return request.kind().platforms().stream()
        .flatMap(platform ->
            request.kind().pythons().stream()
                .map(version -> interpreter(request, version, platform)))
        .map(python -> {
          RequirementsInput input = select(request, python);
          return new SyncTarget(
              python,
              input,
              python.markers(here),
              lock.map(all -> LockStatus.of(all, python, input, request.build())));
        })
        .toList();
  }

  /// The request's kind, with the full version of each of these Pythons that needs other lines than
  /// the newest release does.
  LockKind exact(SyncRequest request, List<LockedInterpreter> real) {
    return request
        .kind()
        .withPythons(
            request.kind().pythons().stream()
                .map(version ->
                    real.stream()
                        .filter(python ->
                            python.minor().equals(LockedInterpreter.minor(version))
                                && SyncTable.isPython(python.version()))
                        .filter(python ->
                            !select(request, python)
                                .lines()
                                .equals(
                                    select(
                                            request,
                                            interpreter(
                                                request, version, python.target().platform()))
                                        .lines()))
                        .map(LockedInterpreter::version)
                        .findFirst()
                        .orElse(version))
                .toList());
  }

  LockKind exact(SyncRequest request, LockTargets lock) {
    return exact(request, lock.all().stream().map(BuildLock::interpreter).toList());
  }

  /// A minor version stands for its newest release that the project allows.
  private LockedInterpreter interpreter(SyncRequest request, String version, Platform platform) {
    LockedInterpreter system =
        request.kind().hermetic()
            ? LockedInterpreter.hermetic(new PythonTarget(version, platform))
            : machine.get();
    SpecifierSet required = files.parsed(request.input()).requiresPython().orElse(SpecifierSet.ANY);
    String full =
        version.equals(LockedInterpreter.minor(version))
            ? newest(version, required).orElse(version + ".0")
            : version;
    return new LockedInterpreter(system.implementation(), full, system.platform());
  }

  static Optional<String> newest(String minor, SpecifierSet required) {
    return IntStream.rangeClosed(0, NEWEST_PATCH)
        .mapToObj(older -> minor + "." + (NEWEST_PATCH - older))
        .filter(version -> required.contains(Version.parse(version)))
        .findFirst();
  }

  private RequirementsInput select(SyncRequest request, LockedInterpreter python) {
    RequirementsInput input =
        files
            .select(List.of(request.input()), request.build().noHash(), python.markers(here))
            .getFirst();
    OutputInputs folder = new OutputInputs(request.wheels(), input.lines());
    for (RequirementLine line : input.lines()) {
      if (request.isStated()
          && line.hashes().isEmpty()
          && line.wheelHashes().isEmpty()
          && folder.supplies(line)) {
        throw line.origin()
            .refuse(
                line.target()
                    + " has no hash, and lies among the generated files of "
                    + request.wheels(),
                request.installer() == Installer.UV
                    ? "name its path in [tool.uv.sources], so that uv locks its hash, or move it to another folder"
                    : "pin its hash, or move it to another folder");
      }
    }
    return input;
  }
}
