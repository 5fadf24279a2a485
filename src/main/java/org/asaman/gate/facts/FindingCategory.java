package org.asaman.gate.facts;

import java.util.Locale;

/// The categories of difference between a published wheel and the rebuilt wheel, from most to least
/// serious. Malicious changes typically fall into the first categories.
public enum FindingCategory {
  /// The published wheel has a file that is neither in the sdist nor produced by a build.
  NOT_IN_SDIST,
  /// A file in the published wheel contains code that does not come from the sdist.
  OTHER_CODE,
  /// The machine code in the published wheel differs from the rebuilt machine code.
  MACHINE_CODE,
  /// The published wheel bundles a shared library that a tool such as auditwheel copied ("grafted")
  /// from the publisher's system.
  GRAFTED,
  /// The published wheel declares different entry points (commands or plugins).
  ENTRY_POINTS,
  /// The published wheel declares different dependencies.
  REQUIREMENTS,
  /// The published wheel includes a file from the sdist that the rebuild leaves out or rewrites.
  MORE_FILES,
  /// The published wheel has less content than the rebuilt wheel: a file or some lines are missing.
  LESS,
  /// The published machine code comes from a different compiler. Nothing suspicious was found, but
  /// the code is not proven equivalent to the rebuild.
  COMPILED,
  /// A published native binary is not byte-identical to the rebuilt binary, but its machine code is
  /// proven equivalent.
  EQUIVALENT,
  /// A harmless difference. It is shown to the user, but by default does not fail verification.
  INERT,
  /// A file differs between the two wheels only by gzip compression.
  COMPRESSED,
  /// The descriptive package metadata differs between the two wheels.
  METADATA,
  /// The wheel's `RECORD` file (its list of files and hashes) is incorrect or differs from the
  /// rebuilt one.
  RECORD,
  /// The zip archives differ in timestamps, permissions, entry order or compression.
  ARCHIVE;

  /// Returns true if a difference of this category may give the installed package behavior that is
  /// not in the sdist.
  public boolean isSevere() {
    return compareTo(MORE_FILES) < 0;
  }

  /// Returns the overall result, such as `DIFFERS`, for a wheel whose most serious difference is in
  /// this category.
  public WheelMatchLevel matchLevel() {
    return switch (this) {
      case INERT, COMPRESSED, METADATA, RECORD, ARCHIVE -> WheelMatchLevel.REPACKED;
      case EQUIVALENT -> WheelMatchLevel.EQUIVALENT;
      case COMPILED -> WheelMatchLevel.COMPILED;
      default -> WheelMatchLevel.DIFFERS;
    };
  }

  /// Returns the name used in reports, such as `not-in-sdist`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
