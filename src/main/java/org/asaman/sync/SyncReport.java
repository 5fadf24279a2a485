package org.asaman.sync;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.sync.install.EnvironmentReport;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// The result of a successful `asaman sync`.
///
/// @param wheelCounts the number of wheels of each origin that has any
/// @param pythons the minor versions, such as `3.12`, in build order
/// @param publishedPackages the sorted names of the packages that use published wheels
/// @param environment the result of the install; empty if the sync used no environment
public record SyncReport(
    SortedMap<WheelFile.Origin, Integer> wheelCounts,
    List<String> pythons,
    List<LinuxTargetPlatform> platforms,
    List<String> publishedPackages,
    Optional<EnvironmentReport> environment) {
  public SyncReport {
    wheelCounts = Collections.unmodifiableSortedMap(new TreeMap<>(wheelCounts));
  }

  /// Summarizes a finished plan.
  ///
  /// @param origin gives the origin under which a wheel is counted
  static SyncReport of(
      SyncPlan plan,
      Optional<EnvironmentReport> environment,
      Function<WheelFile, WheelFile.Origin> origin) {
    List<WheelFile> wheels = plan.files();
    SortedMap<WheelFile.Origin, Integer> counts = new TreeMap<>();
    wheels.forEach(wheel -> counts.merge(origin.apply(wheel), 1, Integer::sum));
    return new SyncReport(
        counts,
        plan.request().kind().minorVersions(),
        plan.request().kind().platforms(),
        wheels.stream()
            .filter(wheel -> !wheel.isOwn())
            .map(wheel -> wheel.name().name().value())
            .distinct()
            .sorted()
            .toList(),
        environment);
  }

  /// Returns the report that running the same sync again would give, with every wheel already up to
  /// date.
  SyncReport withAllKept() {
    SortedMap<WheelFile.Origin, Integer> counts = new TreeMap<>();
    wheelCounts.values().forEach(count -> counts.merge(WheelFile.Origin.KEPT, count, Integer::sum));
    return new SyncReport(counts, pythons, platforms, publishedPackages, environment);
  }

  /// Returns true if every wheel was already up to date.
  public boolean isAllKept() {
    return equals(withAllKept());
  }

  /// Returns the absolute path of the environment, if the sync used one.
  public Optional<String> environmentPath() {
    return environment.map(report -> report.folder().toAbsolutePath().normalize().toString());
  }

  public int totalWheels() {
    return wheelCounts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
