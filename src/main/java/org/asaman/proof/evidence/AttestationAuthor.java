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
/// @param key signs it, if there is one
/// @param program the name and version, such as `asaman 1.0.0`
public record AttestationAuthor(Optional<SigningKey> key, String program, Instant time) {
  private static final String UNSIGNED = ".intoto.json";

  public static AttestationAuthor now(Optional<SigningKey> key, String program) {
    return new AttestationAuthor(
        key, program, Instant.now(Clock.systemUTC()).truncatedTo(ChronoUnit.SECONDS));
  }

  /// How statements call the holder of a key.
  static String id(VerifyingKey key) {
    return "urn:asaman:builder:" + key.id();
  }

  /// The program's version alone.
  String version() {
    return program.substring(program.indexOf(' ') + 1);
  }

  String id() {
    return key.map(own -> id(own.verifyingKey())).orElse("urn:asaman:builder:unsigned");
  }

  /// Writes its id and its versions into a part of a statement.
  void describe(ObjectNode node) {
    node.put("id", id())
        .putObject("version")
        .put("asaman", version())
        .put("rules", String.valueOf(FindingType.VERSION));
  }

  /// What the files of this author are called after.
  String name() {
    return key.map(own -> own.verifyingKey().shortId()).orElse("unsigned");
  }

  String text(InTotoStatement statement) {
    return key.map(statement::sign).orElseGet(statement::toJson);
  }

  String suffix() {
    return key.isPresent() ? InTotoStatement.SUFFIX : UNSIGNED;
  }
}
