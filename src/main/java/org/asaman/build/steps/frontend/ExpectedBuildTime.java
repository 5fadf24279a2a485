package org.asaman.build.steps.frontend;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.hermetic.CompileTimeEstimator;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ProcessorBudget;

/// Predicts how long a package takes to compile on this machine. Uses its last build here, or else
/// `build-times.txt`, or else an estimate from its source.
///
/// A prediction may affect the display and the build order, but never what is built.
public record ExpectedBuildTime(DiskCacheStore store) {
  private static final Map<ProjectName, Duration> MEASURED_PROCESSOR_TIMES =
      ClasspathResources.lines("engine/frontend/build-times.txt")
          .map(line -> line.split(" ", 2))
          .collect(
              Collectors.toMap(
                  fields -> ProjectName.of(fields[0]),
                  fields -> Duration.ofSeconds(Long.parseLong(fields[1]))));

  /// A build that needs this much processor time counts as long.
  private static final Duration MIN_LONG_PROCESSOR_TIME = Duration.ofMinutes(1);

  /// About a third of a build runs on one processor, such as its checks and its largest file. In a
  /// long build, that part seldom takes more than two minutes.
  private static final Duration MAX_SERIAL_TIME = Duration.ofMinutes(2);

  private static final Duration MIN_STORED_DURATION = Duration.ofSeconds(30);

  public static boolean isLong(Duration time) {
    return time.compareTo(onThisMachine(MIN_LONG_PROCESSOR_TIME)) >= 0;
  }

  /// Converts processor time to the time that a build takes with all of this machine's processors.
  private static Duration onThisMachine(Duration processorTime) {
    Duration serial = Collections.min(List.of(processorTime.dividedBy(3), MAX_SERIAL_TIME));
    return serial.plus(processorTime.minus(serial).dividedBy(ProcessorBudget.countCompilerSlots()));
  }

  /// Predicts the time from the package's name alone. Returns empty if the source must be scanned.
  public Optional<Duration> findByName(ProjectName name) {
    return findLastBuild(name)
        .or(() ->
            Optional.ofNullable(MEASURED_PROCESSOR_TIMES.get(name))
                .map(ExpectedBuildTime::onThisMachine));
  }

  /// Predicts the time of a package that is known to compile something.
  public Duration ofCompiling(SourcePackage source) {
    return findByName(source.name())
        .orElseGet(() -> onThisMachine(new CompileTimeEstimator(source, store).estimate()));
  }

  /// Predicts the compile time. Returns zero if the package compiles nothing, or if its source is
  /// unreadable, which the build reports later.
  public Duration of(SourcePackage source) {
    return findByName(source.name())
        .or(() ->
            ExceptionTranslator.tryGet(() ->
                source.pins().hasCompiler()
                        || new CompileTimeEstimator(source, store).declaresExtensions()
                    ? ofCompiling(source)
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
