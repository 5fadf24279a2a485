package org.asaman.formats.problem;

/// An error in this machine's setup that aborts the whole run.
///
/// This is deliberately not an [AsamanException], so that it is never recorded as the failure of
/// the package being processed.
public final class SetupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final AsamanException error;

  public SetupException(AsamanException error) {
    super(error.getMessage(), error);
    this.error = error;
  }

  public AsamanException error() {
    return error;
  }
}
