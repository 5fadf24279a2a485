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
public record QuickCheckResult(
    List<VerificationFinding> findings,
    List<WheelMemberSource> origins,
    boolean hasMachineCode,
    boolean openPlan,
    Optional<String> buildHook)
    implements WheelToSdistStageResult {
  public QuickCheckResult(
      List<VerificationFinding> findings, List<WheelMemberSource> origins, boolean openPlan) {
    this(
        findings,
        origins,
        origins.stream().anyMatch(origin -> origin.kind() == WheelMemberSource.Kind.MACHINE_CODE),
        openPlan,
        Optional.empty());
  }

  public QuickCheckResult withHook(Optional<String> hook) {
    return new QuickCheckResult(findings, origins, hasMachineCode, openPlan, hook);
  }

  /// Whether the sdist explains everything but machine code and inert files.
  public boolean isTraced() {
    return findings.stream().allMatch(VerificationFinding::isNote);
  }

  @Override
  public VerificationResultLabel word() {
    return isTraced() ? VerificationResultLabel.TRACED : VerificationResultLabel.UNEXPLAINED;
  }

  @Override
  public String summary() {
    return isTraced() ? "" : ResultAndFindingFormatter.worst(withoutNotes());
  }

  @Override
  public List<MismatchOrFailureCause> causes() {
    return List.of(MismatchOrFailureCause.SCREENED_ONLY);
  }

  @Override
  public QuickCheckResult with(List<VerificationFinding> others) {
    return new QuickCheckResult(others, origins, hasMachineCode, openPlan, buildHook);
  }
}
