package org.asaman.formats.problem;

/// A fault of this machine that ends the whole run.
///
/// It is no [AsamanException], so that it never becomes the result of the package that met it.
public final class SetupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final AsamanException fault;

  public SetupException(AsamanException fault) {
    super(fault.getMessage(), fault);
    this.fault = fault;
  }

  public AsamanException fault() {
    return fault;
  }
}
