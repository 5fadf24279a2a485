package org.asaman.engine.lock.file;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.WheelName;

/// All that a lock file pins: a [BuildLock] for each Python on each platform. Only a hermetic lock
/// has several.
///
/// Their order counts. The first target builds a wheel that fits later ones too.
public record MultiTargetLock(List<BuildLock> all) {
  /// The most Pythons. Each needs a download of its own.
  public static final int MOST = 12;

  public MultiTargetLock {
    all = List.copyOf(all);
  }

  public BuildLock first() {
    return all.getFirst();
  }

  public List<PythonTarget> targets() {
    return all.stream().map(BuildLock::target).toList();
  }

  public Optional<BuildLock> find(PythonTarget target) {
    return all.stream().filter(one -> one.target().equals(target)).findFirst();
  }

  /// The lock for a target, or else one for its Python or its platform, or else the first. Its
  /// caller finds that this does not fit.
  public BuildLock nearest(PythonTarget target) {
    return Collections.min(
        all,
        Comparator.comparing((BuildLock one) -> !one.python().equals(target.python()))
            .thenComparing(one -> one.target().platform() != target.platform()));
  }

  /// The lock that builds a wheel of this name.
  public BuildLock nearest(WheelName wheel) {
    return Collections.min(
        all,
        Comparator.comparing((BuildLock one) -> !one.interpreter().mayInstall(wheel))
            .thenComparing(one -> !one.interpreter().installs(wheel)));
  }

  /// The same, where a record may name another of these Pythons, as `asaman build --python` can.
  public BuildLock nearest(WheelName wheel, Optional<BuildRecord> record) {
    BuildLock byName = nearest(wheel);
    return record
        .flatMap(
            claim -> find(new PythonTarget(python(claim.inputs()), byName.target().platform())))
        .filter(one -> one.interpreter().mayInstall(wheel))
        .orElse(byName);
  }

  /// Only the toolchain of a record says whether its Python was free-threaded.
  private static String python(BuildRecord.Inputs inputs) {
    return inputs
        .pinnedToolchain()
        .flatMap(pinned -> ExceptionTranslator.parse(() -> ToolchainSpec.parse(pinned.spec())))
        .filter(ToolchainSpec::isHermetic)
        .map(ToolchainSpec::python)
        .orElseGet(() -> PythonName.of(inputs.python().version()).minor());
  }
}
