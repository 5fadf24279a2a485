package org.asaman.engine.build.frontend;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.ClasspathResources;

/// Predicts how long a package takes to compile. Uses its last build on this machine, or else
/// `long-builds.txt`, or else an estimate from its source.
///
/// A prediction may affect the display and the build order, but never what is built.
public record ExpectedBuildTime(DiskCacheStore store) {
  /// The projects that take long, some with their minutes of processor time.
  private static final Map<ProjectName, Optional<Duration>> KNOWN_AS_LONG =
      ClasspathResources.lines("engine/frontend/long-builds.txt")
          .map(line -> line.split(" ", 2))
          .collect(
              Collectors.toMap(
                  row -> ProjectName.of(row[0]),
                  row ->
                      row.length == 1
                          ? Optional.empty()
                          : Optional.of(Duration.ofMinutes(Long.parseLong(row[1])))));

  /// Parts of each build use one processor, so more than these save little time.
  private static final int MAX_USEFUL_PROCESSORS = 4;

  public static boolean isKnownAsLong(ProjectName name) {
    return KNOWN_AS_LONG.containsKey(name);
  }

  /// Returns the duration of the package's last long build on this machine. Falls back to its CPU
  /// time in `long-builds.txt`, divided by the number of useful processors.
  public Optional<Duration> findMeasured(ProjectName name) {
    int processors = Math.min(Runtime.getRuntime().availableProcessors(), MAX_USEFUL_PROCESSORS);
    return new BuildDurationCache(store)
        .find(name)
        .or(() ->
            KNOWN_AS_LONG
                .getOrDefault(name, Optional.empty())
                .map(time -> time.dividedBy(processors)));
  }

  /// Predicts the time from the package's name alone. Returns empty if the source must be scanned.
  public Optional<Duration> findByName(ProjectName name) {
    Optional<Duration> listedTime = KNOWN_AS_LONG.getOrDefault(name, Optional.empty());
    return new BuildDurationCache(store)
        .find(name)
        .or(() -> listedTime)
        .or(() ->
            Optional.of(CompileTimeEstimator.TYPICAL_LONG_BUILD).filter(_ -> isKnownAsLong(name)));
  }

  /// Predicts the compile time. Returns zero if the package compiles nothing, or if its source is
  /// unreadable, which the build reports later.
  public Duration of(SourcePackage source) {
    CompileTimeEstimator estimator = new CompileTimeEstimator(source, store);
    return findByName(source.name())
        .or(() ->
            ExceptionTranslator.tryGet(() ->
                source.pins().hasCompiler() || estimator.declaresExtensions()
                    ? estimator.estimate()
                    : Duration.ZERO))
        .orElse(Duration.ZERO);
  }
}
