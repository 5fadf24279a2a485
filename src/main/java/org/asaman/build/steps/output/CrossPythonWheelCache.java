package org.asaman.build.steps.output;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;

/// Avoids duplicate builds when one run builds for several Python versions. For example, a
/// `py3-none-any` wheel built with Python 3.11 is reused for 3.12.
public final class CrossPythonWheelCache {
  /// The inputs of a wheel that do not depend on the interpreter.
  private record SourceKey(Digest sdist, Digest tree, PackageBuildConfig config) {
    static SourceKey of(SourcePackage source) {
      return new SourceKey(source.sdist().digest(), source.tree(), source.config());
    }
  }

  private final Map<SourceKey, List<PackageBuildOutcome.Wheel>> wheels = new ConcurrentHashMap<>();

  /// Remembers a built wheel, so that builds for other Python versions can reuse it.
  void add(SourcePackage source, PackageBuildOutcome.Wheel wheel) {
    wheels.computeIfAbsent(SourceKey.of(source), _ -> new CopyOnWriteArrayList<>()).add(wheel);
  }

  /// Finds a reusable wheel that this run has already built from the same source, for example for
  /// another Python version.
  ///
  /// @param supportedTags supplies the acceptable wheel tags. The wheel must have at least one of
  ///   them
  Optional<PackageBuildOutcome.Wheel> find(
      SourcePackage source, Supplier<Set<WheelTag>> supportedTags) {
    return wheels.getOrDefault(SourceKey.of(source), List.of()).stream()
        .filter(wheel ->
            WheelName.of(wheel.file()).tags().stream().anyMatch(supportedTags.get()::contains))
        .findFirst();
  }
}
