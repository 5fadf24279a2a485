package org.asaman.proof.result;

/// Tells whether a rebuilt wheel has the same file name and the same bytes as the published wheel.
public enum ByteForByteMatchStatus {
  YES,
  /// The wheels are identical after the published wheel's timestamps are copied to the rebuilt
  /// wheel.
  EXCEPT_FOR_TIMES,
  NO
}
