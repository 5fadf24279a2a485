package org.asaman.proof.model;

import java.util.List;
import org.asaman.formats.config.ResultWord;

/// What a comparison of a wheel with its sdist found, without a build.
///
/// @param findings what the sdist does not explain
/// @param origins one for each file of the wheel
/// @param openPlan whether code decides what a build installs, so that the list of files is not
///   exact
public record Screening(
    List<Finding> findings, List<FileOrigin> origins, boolean hasMachineCode, boolean openPlan)
    implements WheelOutcome {
  public Screening(List<Finding> findings, List<FileOrigin> origins, boolean openPlan) {
    this(
        findings,
        origins,
        origins.stream().anyMatch(origin -> origin.kind() == FileOrigin.Kind.MACHINE_CODE),
        openPlan);
  }

  /// Whether the sdist explains everything but machine code and inert files.
  public boolean isTraced() {
    return findings.stream().allMatch(Finding::isNote);
  }

  @Override
  public ResultWord word() {
    return isTraced() ? ResultWord.TRACED : ResultWord.UNEXPLAINED;
  }

  @Override
  public String summary() {
    return isTraced() ? "" : ResultText.worst(withoutNotes());
  }

  @Override
  public List<Cause> causes() {
    return List.of(Cause.SCREENED_ONLY);
  }

  @Override
  public Screening with(List<Finding> others) {
    return new Screening(others, origins, hasMachineCode, openPlan);
  }
}
