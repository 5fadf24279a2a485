package org.asaman.proof.model;

/// Whether a rebuilt wheel has the name and the bytes of the published one.
public enum ByteForByteMatchStatus {
  YES,
  /// Once it has the published timestamps.
  EXCEPT_FOR_TIMES,
  NO
}
