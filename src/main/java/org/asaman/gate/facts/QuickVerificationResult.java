package org.asaman.gate.facts;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerificationResultLabel;

/// The result of `verify --quick`, which compares a wheel's files with its sdist without building.
///
/// @param findings the differences between the wheel and the sdist
/// @param memberSources where in the sdist each file of the wheel comes from
/// @param hasDynamicFileList true if a build script decides which files go into the wheel, so the
///   list cannot be predicted exactly
/// @param buildHook the build script or plugin that may generate files
/// @param ambiguousModule a module in the sdist that may or may not belong in the wheel. Only
///   running the build can decide this
/// @param failedRebuild the failed rebuild, if this comparison is used as a fallback because the
///   sdist did not build
public record QuickVerificationResult(
    List<VerificationFinding> findings,
    List<WheelFileOrigin> memberSources,
    boolean hasMachineCode,
    boolean hasDynamicFileList,
    Optional<String> buildHook,
    Optional<String> ambiguousModule,
    Optional<VerificationNotRunResult> failedRebuild)
    implements WheelToSdistComparisonResult {
  public QuickVerificationResult(
      List<VerificationFinding> findings,
      List<WheelFileOrigin> memberSources,
      boolean hasDynamicFileList) {
    this(
        findings,
        memberSources,
        memberSources.stream()
            .anyMatch(memberSource -> memberSource.kind() == WheelFileOrigin.Kind.MACHINE_CODE),
        hasDynamicFileList,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public QuickVerificationResult withBuildHook(Optional<String> newBuildHook) {
    return copyWith(findings, newBuildHook, ambiguousModule, failedRebuild);
  }

  public QuickVerificationResult withFailedRebuild(VerificationNotRunResult failure) {
    return copyWith(findings, buildHook, ambiguousModule, Optional.of(failure));
  }

  public QuickVerificationResult withAmbiguousModule(Optional<String> sdistPath) {
    return copyWith(findings, buildHook, sdistPath, failedRebuild);
  }

  /// Returns true if the wheel has at most harmless differences from the sdist. The content of
  /// machine code is not checked.
  public boolean isExplainedBySdist() {
    return findings.stream().allMatch(VerificationFinding::isMinor);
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
        : VerificationMessageFormatter.summarizeWorstFinding(majorFindings());
  }

  @Override
  public List<VerificationResultCause> causes() {
    return failedRebuild.isPresent()
        ? List.of(VerificationResultCause.SCREENED_ONLY, VerificationResultCause.BUILD_FAILS)
        : List.of(VerificationResultCause.SCREENED_ONLY);
  }

  @Override
  public List<String> remarks() {
    return failedRebuild
        .map(
            failure -> failure.remarks().isEmpty() ? List.of(failure.summary()) : failure.remarks())
        .orElse(List.of());
  }

  @Override
  public QuickVerificationResult withFindings(List<VerificationFinding> newFindings) {
    return copyWith(newFindings, buildHook, ambiguousModule, failedRebuild);
  }

  private QuickVerificationResult copyWith(
      List<VerificationFinding> findings,
      Optional<String> buildHook,
      Optional<String> ambiguousModule,
      Optional<VerificationNotRunResult> failedRebuild) {
    return new QuickVerificationResult(
        findings,
        memberSources,
        hasMachineCode,
        hasDynamicFileList,
        buildHook,
        ambiguousModule,
        failedRebuild);
  }
}
