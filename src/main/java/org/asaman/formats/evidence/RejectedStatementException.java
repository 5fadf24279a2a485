package org.asaman.formats.evidence;

/// Thrown when a signed statement is invalid, untrusted or does not apply to the wheel.
public final class RejectedStatementException extends Exception {
  private static final long serialVersionUID = 1;

  private final StatementRejection reason;

  public RejectedStatementException(StatementRejection reason) {
    super(reason.message());
    this.reason = reason;
  }

  public StatementRejection reason() {
    return reason;
  }
}
