package org.asaman.proof.model;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationResultLabel;

/// What a comparison of a wheel with its sdist found, without a build.
///
/// @param findings what the sdist does not explain
/// @param memberSources one for each file of the wheel
/// @param hasDynamicFileList whether code decides what a build installs, so that the list of files
///   is not exact
/// @param buildHook the file or plug-in of the sdist that may write files
public record QuickCheckResult(
    List<VerificationFinding> findings,
    List<WheelMemberSource> memberSources,
    boolean hasMachineCode,
    boolean hasDynamicFileList,
    Optional<String> buildHook)
    implements WheelToSdistStageResult {
  public QuickCheckResult(
      List<VerificationFinding> findings,
      List<WheelMemberSource> memberSources,
      boolean hasDynamicFileList) {
    this(
        findings,
        memberSources,
        memberSources.stream()
            .anyMatch(memberSource -> memberSource.kind() == WheelMemberSource.Kind.MACHINE_CODE),
        hasDynamicFileList,
        Optional.empty());
  }

  public QuickCheckResult withBuildHook(Optional<String> newBuildHook) {
    return new QuickCheckResult(
        findings, memberSources, hasMachineCode, hasDynamicFileList, newBuildHook);
  }

  /// Whether the sdist explains everything but machine code and inert files.
  public boolean isExplainedBySdist() {
    return findings.stream().allMatch(VerificationFinding::isNote);
  }

  @Override
  public VerificationResultLabel label() {
    return isExplainedBySdist()
        ? VerificationResultLabel.TRACED
        : VerificationResultLabel.UNEXPLAINED;
  }

  @Override
  public String summary() {
    return isExplainedBySdist()
        ? ""
        : ResultAndFindingFormatter.summarizeWorstFinding(findingsWithoutNotes());
  }

  @Override
  public List<MismatchOrFailureCause> causes() {
    return List.of(MismatchOrFailureCause.SCREENED_ONLY);
  }

  @Override
  public QuickCheckResult withFindings(List<VerificationFinding> newFindings) {
    return new QuickCheckResult(
        newFindings, memberSources, hasMachineCode, hasDynamicFileList, buildHook);
  }
}
