package org.asaman.sync;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.platform.LinuxTargetPlatform;
import org.asaman.formats.problem.StringListCodec;
import org.asaman.sync.install.EnvironmentReport;
import org.asaman.sync.read.WheelFile;

/// Serializes a [SyncReport] for the cache of the last run.
///
/// Each line is a list, encoded by [StringListCodec]. The format is not JSON, because loading
/// Jackson would slow down a sync in which nothing has changed.
final class SyncReportCodec {
  /// The format's version. It is part of the cache key, so an entry in another format is a miss.
  static final String FORMAT = "sync report 2";

  private static final int WHEEL_LINES = 5;
  private static final int ENVIRONMENT_LINES = 5;

  private SyncReportCodec() {}

  static String serialize(SyncReport report) {
    return encodeLine(report.wheelCounts().keySet())
        + encodeLine(report.wheelCounts().values())
        + encodeLine(report.pythons())
        + encodeLine(report.platforms())
        + encodeLine(report.publishedPackages())
        + report.environment().map(SyncReportCodec::serializeEnvironment).orElse("");
  }

  private static String serializeEnvironment(EnvironmentReport environment) {
    return encodeLine(List.of(environment.folder()))
        + encodeLine(environment.packages())
        + encodeLine(environment.startup())
        + encodeLine(environment.dataFiles())
        + encodeLine(environment.missingDependencies());
  }

  /// Parses the output of [#serialize]. Returns empty if the text is malformed.
  static Optional<SyncReport> parse(String text) {
    try {
      List<List<String>> lines = text.lines().map(StringListCodec::decode).toList();
      if (lines.size() < WHEEL_LINES) {
        return Optional.empty();
      }
      return Optional.of(
          new SyncReport(
              parseCounts(lines.get(0), lines.get(1)),
              lines.get(2),
              lines.get(3).stream().map(LinuxTargetPlatform::parse).toList(),
              lines.get(4),
              parseEnvironment(lines.subList(WHEEL_LINES, lines.size()))));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static SortedMap<WheelFile.Origin, Integer> parseCounts(
      List<String> origins, List<String> numbers) {
    if (origins.size() != numbers.size()) {
      throw new IllegalArgumentException("each origin needs one count");
    }
    SortedMap<WheelFile.Origin, Integer> counts = new TreeMap<>();
    for (int i = 0; i < origins.size(); i++) {
      counts.put(WheelFile.Origin.valueOf(origins.get(i)), Integer.valueOf(numbers.get(i)));
    }
    return counts;
  }

  private static Optional<EnvironmentReport> parseEnvironment(List<List<String>> lines) {
    if (lines.isEmpty()) {
      return Optional.empty();
    }
    if (lines.size() != ENVIRONMENT_LINES || lines.get(0).size() != 1) {
      throw new IllegalArgumentException("malformed environment report");
    }
    return Optional.of(
        new EnvironmentReport(
            Path.of(lines.get(0).getFirst()),
            lines.get(1),
            lines.get(2),
            lines.get(3),
            lines.get(4)));
  }

  private static String encodeLine(Collection<?> values) {
    return StringListCodec.encode(values) + "\n";
  }
}
