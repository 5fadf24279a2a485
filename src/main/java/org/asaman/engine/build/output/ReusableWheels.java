package org.asaman.engine.build.output;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.formats.wheel.WheelName;

/// The wheels that the interpreters before this one gave in one run of several: what fits this one
/// too is not built again.
public final class ReusableWheels {
  /// What a wheel was built of, whatever the interpreter.
  private record Source(Digest sdist, Digest tree, PackageConfig config) {
    static Source of(SourcePackage source) {
      return new Source(source.sdist().digest(), source.tree(), source.config());
    }
  }

  private final Map<Source, List<PackageOutcome.Wheel>> wheels = new ConcurrentHashMap<>();

  /// Remembers a wheel for the interpreters after this one.
  void add(SourcePackage source, PackageOutcome.Wheel wheel) {
    wheels.merge(
        Source.of(source),
        List.of(wheel),
        (had, one) -> Stream.concat(had.stream(), one.stream()).toList());
  }

  /// A wheel of the same source that can be installed for an interpreter of these tags.
  ///
  /// @param tags asked for when needed
  Optional<PackageOutcome.Wheel> find(SourcePackage source, Supplier<Set<WheelTag>> tags) {
    return wheels.getOrDefault(Source.of(source), List.of()).stream()
        .filter(wheel -> WheelName.of(wheel.file()).tags().stream().anyMatch(tags.get()::contains))
        .findFirst();
  }
}
