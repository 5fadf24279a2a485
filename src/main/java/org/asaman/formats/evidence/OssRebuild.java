package org.asaman.formats.evidence;

import static org.asaman.formats.evidence.Refusal.unless;
import static org.asaman.formats.evidence.Statement.text;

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
public record OssRebuild(String file, String sha256, boolean identical, String time) {
  /// Bundles from before September 2025 have the second.
  private static final Set<String> PAYLOAD_TYPES = Set.of(Statement.PAYLOAD_TYPE, Statement.TYPE);

  /// Its two statements on a wheel, each in an envelope of its own.
  public static final String FILE = "rebuild.intoto.jsonl";

  private static final String SITE = "https://docs.oss-rebuild.dev/";
  private static final String BUILD = SITE + "builds/Rebuild@v0.1";
  private static final String EQUIVALENCE = SITE + "builds/ArtifactEquivalence@v0.1";

  /// Reads the statements, and believes nothing that this key has not signed.
  public static OssRebuild read(byte[] content, VerifyingKey key) throws RefusedException {
    unless(content.length <= Statement.LIMIT, Refusal.TOO_LARGE);
    Map<String, JsonNode> statements = new HashMap<>();
    for (String line : new String(content, StandardCharsets.UTF_8).lines().toList()) {
      JsonNode statement =
          Statement.payload(
              Statement.json(line.getBytes(StandardCharsets.UTF_8)), key, PAYLOAD_TYPES);
      unless(text(statement, "/_type").equals(Statement.TYPE), Refusal.STATEMENT);
      unless(
          text(statement, "/predicate/runDetails/builder/id").equals(SITE + "hosts/Google"),
          Refusal.BUILDER);
      unless(statement.path("subject").size() == 1, Refusal.SUBJECT);
      String type = text(statement, "/predicate/buildDefinition/buildType");
      unless(statements.put(type, statement) == null, Refusal.BUILD_TYPE);
    }
    JsonNode equivalence = statements.get(EQUIVALENCE);
    JsonNode build = statements.get(BUILD);
    if (equivalence == null || build == null || statements.size() != 2) {
      throw new RefusedException(Refusal.BUILD_TYPE);
    }
    return of(equivalence, build);
  }

  private static OssRebuild of(JsonNode equivalence, JsonNode build) throws RefusedException {
    String file = text(equivalence, "/subject/0/name");
    String sha256 = text(equivalence, "/subject/0/digest/sha256");
    String rebuilt = text(build, "/subject/0/digest/sha256");
    JsonNode parameters = build.at("/predicate/buildDefinition/externalParameters");
    unless(text(parameters, "/ecosystem").equals("pypi"), Refusal.OTHER_FILE);
    unless(text(parameters, "/artifact").equals(file), Refusal.OTHER_FILE);
    JsonNode compared = equivalence.at("/predicate/buildDefinition/resolvedDependencies");
    unless(text(compared, "/0/digest/sha256").equals(rebuilt), Refusal.RESULT);
    unless(text(compared, "/1/digest/sha256").equals(sha256), Refusal.RESULT);
    for (JsonNode input : build.at("/predicate/buildDefinition/resolvedDependencies")) {
      if (text(input, "/name").equals("build.fix.json")) {
        JsonNode definition = Statement.json(Statement.bytes(input, "/content"));
        unless(definition.path("custom_stabilizers").isEmpty(), Refusal.LEFT_OUT);
      }
    }
    String time = text(build, "/predicate/runDetails/metadata/finishedOn");
    return new OssRebuild(file, sha256, rebuilt.equals(sha256), time);
  }
}
