package org.asaman.build.lock.file;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.PythonBuildTarget;

/// The content of a `*.build.toml` file: one [BuildLock] per target (Python version and platform).
/// Only `--hermetic` builds can have several targets.
///
/// The order of the list matters. If one wheel works on several targets, as `py3-none-any` does, it
/// is built only for the first of those targets.
///
/// @param projects the build tools of the user's own projects, which only a sync pins
public record MultiTargetBuildLock(List<BuildLock> locks, List<OwnProjectPins> projects) {
  /// The maximum number of Python versions in a build lock file. This limits how many interpreters
  /// the file can make asaman download.
  public static final int MAX_PYTHONS = 12;

  public MultiTargetBuildLock {
    locks = List.copyOf(locks);
    List<PythonBuildTarget> targets = locks.stream().map(BuildLock::target).toList();
    projects =
        projects.stream()
            .filter(pins -> targets.contains(pins.lock().target()))
            .sorted(Comparator.comparing(OwnProjectPins::path))
            .toList();
  }

  public MultiTargetBuildLock(List<BuildLock> locks) {
    this(locks, List.of());
  }

  public Optional<OwnProjectPins> findProject(String path, PythonBuildTarget target) {
    return projects.stream().filter(pins -> pins.isFor(path, target)).findFirst();
  }

  public BuildLock first() {
    return locks.getFirst();
  }

  public List<PythonBuildTarget> targets() {
    return locks.stream().map(BuildLock::target).toList();
  }

  /// Returns the locks of the Pythons that only build wheels for the targets, as `build-python`
  /// asks.
  public List<BuildLock> buildPythons() {
    return locks.stream()
        .flatMap(target -> target.builders().values().stream())
        .filter(builder -> !locks.contains(builder))
        .distinct()
        .sorted(Comparator.comparing(BuildLock::python, PythonVersionName.OLDEST_FIRST))
        .toList();
  }

  /// Returns the locks of [#buildPythons], followed by those of the targets.
  public List<BuildLock> allLocks() {
    return Stream.concat(buildPythons().stream(), locks.stream()).toList();
  }

  public Optional<BuildLock> find(PythonBuildTarget target) {
    return locks.stream().filter(lock -> lock.target().equals(target)).findFirst();
  }

  /// Returns the section of the lock file that best matches a Python version and platform. A
  /// matching Python version counts more than a matching platform.
  ///
  /// Some section is always returned, so the caller must check whether it really fits the target.
  public BuildLock bestMatch(PythonBuildTarget target) {
    return Collections.min(
        locks,
        Comparator.comparing((BuildLock lock) -> !lock.python().equals(target.python()))
            .thenComparing(lock -> lock.target().platform() != target.platform()));
  }

  /// Returns the [BuildLock] whose Python fits the wheel best. In order of preference, this is:
  /// - the first one whose Python can install the wheel
  /// - the first one whose Python matches the wheel's ABI and platform tags
  /// - the first one in `locks`
  public BuildLock bestMatch(WheelName wheel) {
    return Collections.min(
        locks,
        Comparator.comparing((BuildLock lock) -> !lock.interpreter().matchesAbiAndPlatform(wheel))
            .thenComparing(lock -> !lock.interpreter().canInstall(wheel)));
  }

  /// Returns the lock file's section for the Python version and platform that the wheel was built
  /// for.
  ///
  /// Reads the Python version from the wheel's `.build.json` record if possible, because tags such
  /// as `py3-none-any` do not reveal it.
  public BuildLock bestMatch(WheelName wheel, Optional<BuildRecord> record) {
    BuildLock matchByTags = bestMatch(wheel);
    return record
        .map(buildRecord -> pythonOf(buildRecord.inputs()))
        .flatMap(python -> find(new PythonBuildTarget(python, matchByTags.target().platform())))
        .filter(lock -> lock.interpreter().matchesAbiAndPlatform(wheel))
        .orElse(matchByTags);
  }

  /// Returns the Python version that a wheel was built with, such as `3.14t`. Reads it from the
  /// pinned toolchain if possible, because `inputs.python()` omits the `t` that marks a
  /// free-threaded Python.
  private static String pythonOf(BuildRecord.Inputs inputs) {
    return ToolchainSpec.recordedIn(inputs)
        .filter(ToolchainSpec::isHermetic)
        .map(ToolchainSpec::python)
        .orElseGet(() -> PythonVersionName.of(inputs.python().version()).minor());
  }

  public BuildLockOptions options() {
    return new BuildLockOptions(
        locks().stream()
            .map(target ->
                target
                    .hermeticToolchain()
                    .map(toolchain -> toolchain.spec().python())
                    .orElse(target.python()))
            .distinct()
            .toList(),
        targets().stream().map(PythonBuildTarget::platform).toList(),
        first().hermeticToolchain().isPresent(),
        first().rules(),
        first().fromSource());
  }
}
