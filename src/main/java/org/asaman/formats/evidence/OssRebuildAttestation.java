package org.asaman.formats.evidence;

import static org.asaman.formats.evidence.StatementRejection.unless;
import static org.asaman.formats.evidence.InTotoStatement.text;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// What OSS Rebuild says of a published wheel: it built the wheel from the project's repository.
///
/// @param identical whether it got the same bytes; else both are the same without times and the
///   like
/// @param time when the build ended
public record OssRebuildAttestation(String file, String sha256, boolean identical, String time) {
  /// Bundles from before September 2025 have the second.
  private static final Set<String> PAYLOAD_TYPES = Set.of(InTotoStatement.PAYLOAD_TYPE, InTotoStatement.TYPE);

  /// Its two statements on a wheel, each in an envelope of its own.
  public static final String FILE = "rebuild.intoto.jsonl";

  private static final String SITE = "https://docs.oss-rebuild.dev/";
  private static final String BUILD = SITE + "builds/Rebuild@v0.1";
  private static final String EQUIVALENCE = SITE + "builds/ArtifactEquivalence@v0.1";

  /// Reads the statements, and believes nothing that this key has not signed.
  public static OssRebuildAttestation read(byte[] content, VerifyingKey key) throws RejectedStatementException {
    unless(content.length <= InTotoStatement.LIMIT, StatementRejection.TOO_LARGE);
    Map<String, JsonNode> statements = new HashMap<>();
    for (String line : new String(content, StandardCharsets.UTF_8).lines().toList()) {
      JsonNode statement =
          InTotoStatement.payload(
              InTotoStatement.json(line.getBytes(StandardCharsets.UTF_8)), key, PAYLOAD_TYPES);
      unless(text(statement, "/_type").equals(InTotoStatement.TYPE), StatementRejection.STATEMENT);
      unless(
          text(statement, "/predicate/runDetails/builder/id").equals(SITE + "hosts/Google"),
          StatementRejection.BUILDER);
      unless(statement.path("subject").size() == 1, StatementRejection.SUBJECT);
      String type = text(statement, "/predicate/buildDefinition/buildType");
      unless(statements.put(type, statement) == null, StatementRejection.BUILD_TYPE);
    }
    JsonNode equivalence = statements.get(EQUIVALENCE);
    JsonNode build = statements.get(BUILD);
    if (equivalence == null || build == null || statements.size() != 2) {
      throw new RejectedStatementException(StatementRejection.BUILD_TYPE);
    }
    return of(equivalence, build);
  }

  private static OssRebuildAttestation of(JsonNode equivalence, JsonNode build) throws RejectedStatementException {
    String file = text(equivalence, "/subject/0/name");
    String sha256 = text(equivalence, "/subject/0/digest/sha256");
    String rebuilt = text(build, "/subject/0/digest/sha256");
    JsonNode parameters = build.at("/predicate/buildDefinition/externalParameters");
    unless(text(parameters, "/ecosystem").equals("pypi"), StatementRejection.OTHER_FILE);
    unless(text(parameters, "/artifact").equals(file), StatementRejection.OTHER_FILE);
    JsonNode compared = equivalence.at("/predicate/buildDefinition/resolvedDependencies");
    unless(text(compared, "/0/digest/sha256").equals(rebuilt), StatementRejection.RESULT);
    unless(text(compared, "/1/digest/sha256").equals(sha256), StatementRejection.RESULT);
    for (JsonNode input : build.at("/predicate/buildDefinition/resolvedDependencies")) {
      if (text(input, "/name").equals("build.fix.json")) {
        JsonNode definition = InTotoStatement.json(InTotoStatement.bytes(input, "/content"));
        unless(definition.path("custom_stabilizers").isEmpty(), StatementRejection.LEFT_OUT);
      }
    }
    String time = text(build, "/predicate/runDetails/metadata/finishedOn");
    return new OssRebuildAttestation(file, sha256, rebuilt.equals(sha256), time);
  }
}
