package org.asaman.formats.wheel;

/// The fuzz target for the RECORD parser.
public final class RecordFuzzTarget {
  private RecordFuzzTarget() {}

  public static void read(byte[] data) {
    var _ = RecordFile.parse(data, 1000);
  }
}
