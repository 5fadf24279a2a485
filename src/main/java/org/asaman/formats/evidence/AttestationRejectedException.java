package org.asaman.formats.evidence;

/// Thrown when a signed attestation is invalid, untrusted or about a different wheel.
public final class AttestationRejectedException extends Exception {
  private static final long serialVersionUID = 1;

  private final AttestationRejectionReason reason;

  public AttestationRejectedException(AttestationRejectionReason reason) {
    super(reason.message());
    this.reason = reason;
  }

  public AttestationRejectionReason reason() {
    return reason;
  }
}
