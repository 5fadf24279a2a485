package org.asaman.evidence;

import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.gate.facts.FindingType;
import tools.jackson.databind.node.ObjectNode;

/// The issuer of new attestations.
///
/// @param signingKey the key to sign with, or empty for unsigned attestations
/// @param program the name and version of the issuing program, such as `asaman 1.0.0`
/// @param time the timestamp to write into each attestation
public record AttestationAuthor(Optional<SigningKey> signingKey, String program, Instant time) {
  private static final String UNSIGNED_SUFFIX = ".intoto.json";

  public static AttestationAuthor atCurrentTime(Optional<SigningKey> signingKey, String program) {
    return new AttestationAuthor(
        signingKey, program, Instant.now(Clock.systemUTC()).truncatedTo(ChronoUnit.SECONDS));
  }

  /// Returns the URN that identifies the key's owner in attestations.
  static String builderId(VerifyingKey key) {
    return "urn:asaman:builder:" + key.id();
  }

  /// Returns asaman's version number, such as `1.0.0`.
  String programVersion() {
    return program.substring(program.indexOf(' ') + 1);
  }

  String builderId() {
    return signingKey
        .map(authorKey -> builderId(authorKey.verifyingKey()))
        .orElse("urn:asaman:builder:unsigned");
  }

  /// Adds JSON fields to `node` that identify who issued the attestation: the signer's ID, and the
  /// versions of asaman and of its verification rules.
  void writeIdentity(ObjectNode node) {
    node.put("id", builderId())
        .putObject("version")
        .put("asaman", programVersion())
        .put("rules", String.valueOf(FindingType.RULES_VERSION));
  }

  /// Returns the short key ID used in attestation file names, or `unsigned` if there is no key.
  String shortId() {
    return signingKey.map(authorKey -> authorKey.verifyingKey().shortId()).orElse("unsigned");
  }

  String serialize(InTotoStatement statement) {
    return signingKey.map(statement::sign).orElseGet(statement::toJson);
  }

  String fileSuffix() {
    return signingKey.isPresent() ? InTotoStatement.SUFFIX : UNSIGNED_SUFFIX;
  }
}
