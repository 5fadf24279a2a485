package org.asaman.proof.model;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationResultLabel;

/// What a comparison of a wheel with its sdist found, without a build.
///
/// @param findings what the sdist does not explain
/// @param origins one for each file of the wheel
/// @param openPlan whether code decides what a build installs, so that the list of files is not
///   exact
/// @param buildHook the file or plug-in of the sdist that may write files
public record Screening(
    List<Finding> findings,
    List<FileOrigin> origins,
    boolean hasMachineCode,
    boolean openPlan,
    Optional<String> buildHook)
    implements WheelOutcome {
  public Screening(List<Finding> findings, List<FileOrigin> origins, boolean openPlan) {
    this(
        findings,
        origins,
        origins.stream().anyMatch(origin -> origin.kind() == FileOrigin.Kind.MACHINE_CODE),
        openPlan,
        Optional.empty());
  }

  public Screening withHook(Optional<String> hook) {
    return new Screening(findings, origins, hasMachineCode, openPlan, hook);
  }

  /// Whether the sdist explains everything but machine code and inert files.
  public boolean isTraced() {
    return findings.stream().allMatch(Finding::isNote);
  }

  @Override
  public VerificationResultLabel word() {
    return isTraced() ? VerificationResultLabel.TRACED : VerificationResultLabel.UNEXPLAINED;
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
    return new Screening(others, origins, hasMachineCode, openPlan, buildHook);
  }
}
