package org.asaman.formats.wheel;

/// The limits and the default for the timestamps of the files in a wheel.
public final class WheelTimes {
  /// The default `SOURCE_DATE_EPOCH`. It is a fixed date (29 June 2011), so that wheels do not
  /// depend on when they were built.
  public static final long DEFAULT_EPOCH = 1309379017L;

  /// The end of the year 2107, which is the latest timestamp that a ZIP file can store.
  public static final long MAX_EPOCH = 4_354_819_199L;

  private WheelTimes() {}
}
