package org.asaman.proof.model;

import java.util.List;

/// What a comparison of a wheel with its source distribution found, without a build.
///
/// @param findings what is unexplained, the worst first
/// @param origins one for each file of the wheel
public record ContentOutcome(
    List<Finding> findings, List<FileOrigin> origins, boolean hasMachineCode) {
  public ContentOutcome(List<Finding> findings, List<FileOrigin> origins) {
    this(
        findings,
        origins,
        origins.stream().anyMatch(origin -> origin.kind() == FileOrigin.Kind.MACHINE_CODE));
  }

  /// Whether the source distribution explains everything but machine code.
  public boolean isTraced() {
    return findings.isEmpty();
  }

  /// The result as it is shown. It is never one of a rebuild.
  public String word() {
    return isTraced() ? "traced" : "unexplained";
  }

  /// What to look at, in one line.
  public String summary() {
    return isTraced() ? "" : ResultText.worst(findings);
  }
}
