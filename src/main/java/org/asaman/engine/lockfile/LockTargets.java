package org.asaman.engine.lockfile;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.wheel.WheelName;

/// All that a lock file pins: a [BuildLock] for each Python. Only a hermetic lock has several.
///
/// Their order counts. The first Python builds a wheel that fits later ones too.
public record LockTargets(List<BuildLock> all) {
  /// Each needs a download of its own.
  public static final int MOST = 12;

  public LockTargets {
    all = List.copyOf(all);
  }

  public BuildLock first() {
    return all.getFirst();
  }

  /// The minor versions.
  public List<String> pythons() {
    return all.stream().map(BuildLock::python).toList();
  }

  public Optional<BuildLock> find(String python) {
    return all.stream().filter(one -> one.python().equals(python)).findFirst();
  }

  /// The lock for a minor version, or else the first. Its caller finds that this does not fit.
  public BuildLock nearest(String python) {
    return find(python).orElse(first());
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
    return record
        .flatMap(claim -> find(LockedInterpreter.minor(claim.inputs().python().version())))
        .filter(one -> one.interpreter().mayInstall(wheel))
        .orElse(nearest(wheel));
  }
}
