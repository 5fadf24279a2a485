package org.asaman.sync.update;

import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.proof.result.policy.VerificationRunResult;

/// Ends a sync before it writes or installs a wheel, because an update needs the user's review.
public final class StoppedUpdateException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient VerificationPolicy policy;
  private final transient VerificationRunResult updates;

  StoppedUpdateException(VerificationPolicy policy, VerificationRunResult updates) {
    this.policy = policy;
    this.updates = updates;
  }

  public VerificationPolicy policy() {
    return policy;
  }

  /// Returns the results for all updates in the sync, including those that passed.
  public VerificationRunResult updates() {
    return updates;
  }
}
