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

/// Tests the parsing of attestations from Google's OSS Rebuild service. The samples follow its
/// documentation, and are signed with a test key.
final class OssRebuildAttestationTest {
  private static final SigningKey KEY = SigningKey.generate();
  private static final String PUBLISHED_SHA256 = "1".repeat(64);
  private static final String REBUILT_SHA256 = "2".repeat(64);

  private static final String EQUIVALENCE_TEMPLATE =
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

  private static final String BUILD_TEMPLATE =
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

  private static String render(String template, String rebuiltSha256, String buildFixJson) {
    return template
        .replace("PUBLISHED", PUBLISHED_SHA256)
        .replace("REBUILT", rebuiltSha256)
        .replace("FIX", base64(buildFixJson.getBytes(StandardCharsets.UTF_8)));
  }

  private static String signEnvelope(String statement) {
    return signEnvelope(statement, "application/vnd.in-toto+json");
  }

  private static String signEnvelope(String statement, String payloadType) {
    byte[] payload = statement.getBytes(StandardCharsets.UTF_8);

    String preAuthEncoding =
        "DSSEv1 "
            + payloadType.length()
            + " "
            + payloadType
            + " "
            + payload.length
            + " "
            + statement;
    return "{\"payloadType\":\"%s\",\"payload\":\"%s\",\"signatures\":[{\"keyid\":\"k\",\"sig\":\"%s\"}]}\n"
        .formatted(
            payloadType,
            base64(payload),
            base64(KEY.sign(preAuthEncoding.getBytes(StandardCharsets.UTF_8))));
  }

  private static OssRebuildAttestation signAndRead(String... statements)
      throws AttestationRejectedException {
    String bundle =
        String.join(
            "", List.of(statements).stream().map(OssRebuildAttestationTest::signEnvelope).toList());
    return OssRebuildAttestation.readVerified(
        bundle.getBytes(StandardCharsets.UTF_8), KEY.verifyingKey());
  }

  @Test
  void reportsRebuildWithDifferentHashAsNotIdentical() throws AttestationRejectedException {
    OssRebuildAttestation attestation =
        signAndRead(
            render(EQUIVALENCE_TEMPLATE, REBUILT_SHA256, "{}"),
            render(BUILD_TEMPLATE, REBUILT_SHA256, "{}"));
    assertThat(attestation)
        .isEqualTo(
            new OssRebuildAttestation(
                "tool-1.0-py3-none-any.whl",
                PUBLISHED_SHA256,
                /* identical= */ false,
                "2026-06-01T12:00:00Z"));
  }

  @Test
  void reportsRebuildWithSameHashAsIdentical() throws AttestationRejectedException {
    assertThat(
            signAndRead(
                    render(EQUIVALENCE_TEMPLATE, PUBLISHED_SHA256, "{}"),
                    render(BUILD_TEMPLATE, PUBLISHED_SHA256, "{}"))
                .identical())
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
  void rejectsAttestationWithUnexpectedFieldValue(
      String oldText, String replacement, AttestationRejectionReason expectedReason) {
    String build = render(BUILD_TEMPLATE.replace(oldText, replacement), REBUILT_SHA256, "{}");
    assertThatExceptionOfType(AttestationRejectedException.class)
        .isThrownBy(() -> signAndRead(render(EQUIVALENCE_TEMPLATE, REBUILT_SHA256, "{}"), build))
        .satisfies(e -> assertThat(e.reason()).isEqualTo(expectedReason));
  }

  /// OSS Rebuild's `custom_stabilizers` are per-package rules for ignoring differences. They can
  /// hide whole files from the comparison, so such an attestation is not trusted.
  @Test
  void rejectsAttestationWithCustomRulesForIgnoringDifferences() {
    String buildFixJson = "{\"custom_stabilizers\": [{\"reason\": \"x\"}]}";
    assertThatExceptionOfType(AttestationRejectedException.class)
        .isThrownBy(() ->
            signAndRead(
                render(EQUIVALENCE_TEMPLATE, REBUILT_SHA256, "{}"),
                render(BUILD_TEMPLATE, REBUILT_SHA256, buildFixJson)))
        .satisfies(e -> assertThat(e.reason()).isEqualTo(AttestationRejectionReason.LEFT_OUT));
  }

  @Test
  void rejectsAttestationWithoutBuildProvenance() {
    assertThatExceptionOfType(AttestationRejectedException.class)
        .isThrownBy(() -> signAndRead(render(EQUIVALENCE_TEMPLATE, REBUILT_SHA256, "{}")));
  }

  @Test
  void rejectsSignatureFromAnotherKey() {
    String envelope = signEnvelope(render(EQUIVALENCE_TEMPLATE, REBUILT_SHA256, "{}"));
    assertThatExceptionOfType(AttestationRejectedException.class)
        .isThrownBy(() ->
            OssRebuildAttestation.readVerified(
                envelope.getBytes(StandardCharsets.UTF_8), SigningKey.generate().verifyingKey()))
        .satisfies(e -> assertThat(e.reason()).isEqualTo(AttestationRejectionReason.BAD_SIGNATURE));
  }

  @Test
  void acceptsLegacyAttestationFormatButDetectsTampering() throws AttestationRejectedException {
    String legacyType = "https://in-toto.io/Statement/v1";
    String bundle =
        signEnvelope(render(EQUIVALENCE_TEMPLATE, PUBLISHED_SHA256, "{}"), legacyType)
            + signEnvelope(render(BUILD_TEMPLATE, PUBLISHED_SHA256, "{}"), legacyType);
    assertThat(
            OssRebuildAttestation.readVerified(bundle.getBytes(UTF_8), KEY.verifyingKey())
                .identical())
        .isTrue();
    byte[] tamperedBundle =
        bundle.replace(legacyType, "application/vnd.in-toto+json").getBytes(UTF_8);
    assertThatExceptionOfType(AttestationRejectedException.class)
        .isThrownBy(() -> OssRebuildAttestation.readVerified(tamperedBundle, KEY.verifyingKey()))
        .satisfies(e -> assertThat(e.reason()).isEqualTo(AttestationRejectionReason.BAD_SIGNATURE));
  }
}
