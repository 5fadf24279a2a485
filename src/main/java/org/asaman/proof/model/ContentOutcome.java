package org.asaman.proof.model;

import java.util.List;

/// What a comparison of a wheel with its source distribution found, without a build.
///
/// @param findings what is unexplained, the worst first
/// @param notes the inert files that are unexplained
/// @param origins one for each file of the wheel
/// @param openPlan whether code decides what a build installs, so that the list of files is not
///   exact
public record ContentOutcome(
    List<Finding> findings,
    List<Finding> notes,
    List<FileOrigin> origins,
    boolean hasMachineCode,
    boolean openPlan)
    implements Outcome {
  /// Sorts out the notes.
  public ContentOutcome(List<Finding> all, List<FileOrigin> origins, boolean openPlan) {
    this(
        all.stream().filter(one -> !one.isNote()).toList(),
        all.stream().filter(Finding::isNote).toList(),
        origins,
        origins.stream().anyMatch(origin -> origin.kind() == FileOrigin.Kind.MACHINE_CODE),
        openPlan);
  }

  ContentOutcome strictly() {
    return new ContentOutcome(
        Finding.strictly(findings, notes), List.of(), origins, hasMachineCode, openPlan);
  }

  /// Whether the source distribution explains everything but machine code.
  public boolean isTraced() {
    return findings.isEmpty();
  }

  /// The result as it is shown. It is never one of a rebuild.
  @Override
  public String word() {
    return isTraced() ? "traced" : "unexplained";
  }

  @Override
  public String summary() {
    return isTraced() ? "" : ResultText.worst(findings);
  }
}
