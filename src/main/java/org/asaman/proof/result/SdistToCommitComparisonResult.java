package org.asaman.proof.result;

/// The result of comparing an sdist with its Git commit.
public sealed interface SdistToCommitComparisonResult extends VerificationCheckResult
    permits GitRepositoryCheckResult, VerificationNotRunResult {}
