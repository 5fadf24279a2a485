package org.asaman.formats.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Statements in the form that OSS Rebuild documents, signed by a key of this test.
final class OssRebuildAttestationTest {
  private static final SigningKey KEY = SigningKey.generate();
  private static final String PUBLISHED = "1".repeat(64);
  private static final String REBUILT = "2".repeat(64);

  private static final String EQUIVALENCE =
      """
      {"_type": "https://in-toto.io/Statement/v1", "predicateType": "https://slsa.dev/provenance/v1",
       "subject": [{"name": "tool-1.0-py3-none-any.whl", "digest": {"sha256": "PUBLISHED"}}],
       "predicate": {"buildDefinition": {
         "buildType": "https://docs.oss-rebuild.dev/builds/ArtifactEquivalence@v0.1",
         "externalParameters": {"candidate": "rebuild/tool-1.0-py3-none-any.whl",
           "target": "https://files.example/tool-1.0-py3-none-any.whl"},
         "resolvedDependencies": [
           {"digest": {"sha256": "REBUILT"}, "name": "rebuild/tool-1.0-py3-none-any.whl"},
           {"digest": {"sha256": "PUBLISHED"},
            "name": "https://files.example/tool-1.0-py3-none-any.whl"}]},
        "runDetails": {"builder": {"id": "https://docs.oss-rebuild.dev/hosts/Google"},
         "metadata": {"invocationId": "one"}}}}
      """;

  private static final String BUILD =
      """
      {"_type": "https://in-toto.io/Statement/v1", "predicateType": "https://slsa.dev/provenance/v1",
       "subject": [{"name": "rebuild/tool-1.0-py3-none-any.whl", "digest": {"sha256": "REBUILT"}}],
       "predicate": {"buildDefinition": {
         "buildType": "https://docs.oss-rebuild.dev/builds/Rebuild@v0.1",
         "externalParameters": {"artifact": "tool-1.0-py3-none-any.whl", "ecosystem": "pypi",
           "package": "tool", "version": "1.0"},
         "resolvedDependencies": [
           {"digest": {"sha1": "0beec7b5ea3f0fdbc95d0dd47f3c5bc275da8a33"},
            "name": "git+https://git.example/tool"},
           {"name": "build.fix.json", "content": "FIX"}]},
        "runDetails": {"builder": {"id": "https://docs.oss-rebuild.dev/hosts/Google"},
         "metadata": {"invocationId": "one", "finishedOn": "2026-06-01T12:00:00Z"}}}}
      """;

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static String text(String statement, String rebuilt, String fix) {
    return statement
        .replace("PUBLISHED", PUBLISHED)
        .replace("REBUILT", rebuilt)
        .replace("FIX", base64(fix.getBytes(StandardCharsets.UTF_8)));
  }

  private static String envelope(String statement) {
    return envelope(statement, "application/vnd.in-toto+json");
  }

  private static String envelope(String statement, String type) {
    byte[] payload = statement.getBytes(StandardCharsets.UTF_8);

    String signed = "DSSEv1 " + type.length() + " " + type + " " + payload.length + " " + statement;
    return "{\"payloadType\":\"%s\",\"payload\":\"%s\",\"signatures\":[{\"keyid\":\"k\",\"sig\":\"%s\"}]}\n"
        .formatted(
            type, base64(payload), base64(KEY.sign(signed.getBytes(StandardCharsets.UTF_8))));
  }

  private static OssRebuildAttestation read(String... statements) throws RejectedStatementException {
    String all =
        String.join("", List.of(statements).stream().map(OssRebuildAttestationTest::envelope).toList());
    return OssRebuildAttestation.read(all.getBytes(StandardCharsets.UTF_8), KEY.verifying());
  }

  @Test
  void anotherRebuildIsEquivalentOnly() throws RejectedStatementException {
    OssRebuildAttestation said = read(text(EQUIVALENCE, REBUILT, "{}"), text(BUILD, REBUILT, "{}"));
    assertThat(said)
        .isEqualTo(
            new OssRebuildAttestation(
                "tool-1.0-py3-none-any.whl",
                PUBLISHED,
                /* identical= */ false,
                "2026-06-01T12:00:00Z"));
  }

  @Test
  void theSameBytesAreIdentical() throws RejectedStatementException {
    assertThat(read(text(EQUIVALENCE, PUBLISHED, "{}"), text(BUILD, PUBLISHED, "{}")).identical())
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "pypi, npm, OTHER_FILE",
    "\"artifact\": \"tool, \"artifact\": \"other, OTHER_FILE",
    "hosts/Google, hosts/Other, BUILDER",
    "Rebuild@v0.1, Rebuild@v0.2, BUILD_TYPE",
    "Statement/v1, Statement/v0.1, STATEMENT",
    "REBUILT, 3333333333333333333333333333333333333333333333333333333333333333, RESULT"
  })
  void whatDoesNotFitIsRefused(String now, String then, StatementRejection why) {
    String build = text(BUILD.replace(now, then), REBUILT, "{}");
    assertThatExceptionOfType(RejectedStatementException.class)
        .isThrownBy(() -> read(text(EQUIVALENCE, REBUILT, "{}"), build))
        .satisfies(refused -> assertThat(refused.why()).isEqualTo(why));
  }

  /// Such a rule may leave out whole files.
  @Test
  void differencesThatSomebodyChoseToIgnoreAreNone() {
    String fix = "{\"custom_stabilizers\": [{\"reason\": \"x\"}]}";
    assertThatExceptionOfType(RejectedStatementException.class)
        .isThrownBy(() -> read(text(EQUIVALENCE, REBUILT, "{}"), text(BUILD, REBUILT, fix)))
        .satisfies(refused -> assertThat(refused.why()).isEqualTo(StatementRejection.LEFT_OUT));
  }

  @Test
  void halfOfItIsNothing() {
    assertThatExceptionOfType(RejectedStatementException.class)
        .isThrownBy(() -> read(text(EQUIVALENCE, REBUILT, "{}")));
  }

  @Test
  void anotherKeyIsRefused() {
    String signed = envelope(text(EQUIVALENCE, REBUILT, "{}"));
    assertThatExceptionOfType(RejectedStatementException.class)
        .isThrownBy(() ->
            OssRebuildAttestation.read(
                signed.getBytes(StandardCharsets.UTF_8), SigningKey.generate().verifying()))
        .satisfies(refused -> assertThat(refused.why()).isEqualTo(StatementRejection.BAD_SIGNATURE));
  }

  @Test
  void theOldPayloadTypeCountsOnlyIfItWasSigned() throws RejectedStatementException {
    String old = "https://in-toto.io/Statement/v1";
    String bundle =
        envelope(text(EQUIVALENCE, PUBLISHED, "{}"), old)
            + envelope(text(BUILD, PUBLISHED, "{}"), old);
    assertThat(OssRebuildAttestation.read(bundle.getBytes(UTF_8), KEY.verifying()).identical()).isTrue();
    byte[] relabelled = bundle.replace(old, "application/vnd.in-toto+json").getBytes(UTF_8);
    assertThatExceptionOfType(RejectedStatementException.class)
        .isThrownBy(() -> OssRebuildAttestation.read(relabelled, KEY.verifying()))
        .satisfies(refused -> assertThat(refused.why()).isEqualTo(StatementRejection.BAD_SIGNATURE));
  }
}
