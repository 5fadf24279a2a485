package org.asaman.formats.wheel;

/// The fuzz target for the RECORD parser.
public final class WheelRecordFuzzTarget {
  private WheelRecordFuzzTarget() {}

  public static void read(byte[] data) {
    var _ = WheelRecordFile.parse(data, 1000);
  }
}
