package org.asaman.formats.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;
import static org.asaman.formats.evidence.InTotoStatement.stringAt;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// A signed claim by Google's OSS Rebuild service that it reproduced a published wheel from the
/// source repository.
///
/// @param identical true if the rebuild is byte-identical, and false if it matches only after
///   normalizing details such as timestamps
public record OssRebuildAttestation(
    String fileName, String sha256, boolean identical, String finishTime) {
  /// The accepted values of `payloadType`. OSS Rebuild wrote the second one before September 2025.
  private static final Set<String> PAYLOAD_TYPES =
      Set.of(InTotoStatement.PAYLOAD_TYPE, InTotoStatement.STATEMENT_TYPE);

  /// The name of the file in which OSS Rebuild publishes a wheel's signed statements, one per line.
  public static final String FILE_NAME = "rebuild.intoto.jsonl";

  private static final String BASE_URL = "https://docs.oss-rebuild.dev/";
  private static final String REBUILD_TYPE = BASE_URL + "builds/Rebuild@v0.1";
  private static final String EQUIVALENCE_TYPE = BASE_URL + "builds/ArtifactEquivalence@v0.1";

  /// Parses an attestation file, which has two statements: how the wheel was rebuilt, and that the
  /// result matches the published wheel. Throws unless `key` signed both.
  public static OssRebuildAttestation readVerified(byte[] content, VerifyingKey key)
      throws AttestationRejectedException {
    rejectUnless(
        content.length <= InTotoStatement.MAX_FILE_BYTES, AttestationRejectionReason.TOO_LARGE);
    Map<String, JsonNode> statements = new HashMap<>();
    for (String line : new String(content, StandardCharsets.UTF_8).lines().toList()) {
      JsonNode statement =
          InTotoStatement.verifyEnvelope(
              InTotoStatement.parseJsonObject(line.getBytes(StandardCharsets.UTF_8)),
              key,
              PAYLOAD_TYPES);
      rejectUnless(
          stringAt(statement, "/_type").equals(InTotoStatement.STATEMENT_TYPE),
          AttestationRejectionReason.STATEMENT);
      rejectUnless(
          stringAt(statement, "/predicate/runDetails/builder/id").equals(BASE_URL + "hosts/Google"),
          AttestationRejectionReason.BUILDER);
      rejectUnless(statement.path("subject").size() == 1, AttestationRejectionReason.SUBJECT);
      String buildType = stringAt(statement, "/predicate/buildDefinition/buildType");
      rejectUnless(
          statements.put(buildType, statement) == null, AttestationRejectionReason.BUILD_TYPE);
    }
    JsonNode equivalence = statements.get(EQUIVALENCE_TYPE);
    JsonNode build = statements.get(REBUILD_TYPE);
    if (equivalence == null || build == null || statements.size() != 2) {
      throw new AttestationRejectedException(AttestationRejectionReason.BUILD_TYPE);
    }
    return fromStatements(equivalence, build);
  }

  private static OssRebuildAttestation fromStatements(JsonNode equivalence, JsonNode build)
      throws AttestationRejectedException {
    String fileName = stringAt(equivalence, "/subject/0/name");
    String sha256 = stringAt(equivalence, "/subject/0/digest/sha256");
    String rebuiltSha256 = stringAt(build, "/subject/0/digest/sha256");
    JsonNode parameters = build.at("/predicate/buildDefinition/externalParameters");
    rejectUnless(
        stringAt(parameters, "/ecosystem").equals("pypi"), AttestationRejectionReason.OTHER_FILE);
    rejectUnless(
        stringAt(parameters, "/artifact").equals(fileName), AttestationRejectionReason.OTHER_FILE);
    JsonNode comparedArtifacts = equivalence.at("/predicate/buildDefinition/resolvedDependencies");
    rejectUnless(
        stringAt(comparedArtifacts, "/0/digest/sha256").equals(rebuiltSha256),
        AttestationRejectionReason.RESULT);
    rejectUnless(
        stringAt(comparedArtifacts, "/1/digest/sha256").equals(sha256),
        AttestationRejectionReason.RESULT);
    for (JsonNode input : build.at("/predicate/buildDefinition/resolvedDependencies")) {
      if (stringAt(input, "/name").equals("build.fix.json")) {
        JsonNode definition =
            InTotoStatement.parseJsonObject(InTotoStatement.decodeBase64At(input, "/content"));
        rejectUnless(
            definition.path("custom_stabilizers").isEmpty(), AttestationRejectionReason.LEFT_OUT);
      }
    }
    String finishTime = stringAt(build, "/predicate/runDetails/metadata/finishedOn");
    return new OssRebuildAttestation(fileName, sha256, rebuiltSha256.equals(sha256), finishTime);
  }
}
