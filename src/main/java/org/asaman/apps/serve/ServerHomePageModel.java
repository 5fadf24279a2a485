package org.asaman.apps.serve;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import org.asaman.proof.model.WheelMatchLevel;

/// What the first page shows.
///
/// @param address that installers are given
public record ServerHomePageModel(
    String address,
    Map<WheelMatchLevel, Long> results,
    long waiting,
    List<Day> days,
    List<WheelVerificationRow> alarms,
    List<WheelVerificationRow> latest,
    UnverifiedWheelServingPolicy policy) {
  private static final int WIDTH = 600;
  private static final int HEIGHT = 80;

  /// How many wheels were done at the end of a day.
  public record Day(LocalDate day, long wheels, long matching) {}

  /// The share that matches, day by day, as points of a line.
  public String trend() {
    StringBuilder points = new StringBuilder();
    for (int i = 0; i < days.size(); i++) {
      Day day = days.get(i);
      long x = days.size() < 2 ? 0 : (long) WIDTH * i / (days.size() - 1);
      long y = HEIGHT - HEIGHT * day.matching() / Math.max(1, day.wheels());
      points.append(x).append(',').append(y).append(' ');
    }
    return points.toString().strip();
  }

  /// The same for those who do not see it.
  public String trendInWords() {
    return share(days.getFirst())
        + " on "
        + days.getFirst().day()
        + ", "
        + share(days.getLast())
        + " on "
        + days.getLast().day();
  }

  private static String share(Day day) {
    return 100 * day.matching() / Math.max(1, day.wheels()) + " %";
  }

  public long matching() {
    return results.getOrDefault(WheelMatchLevel.MATCH, 0L);
  }

  public long done() {
    return results.values().stream().mapToLong(Long::longValue).sum();
  }
}
