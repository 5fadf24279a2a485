package org.asaman.engine.build.frontend;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.formats.digest.Digest;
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
                  fields -> ProjectName.of(fields[0]),
                  fields ->
                      fields.length == 1
                          ? Optional.empty()
                          : Optional.of(Duration.ofMinutes(Long.parseLong(fields[1])))));

  /// Parts of each build use one processor, so more than these save little time.
  private static final int MAX_USEFUL_PROCESSORS = 4;

  private static final Duration MIN_STORED_DURATION = Duration.ofSeconds(30);

  public static boolean isKnownAsLong(ProjectName name) {
    return KNOWN_AS_LONG.containsKey(name);
  }

  /// Returns the duration of the package's last long build on this machine. Falls back to its CPU
  /// time in `long-builds.txt`, divided by the number of useful processors.
  public Optional<Duration> findMeasured(ProjectName name) {
    int processors = Math.min(Runtime.getRuntime().availableProcessors(), MAX_USEFUL_PROCESSORS);
    return findLastBuild(name)
        .or(() ->
            KNOWN_AS_LONG
                .getOrDefault(name, Optional.empty())
                .map(time -> time.dividedBy(processors)));
  }

  /// Predicts the time from the package's name alone. Returns empty if the source must be scanned.
  public Optional<Duration> findByName(ProjectName name) {
    Optional<Duration> listedTime = KNOWN_AS_LONG.getOrDefault(name, Optional.empty());
    return findLastBuild(name)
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

  /// Returns how long the package's last build on this machine took. Builds under 30 seconds are
  /// not stored.
  Optional<Duration> findLastBuild(ProjectName name) {
    return store
        .findText(cacheKey(name))
        .filter(text -> text.matches("\\d{1,9}"))
        .map(text -> Duration.ofSeconds(Long.parseLong(text)));
  }

  void storeLastBuild(ProjectName name, Duration duration) {
    if (duration.compareTo(MIN_STORED_DURATION) >= 0) {
      store.putValue(cacheKey(name), Long.toString(duration.toSeconds()));
    }
  }

  private static Digest cacheKey(ProjectName name) {
    return Digest.ofUtf8("build time 1\n" + name);
  }
}
