package org.asaman.formats.problem;

/// An error in this machine's setup that aborts the whole run.
///
/// Deliberately not an [AsamanException]: those are caught and blamed on the package being
/// processed.
public final class MachineSetupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final AsamanException error;

  public MachineSetupException(AsamanException error) {
    super(error.getMessage(), error);
    this.error = error;
  }

  public AsamanException error() {
    return error;
  }
}
