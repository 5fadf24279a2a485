package org.asaman.proof.evidence;

import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.proof.model.FindingType;
import tools.jackson.databind.node.ObjectNode;

/// Who makes a statement, and when.
///
/// @param signingKey signs it, if there is one
/// @param program the name and version, such as `asaman 1.0.0`
public record AttestationAuthor(Optional<SigningKey> signingKey, String program, Instant time) {
  private static final String UNSIGNED_SUFFIX = ".intoto.json";

  public static AttestationAuthor atCurrentTime(Optional<SigningKey> signingKey, String program) {
    return new AttestationAuthor(
        signingKey, program, Instant.now(Clock.systemUTC()).truncatedTo(ChronoUnit.SECONDS));
  }

  /// How statements call the holder of a key.
  static String builderId(VerifyingKey key) {
    return "urn:asaman:builder:" + key.id();
  }

  /// The program's version alone.
  String programVersion() {
    return program.substring(program.indexOf(' ') + 1);
  }

  String builderId() {
    return signingKey
        .map(authorKey -> builderId(authorKey.verifyingKey()))
        .orElse("urn:asaman:builder:unsigned");
  }

  /// Writes its id and its versions into a part of a statement.
  void writeIdentity(ObjectNode node) {
    node.put("id", builderId())
        .putObject("version")
        .put("asaman", programVersion())
        .put("rules", String.valueOf(FindingType.RULES_VERSION));
  }

  /// What the files of this author are called after.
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
