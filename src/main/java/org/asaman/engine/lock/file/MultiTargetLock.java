package org.asaman.engine.lock.file;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.WheelName;

/// The content of a build lock file: one [BuildLock] per target (a Python on a platform). Only a
/// hermetic lock has several targets.
///
/// Order matters: a wheel that is compatible with several targets is built by the first of them.
public record MultiTargetLock(List<BuildLock> locks) {
  /// The number of Pythons is limited because each one needs a separate download.
  public static final int MAX_PYTHONS = 12;

  public MultiTargetLock {
    locks = List.copyOf(locks);
  }

  public BuildLock first() {
    return locks.getFirst();
  }

  public List<PythonBuildTarget> targets() {
    return locks.stream().map(BuildLock::target).toList();
  }

  public Optional<BuildLock> find(PythonBuildTarget target) {
    return locks.stream().filter(lock -> lock.target().equals(target)).findFirst();
  }

  /// Returns the lock for a target. Falls back to a lock with the same Python, then the same
  /// platform, then the first lock, so the caller must check for a mismatch.
  public BuildLock bestMatch(PythonBuildTarget target) {
    return Collections.min(
        locks,
        Comparator.comparing((BuildLock lock) -> !lock.python().equals(target.python()))
            .thenComparing(lock -> lock.target().platform() != target.platform()));
  }

  /// Returns the lock that would build this wheel: the first one that best matches its tags.
  public BuildLock bestMatch(WheelName wheel) {
    return Collections.min(
        locks,
        Comparator.comparing((BuildLock lock) -> !lock.interpreter().matchesAbiAndPlatform(wheel))
            .thenComparing(lock -> !lock.interpreter().canInstall(wheel)));
  }

  /// Returns the lock that would build this wheel, preferring the Python in its build record. With
  /// `asaman build --python`, that need not be the first compatible one.
  public BuildLock bestMatch(WheelName wheel, Optional<BuildRecord> record) {
    BuildLock matchByTags = bestMatch(wheel);
    return record
        .flatMap(buildRecord ->
            find(
                new PythonBuildTarget(
                    recordedPython(buildRecord.inputs()), matchByTags.target().platform())))
        .filter(lock -> lock.interpreter().matchesAbiAndPlatform(wheel))
        .orElse(matchByTags);
  }

  /// Returns the Python version in a build record. Prefers the toolchain spec, because no other
  /// field says whether the Python was free-threaded.
  private static String recordedPython(BuildRecord.Inputs inputs) {
    return inputs
        .pinnedToolchain()
        .flatMap(
            toolchain -> ExceptionTranslator.tryParse(() -> ToolchainSpec.parse(toolchain.spec())))
        .filter(ToolchainSpec::isHermetic)
        .map(ToolchainSpec::python)
        .orElseGet(() -> PythonVersionName.of(inputs.python().version()).minor());
  }
}
