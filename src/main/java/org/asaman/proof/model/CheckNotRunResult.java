package org.asaman.proof.model;

import java.util.List;

/// Nothing was compared at a link: nobody asked for it, or these causes prevented it.
public record CheckNotRunResult(
    String summary,
    List<MismatchOrFailureCause> causes,
    List<String> remarks,
    List<VerificationFinding> findings)
    implements WheelToSdistStageResult, SdistToCommitStageResult {
  public CheckNotRunResult(String reason) {
    this(reason, List.of(), List.of(), List.of());
  }
}
