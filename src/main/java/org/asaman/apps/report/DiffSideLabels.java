package org.asaman.apps.report;

import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.WheelVerificationResult;

/// The names that a report uses for the two sides of a diff.
///
/// @param checked the file that is being verified
/// @param reference the file that it is compared with
record DiffSideLabels(String checked, String reference) {
  private static final String OWN_WHEEL = "your wheel";
  static final DiffSideLabels PUBLISHED_AND_SOURCE = new DiffSideLabels("published", "source");

  static DiffSideLabels forWheel(WheelVerificationResult wheel) {
    return wheel.isUsersOwnWheel() ? new DiffSideLabels(OWN_WHEEL, "source") : PUBLISHED_AND_SOURCE;
  }

  DiffSideLabels withReference(String newReference) {
    return new DiffSideLabels(checked, newReference);
  }

  /// Returns the labels for the two sides of a finding's diff, such as `installed` and `expected`
  /// for a file that was modified after installation.
  DiffSideLabels forFinding(VerificationFinding finding) {
    return switch (finding.type()) {
      case CHANGED_SINCE_ACCEPTED -> withReference("accepted");
      case OTHER_BUILDER -> new DiffSideLabels("builder", OWN_WHEEL);
      case INSTALLED_CHANGED,
          INSTALLED_REMOVED,
          INSTALLED_STRAY,
          INSTALLED_LINK,
          INSTALLED_BYTECODE,
          INSTALLED_LAUNCHER,
          INSTALLED_OWN_FILE,
          INSTALLED_PYTHON ->
          new DiffSideLabels("installed", "expected");
      default -> this;
    };
  }

  /// Returns the `checked` or the `reference` label, padded on the left so that both labels have
  /// the same width.
  String formatAligned(boolean isCheckedSide) {
    String label = isCheckedSide ? checked : reference;
    return " ".repeat(Math.max(checked.length(), reference.length()) - label.length()) + label;
  }

  /// Returns a legend that explains a diff's `-` and `+` lines, such as `(- published, + source)`.
  String formatLegend() {
    // The signs must agree with `VerificationFinding.toDiffLines`.
    return "(- " + checked + ", + " + reference + ")";
  }
}
