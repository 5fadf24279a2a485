package org.asaman.sync.check;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.build.BuildResults;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Checks that a compiled wheel that several Python versions share, such as an `abi3` wheel, can be
/// imported in each of them.
final class SharedWheelCheck implements WheelCheck<PlannedWheel> {
  private final PlannedWheelChecker checker;
  private final BuildResults builds;
  private final Map<PythonBuildTarget, Boolean> mayImportByTarget = new HashMap<>();

  SharedWheelCheck(PlannedWheelChecker checker) {
    this.checker = checker;
    this.builds = checker.results();
  }

  @Override
  public Optional<Problem> check(PlannedWheel planned) throws InterruptedException {
    if (builds.plan().project().needsNewLock() || !isShared(planned)) {
      return Optional.empty();
    }
    return needsImport(planned)
            && mayImportByTarget.computeIfAbsent(
                planned.target().key(), _ -> mayImport(planned.target()))
        ? checker.loadChecker(planned.target()).testOnOtherPython(planned.chosenWheel().file())
        : checkModuleNames(planned);
  }

  private boolean isShared(PlannedWheel planned) {
    return planned.action() == PlannedWheel.Action.SHARE
        && planned.entry().isPresent()
        && !builds.hasFailed(planned.line())
        && !planned.chosenWheel().name().isForAnyPlatform();
  }

  /// Returns true for an `abi3` wheel if either the wheel or the target is new. Other cases skip
  /// the import test, because it may have to download the target's Python.
  private boolean needsImport(PlannedWheel planned) {
    SyncProject project = builds.plan().project();
    WheelFile wheel = planned.chosenWheel();
    return wheel.name().tags().stream().anyMatch(tag -> tag.abi().startsWith("abi3"))
        && (project.findCommittedLock(planned.target()).isEmpty() || !project.listed().has(wheel));
  }

  /// Returns false if the sync will fail anyway, so that the target's Python need not be
  /// downloaded. That is so if this check has already rejected a wheel, or will reject one for its
  /// module names.
  private boolean mayImport(SyncTarget target) {
    return checker.results().outcomes().size() == builds.outcomes().size()
        && builds.plan().wheels(target).stream()
            .noneMatch(planned -> isShared(planned) && checkModuleNames(planned).isPresent());
  }

  private static Optional<Problem> checkModuleNames(PlannedWheel planned) {
    WheelFile wheel = planned.chosenWheel();
    String python = planned.target().key().python();
    if (PythonVersionName.OLDEST_FIRST.compare(python, "3.15") >= 0) {
      return Optional.empty();
    }
    return ZipArchive.listFileNames(wheel.file()).orElse(List.of()).stream()
        .filter(MachineCode::needsPython315)
        .findFirst()
        .map(path ->
            new Problem.BadFile(
                wheel.fileName(),
                "Python " + python + " cannot find the module " + DisplayTextSanitizer.escape(path),
                Hint.of("to rebuild the wheel, run `asaman sync` without `--locked`")));
  }
}
