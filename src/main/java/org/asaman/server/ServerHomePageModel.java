package org.asaman.server;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.asaman.gate.facts.WheelMatchLevel;

/// The data shown on the server's home page.
///
/// @param indexUrl the URL to pass to pip or uv as `--index-url`
public record ServerHomePageModel(
    String indexUrl,
    Map<WheelMatchLevel, Long> resultCounts,
    long pendingCount,
    List<DailyTotal> dailyTotals,
    List<StoredWheelVerification> flaggedWheels,
    List<StoredWheelVerification> recentWheels,
    UnverifiedWheelServingPolicy policy) {
  private static final int CHART_WIDTH = 600;
  private static final int CHART_HEIGHT = 80;

  /// Running totals at the end of a day: how many wheels had been checked, and how many of them
  /// matched their source.
  public record DailyTotal(LocalDate date, long wheelCount, long matchingCount) {}

  /// Returns the `points` attribute of the SVG trend chart, which plots the percentage of wheels
  /// that match their source over time.
  public String formatTrendPoints() {
    StringBuilder points = new StringBuilder();
    for (int i = 0; i < dailyTotals.size(); i++) {
      DailyTotal day = dailyTotals.get(i);
      long x = dailyTotals.size() < 2 ? 0 : (long) CHART_WIDTH * i / (dailyTotals.size() - 1);
      long y = CHART_HEIGHT - CHART_HEIGHT * day.matchingCount() / Math.max(1, day.wheelCount());
      points.append(x).append(',').append(y).append(' ');
    }
    return points.toString().strip();
  }

  /// Returns the trend chart's text for screen readers, such as "80 % on 2025-01-01, 85 % on
  /// 2025-01-31".
  public String formatTrendAltText() {
    return describe(dailyTotals.getFirst()) + ", " + describe(dailyTotals.getLast());
  }

  private static String describe(DailyTotal day) {
    return 100 * day.matchingCount() / Math.max(1, day.wheelCount()) + " % on " + day.date();
  }

  public long matchingCount() {
    return resultCounts.getOrDefault(WheelMatchLevel.MATCH, 0L);
  }

  public long completedCount() {
    return resultCounts.values().stream().mapToLong(Long::longValue).sum();
  }
}
