package org.asaman.proof.machine;

/// One of the two files of a proof.
public enum PublishedOrRebuilt {
  PUBLISHED,
  REBUILT
}
