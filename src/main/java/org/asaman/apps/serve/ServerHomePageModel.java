package org.asaman.apps.serve;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.asaman.proof.model.WheelMatchLevel;

/// What the first page shows.
///
/// @param indexUrl that installers are given
public record ServerHomePageModel(
    String indexUrl,
    Map<WheelMatchLevel, Long> resultCounts,
    long pendingCount,
    List<DailyTotal> dailyTotals,
    List<WheelVerificationRow> flaggedWheels,
    List<WheelVerificationRow> recentWheels,
    UnverifiedWheelServingPolicy policy) {
  private static final int CHART_WIDTH = 600;
  private static final int CHART_HEIGHT = 80;

  /// How many wheels were done at the end of a day.
  public record DailyTotal(LocalDate date, long wheelCount, long matchingCount) {}

  /// The share that matches, day by day, as points of a line.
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

  /// The same for those who do not see it.
  public String formatTrendAltText() {
    return formatMatchPercentage(dailyTotals.getFirst())
        + " on "
        + dailyTotals.getFirst().date()
        + ", "
        + formatMatchPercentage(dailyTotals.getLast())
        + " on "
        + dailyTotals.getLast().date();
  }

  private static String formatMatchPercentage(DailyTotal day) {
    return 100 * day.matchingCount() / Math.max(1, day.wheelCount()) + " %";
  }

  public long matchingCount() {
    return resultCounts.getOrDefault(WheelMatchLevel.MATCH, 0L);
  }

  public long completedCount() {
    return resultCounts.values().stream().mapToLong(Long::longValue).sum();
  }
}
