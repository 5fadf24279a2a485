package org.asaman.report;

import org.asaman.check.result.WheelVerificationResult;
import org.asaman.gate.facts.VerificationFinding;

/// The labels for the two sides of a diff in a report.
///
/// @param checked the label of the content being verified, such as `published`
/// @param reference the label of the expected content, such as `source`
record DiffSideLabels(String checked, String reference) {
  private static final String OWN_WHEEL = "your wheel";
  static final DiffSideLabels PUBLISHED_AND_SOURCE = new DiffSideLabels("published", "source");

  static DiffSideLabels forWheel(WheelVerificationResult wheel) {
    return wheel.isUsersOwnWheel() ? new DiffSideLabels(OWN_WHEEL, "source") : PUBLISHED_AND_SOURCE;
  }

  DiffSideLabels withReference(String newReference) {
    return new DiffSideLabels(checked, newReference);
  }

  /// Returns these diff labels, adjusted to the type of `finding`. For example, a file that was
  /// modified after installation gets the labels `installed` and `expected`.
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

  /// Returns the label of one side of the diff, right-aligned with the other side's label.
  ///
  /// @param isCheckedSide true for the content being verified, false for the expected content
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
