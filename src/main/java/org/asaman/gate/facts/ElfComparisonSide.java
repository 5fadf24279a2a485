package org.asaman.gate.facts;

/// Identifies one of the two ELF files being compared: the file from the published wheel, or its
/// rebuild.
public enum ElfComparisonSide {
  PUBLISHED,
  REBUILT
}
