package org.asaman.proof.machine;

/// Identifies one of the two ELF files being compared: the file from the published wheel, or its
/// rebuild.
public enum PublishedOrRebuilt {
  PUBLISHED,
  REBUILT
}
