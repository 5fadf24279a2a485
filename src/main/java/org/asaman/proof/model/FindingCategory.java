package org.asaman.proof.model;

import java.util.Locale;

/// The kinds of difference between a published wheel and its rebuild. The most serious come first,
/// and an attack looks like those.
public enum FindingCategory {
  /// The published wheel has a file that is not in the sdist, and no build gave it.
  NOT_IN_SDIST,
  /// A file of the published wheel has code that the sdist does not give.
  OTHER_CODE,
  /// The published wheel has other machine code.
  MACHINE_CODE,
  /// The published wheel has a shared library that was put in after the build, as auditwheel does
  /// it: it is of the publisher's system and not of the sdist.
  GRAFTED,
  /// The published wheel brings other commands or plug-ins.
  ENTRY_POINTS,
  /// The published wheel requires other packages.
  REQUIREMENTS,
  /// The published wheel has a file that is in the sdist, and that a build of it leaves out or
  /// changes.
  MORE_FILES,
  /// The published wheel lacks a file, or lines of one, that a build gives.
  LESS,
  /// The published wheel has machine code of another compiler; all that can be seen of it agrees.
  COMPILED,
  /// The published wheel has machine code with other bytes, and the same instructions and data.
  EQUIVALENT,
  /// A note: the wheel differs in a way that a rule calls harmless.
  INERT,
  /// The published wheel has a file packed with gzip, or has it not, and the same is in it.
  COMPRESSED,
  /// What the published wheel tells of itself is worded otherwise.
  METADATA,
  /// RECORD differs, as whatever it lists does; or it does not fit what the wheel holds.
  RECORD,
  /// The archive is written otherwise: times, modes, order, compression.
  ARCHIVE;

  /// Whether it may change what an installed package does, beyond what its sdist says.
  public boolean isSevere() {
    return compareTo(MORE_FILES) < 0;
  }

  /// What is said of a wheel that has no graver difference.
  public WheelMatchLevel matchLevel() {
    return switch (this) {
      case INERT, COMPRESSED, METADATA, RECORD, ARCHIVE -> WheelMatchLevel.REPACKED;
      case EQUIVALENT -> WheelMatchLevel.EQUIVALENT;
      case COMPILED -> WheelMatchLevel.COMPILED;
      default -> WheelMatchLevel.DIFFERS;
    };
  }

  /// As reports have it, such as `not-in-sdist`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
