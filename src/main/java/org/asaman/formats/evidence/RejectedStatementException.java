package org.asaman.formats.evidence;

/// A signed statement that does not count.
public final class RejectedStatementException extends Exception {
  private static final long serialVersionUID = 1;

  private final StatementRejection why;

  public RejectedStatementException(StatementRejection why) {
    super(why.sentence());
    this.why = why;
  }

  public StatementRejection why() {
    return why;
  }
}
