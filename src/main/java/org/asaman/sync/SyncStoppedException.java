package org.asaman.sync;

import java.util.Optional;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.problem.Message;

/// Ends a sync before it installs a wheel, because the gate has not let it pass.
public final class SyncStoppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /// What the gate has judged.
  public enum Subject {
    /// The updates and wheels that the sync was about to write.
    CHANGES,
    /// The releases that `--check-all` compared, which the verified file already lists.
    BACKLOG
  }

  private final Subject subject;
  private final transient VerificationPolicy policy;
  private final transient VerificationRunResult run;
  private transient Optional<Message> warning = Optional.empty();

  SyncStoppedException(VerificationPolicy policy, VerificationRunResult run, Subject subject) {
    this.subject = subject;
    this.policy = policy;
    this.run = run;
  }

  SyncStoppedException withWarning(Optional<Message> newWarning) {
    warning = newWarning;
    return this;
  }

  /// Returns a warning if a stopped release is in the environment.
  public Optional<Message> warning() {
    return warning;
  }

  public Subject subject() {
    return subject;
  }

  public VerificationPolicy policy() {
    return policy;
  }

  /// Returns the verdicts on all updates and new wheels, including those that passed.
  public VerificationRunResult run() {
    return run;
  }
}
