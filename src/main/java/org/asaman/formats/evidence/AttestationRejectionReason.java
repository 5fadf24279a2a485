package org.asaman.formats.evidence;

import java.util.Locale;

/// The reasons for rejecting a signed attestation. Do not rename the constants: they are printed as
/// error codes, such as `bad-signature`.
public enum AttestationRejectionReason {
  TOO_LARGE("is too large"),
  NOT_JSON("is not valid JSON, or has a duplicate field"),
  UNKNOWN_FIELD("has an unexpected field"),
  MEDIA_TYPE("is not a Sigstore bundle of version 0.3"),
  WRONG_KEY("names a different signing key than the trusted one"),
  PAYLOAD_TYPE("signs something other than an in-toto statement"),
  ENCODING("is damaged: a field is not Base64"),
  SIGNATURES("does not have exactly one signature"),
  BAD_SIGNATURE("has an invalid signature"),
  STATEMENT("is not an in-toto statement of version 1"),
  SUBJECT("does not name exactly one wheel with its SHA-256"),
  PREDICATE("is not SLSA provenance of version 1"),
  BUILD_TYPE("has an unexpected build type"),
  BUILDER("names a different builder than the one who signed it"),
  ACTION("does not identify the build that produced the wheel"),
  TIME("has no valid timestamp"),
  NOT_VALID_THEN("was signed outside the builder's trusted period (`from`, `until`)"),
  SOURCE("names a different source distribution"),
  SETTINGS("is about a build with other inputs, such as patches or build tools"),
  RECORD_ALONE(
      "predates the check of build dependencies, so it needs your build lock or a new signature"),
  OTHER_FILE("describes a different file"),
  OTHER_CONTENT("describes a file with the same name but a different hash"),
  RESULT("does not say whether the published wheel matches the rebuilt one"),
  OLD_RULES(
      "is in an older form that omits minor findings, so a strict check needs a new signature"),
  LEFT_OUT("ignores differences that were chosen for this package");

  private final String message;

  AttestationRejectionReason(String message) {
    this.message = message;
  }

  /// Returns the error text to print after the attestation's file name, such as "has an invalid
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
