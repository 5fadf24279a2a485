package org.asaman.formats.evidence;

import java.util.Locale;

/// The reasons for rejecting a signed attestation. Do not rename the constants: they are printed as
/// error codes, such as `bad-signature`.
public enum AttestationRejectionReason {
  TOO_LARGE("is too large"),
  NOT_JSON("is not JSON, or names a field twice"),
  UNKNOWN_FIELD("has a field that does not belong there"),
  MEDIA_TYPE("is not a Sigstore bundle of version 0.3"),
  WRONG_KEY("names another key"),
  PAYLOAD_TYPE("signs something else than an in-toto statement"),
  ENCODING("is damaged: a field is not Base64"),
  SIGNATURES("does not have exactly one signature"),
  BAD_SIGNATURE("has a wrong signature"),
  STATEMENT("is not an in-toto statement of version 1"),
  SUBJECT("does not name exactly one wheel with its SHA-256"),
  PREDICATE("is not SLSA provenance of version 1"),
  BUILD_TYPE("is of another kind of build"),
  BUILDER("names another builder than the one who signed it"),
  ACTION("does not say which action built the wheel"),
  TIME("has no time"),
  NOT_VALID_THEN("was signed at a time for which you do not trust the builder"),
  SOURCE("names another source distribution"),
  SETTINGS("is about a build with other inputs, such as patches or build tools"),
  RECORD_ALONE(
      "is from rules that let a build record choose any tools, so it needs your lock or a new signature"),
  OTHER_FILE("is about another file"),
  OTHER_CONTENT("is about a file of this name with other bytes"),
  RESULT("does not say how the published wheel compares"),
  OLD_RULES("is from rules that leave out notes, so a strict check needs a new signature"),
  LEFT_OUT("ignores differences that were chosen for this package");

  private final String message;

  AttestationRejectionReason(String message) {
    this.message = message;
  }

  /// Returns the error text to print after the attestation's file name, such as "has a wrong
  /// signature".
  public String message() {
    return message;
  }

  public static void rejectUnless(boolean condition, AttestationRejectionReason reason)
      throws AttestationRejectedException {
    if (!condition) {
      throw new AttestationRejectedException(reason);
    }
  }

  /// Returns the code of this rejection, such as `bad-signature`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
