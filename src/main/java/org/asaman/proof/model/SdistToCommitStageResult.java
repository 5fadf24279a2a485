package org.asaman.proof.model;

/// The link from the commit to the sdist.
public sealed interface SdistToCommitStageResult extends VerificationStageResult
    permits GitRepositoryCheckResult, CheckNotRunResult {}
