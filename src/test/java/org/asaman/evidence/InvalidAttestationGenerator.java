package org.asaman.evidence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.result.recipe.RebuiltWheelInfo;
import org.asaman.evidence.SlsaProvenance.BuildType;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.WheelMatchLevel;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Generates test attestations that each have one defect, such as a forged signature. Also writes
/// valid attestations and two public keys.
///
/// After the attestation format changes, run this class with the fixture directory of
/// [TrustedAttestationFetcherTest] as its argument.
final class InvalidAttestationGenerator {
  static final String WHEEL_FILE_NAME = "tool-1.0-py3-none-any.whl";
  static final String WHEEL_SHA256 = "1".repeat(64);
  static final String SDIST_SHA256 = "2".repeat(64);
  private static final String REBUILT_SHA256 = "3".repeat(64);
  private static final Instant SIGNING_TIME = Instant.parse("2026-06-01T12:00:00Z");
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Path outputDirectory;
  final SigningKey builderKey = SigningKey.generate();
  private final SigningKey otherKey = SigningKey.generate();

  InvalidAttestationGenerator(Path outputDirectory) {
    this.outputDirectory = outputDirectory;
  }

  public static void main(String[] arguments) throws IOException {
    new InvalidAttestationGenerator(Path.of(arguments[0])).writeAllFixtures();
  }

  /// Returns a valid, unsigned in-toto statement for a build or rebuild of the test wheel.
  private ObjectNode createValidStatement(BuildType buildType) {
    RebuildRecipe recipe =
        RebuildRecipe.fromJson(
            JSON.readTree(
                """
                {"name": "tool", "version": "1.0", "wheel": {"filename": "%s", "sha256": "%s"},
                "sdist": {"filename": "tool-1.0.tar.gz", "sha256": "%s"}, "python": "3.11.2",
                "tools": [], "front-end": "pep517", "options": [], "source-date-epoch": null,
                "umask": "022", "source-files": "plain", "zip-system": 3, "extensions": true,
                "switches": []}
                """
                    .formatted(WHEEL_FILE_NAME, WHEEL_SHA256, SDIST_SHA256)));
    InTotoStatement provenance =
        SlsaProvenance.createRebuildStatement(
            recipe,
            new RebuiltWheelInfo(
                WHEEL_FILE_NAME,
                buildType == BuildType.BUILD ? WHEEL_SHA256 : REBUILT_SHA256,
                "4".repeat(64),
                java.util.List.of(),
                java.util.List.of()),
            new SlsaProvenance.PublishedWheelComparison(
                WHEEL_FILE_NAME,
                WHEEL_SHA256,
                WheelMatchLevel.MATCH,
                "",
                Optional.empty(),
                java.util.List.of(),
                false,
                FindingType.RULES_VERSION,
                Optional.empty()),
            new AttestationAuthor(Optional.of(builderKey), "asaman 1.0", SIGNING_TIME));
    ObjectNode statement = (ObjectNode) JSON.readTree(provenance.toJson());
    if (buildType == BuildType.BUILD) {
      getBuildDefinition(statement).put("buildType", buildType.uri());
      getRunDetails(statement).remove("byproducts");
      String inputs =
          BuildRecord.read(
                  Path.of("src/test/released/58ef1363/wheels/tiny-1.0-py3-none-any.whl.build.json"))
              .inputsJson()
              .toString();
      getBuildDefinition(statement)
          .set("internalParameters", JSON.readTree(inputs.replace("tiny", "tool")));
    }
    return statement;
  }

  /// Returns a signed rebuild attestation in the legacy format, which does not record the version
  /// of the verification rules.
  byte[] createLegacyAttestation(WheelMatchLevel result) {
    ObjectNode statement = createValidStatement(BuildType.REBUILD);
    objectAt(statement, "/predicate/runDetails/byproducts/0/annotations")
        .put("result", result.toString())
        .remove("rules");
    return createSignedBundle(statement.toString().getBytes(UTF_8)).toString().getBytes(UTF_8);
  }

  private static ObjectNode objectAt(JsonNode node, String pointer) {
    return (ObjectNode) node.at(pointer);
  }

  private static ObjectNode getBuildDefinition(JsonNode statement) {
    return objectAt(statement, "/predicate/buildDefinition");
  }

  private static ObjectNode getRunDetails(JsonNode statement) {
    return objectAt(statement, "/predicate/runDetails");
  }

  private static ObjectNode getSubject(JsonNode statement) {
    return objectAt(statement, "/subject/0");
  }

  private static ObjectNode getEnvelope(JsonNode bundle) {
    return objectAt(bundle, "/dsseEnvelope");
  }

  private static ObjectNode getSignature(JsonNode bundle) {
    return objectAt(bundle, "/dsseEnvelope/signatures/0");
  }

  private static String encodeBase64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] encodeForDsseSigning(String type, byte[] payload) {
    byte[] header =
        "DSSEv1 %d %s %d ".formatted(type.length(), type, payload.length).getBytes(UTF_8);
    byte[] message = Arrays.copyOf(header, header.length + payload.length);
    System.arraycopy(payload, 0, message, header.length, payload.length);
    return message;
  }

  /// Wraps any payload, valid or not, in a correctly signed Sigstore bundle.
  private ObjectNode createSignedBundle(byte[] payload) {
    String type = "application/vnd.in-toto+json";
    return (ObjectNode)
        JSON.readTree(
            """
            {"mediaType": "application/vnd.dev.sigstore.bundle.v0.3+json",
            "verificationMaterial": {"publicKey": {"hint": "%s"}},
            "dsseEnvelope": {"payload": "%s", "payloadType": "%s", "signatures": [{"sig": "%s"}]}}
            """
                .formatted(
                    builderKey.verifyingKey().id(),
                    encodeBase64(payload),
                    type,
                    encodeBase64(builderKey.sign(encodeForDsseSigning(type, payload)))));
  }

  private void writeFixture(String name, byte[] content) throws IOException {
    Path file = outputDirectory.resolve(name + ".json");
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, content);
  }

  /// Writes a fixture whose in-toto statement is modified before signing, so that the signature is
  /// valid.
  private void writeModifiedStatement(BuildType buildType, String name, Consumer<ObjectNode> change)
      throws IOException {
    ObjectNode statement = createValidStatement(buildType);
    change.accept(statement);
    writeFixture(
        buildType.label + "/" + name,
        createSignedBundle(statement.toString().getBytes(UTF_8)).toString().getBytes(UTF_8));
  }

  /// Writes a fixture whose Sigstore bundle is modified after signing.
  private void writeModifiedBundle(String name, Consumer<ObjectNode> change) throws IOException {
    ObjectNode bundle =
        createSignedBundle(createValidStatement(BuildType.BUILD).toString().getBytes(UTF_8));
    change.accept(bundle);
    writeFixture("build/" + name, bundle.toString().getBytes(UTF_8));
  }

  /// Writes a fixture by applying `change` to the JSON text of a valid Sigstore bundle.
  private void writeModifiedJsonText(String name, UnaryOperator<String> change) throws IOException {
    String bundle =
        createSignedBundle(createValidStatement(BuildType.BUILD).toString().getBytes(UTF_8))
            .toString();
    writeFixture(
        "build/" + name,
        change.apply(bundle).getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
  }

  private void writeAllFixtures() throws IOException {
    Files.writeString(outputDirectory.resolve("builder.pem"), builderKey.verifyingKey().toPem());
    Files.writeString(outputDirectory.resolve("other.pem"), otherKey.verifyingKey().toPem());
    writeModifiedStatement(BuildType.BUILD, "good/build", _ -> {});
    writeModifiedStatement(BuildType.REBUILD, "good/rebuild", _ -> {});
    writeInvalidJsonFixtures();
    writeInvalidBundles();
    writeInvalidSignatures();
    writeInvalidStatements();
    writeInvalidProvenances();
    writeInvalidRebuildResults();
  }

  private void writeInvalidJsonFixtures() throws IOException {
    writeModifiedJsonText("not-json/empty", _ -> "");
    writeModifiedJsonText("not-json/cut-off", text -> text.substring(0, text.length() / 2));
    writeModifiedJsonText("not-json/array", text -> "[" + text + "]");
    writeModifiedJsonText("not-json/two-documents", text -> text + text);
    writeModifiedJsonText(
        "not-json/field-named-twice", text -> "{\"mediaType\": \"x\", " + text.substring(1));
    writeModifiedJsonText(
        "not-json/not-utf-8", text -> text.replaceFirst("sigstore", "sigst\u00f6re"));
    writeModifiedJsonText("not-json/comment", text -> "/* signed */" + text);
    writeModifiedJsonText("not-json/web-page", _ -> "<!doctype html><title>Not found</title>");
  }

  private void writeInvalidBundles() throws IOException {
    writeModifiedBundle(
        "media-type/version-0.2",
        bundle -> bundle.put("mediaType", "application/vnd.dev.sigstore.bundle+json;version=0.2"));
    writeModifiedBundle("media-type/missing", bundle -> bundle.remove("mediaType"));
    writeModifiedBundle("media-type/number", bundle -> bundle.put("mediaType", 3));
    writeModifiedBundle("unknown-field/in-bundle", bundle -> bundle.put("note", "trust me"));
    writeModifiedBundle(
        "unknown-field/message-signature", bundle -> bundle.putObject("messageSignature"));
    writeModifiedBundle(
        "unknown-field/certificate",
        bundle ->
            objectAt(bundle, "/verificationMaterial")
                .putObject("certificate")
                .put("rawBytes", "AA=="));
    writeModifiedBundle(
        "unknown-field/log-entries",
        bundle -> objectAt(bundle, "/verificationMaterial").putArray("tlogEntries"));
    writeModifiedBundle(
        "unknown-field/own-key",
        bundle ->
            objectAt(bundle, "/verificationMaterial/publicKey")
                .put("rawBytes", otherKey.verifyingKey().toString()));
    writeModifiedBundle(
        "unknown-field/in-envelope", bundle -> getEnvelope(bundle).put("payload2", "AA=="));
    writeModifiedBundle(
        "unknown-field/key-id",
        bundle -> getSignature(bundle).put("keyid", builderKey.verifyingKey().id()));
    writeModifiedBundle(
        "wrong-key/missing",
        bundle -> objectAt(bundle, "/verificationMaterial/publicKey").remove("hint"));
    writeModifiedBundle("wrong-key/no-material", bundle -> bundle.remove("verificationMaterial"));
    writeModifiedBundle(
        "wrong-key/of-another",
        bundle ->
            objectAt(bundle, "/verificationMaterial/publicKey")
                .put("hint", otherKey.verifyingKey().id()));
    writeModifiedBundle(
        "wrong-key/upper-case",
        bundle ->
            objectAt(bundle, "/verificationMaterial/publicKey")
                .put("hint", builderKey.verifyingKey().id().toUpperCase(java.util.Locale.ROOT)));
    writeModifiedBundle(
        "payload-type/missing", bundle -> getEnvelope(bundle).remove("payloadType"));
    writeModifiedBundle(
        "payload-type/text", bundle -> getEnvelope(bundle).put("payloadType", "text/plain"));
    writeModifiedBundle(
        "payload-type/signed-as-text",
        bundle -> {
          byte[] payload =
              Base64.getDecoder().decode(getEnvelope(bundle).path("payload").asString());
          getEnvelope(bundle).put("payloadType", "text/plain");
          getSignature(bundle)
              .put(
                  "sig",
                  encodeBase64(builderKey.sign(encodeForDsseSigning("text/plain", payload))));
        });
    writeModifiedBundle("encoding/payload", bundle -> getEnvelope(bundle).put("payload", "{}"));
    writeModifiedBundle(
        "encoding/payload-with-line-end",
        bundle ->
            getEnvelope(bundle)
                .put("payload", getEnvelope(bundle).path("payload").asString() + "\n"));
    writeModifiedBundle(
        "encoding/signature", bundle -> getSignature(bundle).put("sig", "no signature"));
    writeModifiedBundle(
        "encoding/signature-for-urls", bundle -> getSignature(bundle).put("sig", "-_-_"));
  }

  private void writeInvalidSignatures() throws IOException {
    writeModifiedBundle("signatures/missing", bundle -> getEnvelope(bundle).remove("signatures"));
    writeModifiedBundle("signatures/none", bundle -> getEnvelope(bundle).putArray("signatures"));
    writeModifiedBundle(
        "signatures/object",
        bundle -> getEnvelope(bundle).set("signatures", getSignature(bundle).deepCopy()));
    writeModifiedBundle(
        "signatures/the-same-twice",
        bundle ->
            ((ArrayNode) getEnvelope(bundle).path("signatures"))
                .add(getSignature(bundle).deepCopy()));
    writeModifiedBundle(
        "signatures/bad-before-good",
        bundle ->
            ((ArrayNode) getEnvelope(bundle).path("signatures"))
                .insertObject(0)
                .put("sig", "AAAA"));
    writeModifiedBundle(
        "signatures/bad-after-good",
        bundle ->
            ((ArrayNode) getEnvelope(bundle).path("signatures")).addObject().put("sig", "AAAA"));
    writeForgedSignature("missing", (_, _) -> new byte[0]);
    writeForgedSignature(
        "one-bit-changed",
        (payload, validSignature) -> {
          validSignature[validSignature.length - 1] ^= 1;
          return validSignature;
        });
    writeForgedSignature(
        "cut-off", (_, validSignature) -> Arrays.copyOf(validSignature, validSignature.length - 1));
    writeForgedSignature(
        "with-more-behind",
        (_, validSignature) -> Arrays.copyOf(validSignature, validSignature.length + 1));
    writeForgedSignature(
        "of-another-key",
        (payload, _) ->
            otherKey.sign(encodeForDsseSigning("application/vnd.in-toto+json", payload)));
    writeForgedSignature("of-payload-alone", (payload, _) -> builderKey.sign(payload));
    writeForgedSignature("of-zeros", (_, _) -> new byte[] {48, 6, 2, 1, 0, 2, 1, 0});
    writeForgedSignature(
        "of-other-type",
        (payload, _) -> builderKey.sign(encodeForDsseSigning("text/plain", payload)));
    writeModifiedBundle(
        "bad-signature/payload-changed",
        bundle ->
            getEnvelope(bundle)
                .put(
                    "payload",
                    encodeBase64(
                        createValidStatement(BuildType.REBUILD).toString().getBytes(UTF_8))));
    writeModifiedBundle(
        "bad-signature/payload-empty", bundle -> getEnvelope(bundle).put("payload", ""));
    writeModifiedBundle(
        "bad-signature/payload-missing", bundle -> getEnvelope(bundle).remove("payload"));
  }

  private interface SignatureForger {
    byte[] forge(byte[] payload, byte[] validSignature);
  }

  private void writeForgedSignature(String name, SignatureForger forger) throws IOException {
    writeModifiedBundle(
        "bad-signature/" + name,
        bundle -> {
          byte[] payload =
              Base64.getDecoder().decode(getEnvelope(bundle).path("payload").asString());
          byte[] validSignature =
              Base64.getDecoder().decode(getSignature(bundle).path("sig").asString());
          getSignature(bundle).put("sig", encodeBase64(forger.forge(payload, validSignature)));
        });
  }

  private void writeInvalidStatements() throws IOException {
    writeFixture(
        "build/not-json/payload-text",
        createSignedBundle("match".getBytes(UTF_8)).toString().getBytes(UTF_8));
    writeFixture(
        "build/not-json/payload-names-subject-twice",
        createSignedBundle(
                ("{\"subject\": [], "
                        + createValidStatement(BuildType.BUILD).toString().substring(1))
                    .getBytes(UTF_8))
            .toString()
            .getBytes(UTF_8));
    writeModifiedStatement(
        BuildType.BUILD,
        "statement/version-0.1",
        statement -> statement.put("_type", "https://in-toto.io/Statement/v0.1"));
    writeModifiedStatement(
        BuildType.BUILD, "statement/no-type", statement -> statement.remove("_type"));
    writeModifiedStatement(
        BuildType.BUILD, "statement/no-predicate", statement -> statement.remove("predicate"));
    writeModifiedStatement(
        BuildType.BUILD, "statement/predicate-list", statement -> statement.putArray("predicate"));
    writeModifiedStatement(
        BuildType.BUILD,
        "unknown-field/in-statement",
        statement -> statement.put("result", "match"));
    writeModifiedStatement(
        BuildType.BUILD,
        "unknown-field/in-subject",
        statement -> getSubject(statement).put("uri", "pkg:pypi/tool@1.0"));
    writeModifiedStatement(
        BuildType.BUILD,
        "unknown-field/weak-digest",
        statement -> objectAt(statement, "/subject/0/digest").put("md5", "0".repeat(32)));
    writeModifiedStatement(
        BuildType.BUILD, "subject/missing", statement -> statement.remove("subject"));
    writeModifiedStatement(
        BuildType.BUILD, "subject/none", statement -> statement.putArray("subject"));
    writeModifiedStatement(
        BuildType.BUILD,
        "subject/two",
        statement -> ((ArrayNode) statement.path("subject")).add(getSubject(statement).deepCopy()));
    writeModifiedStatement(
        BuildType.BUILD, "subject/no-name", statement -> getSubject(statement).remove("name"));
    writeModifiedStatement(
        BuildType.BUILD,
        "subject/path",
        statement -> getSubject(statement).put("name", "../" + WHEEL_FILE_NAME));
    writeModifiedStatement(
        BuildType.BUILD,
        "subject/source-distribution",
        statement -> getSubject(statement).put("name", "tool-1.0.tar.gz"));
    writeModifiedStatement(
        BuildType.BUILD, "subject/no-digest", statement -> getSubject(statement).remove("digest"));
    writeModifiedStatement(
        BuildType.BUILD,
        "subject/short-digest",
        statement -> objectAt(statement, "/subject/0/digest").put("sha256", "1".repeat(63)));
    writeModifiedStatement(
        BuildType.BUILD,
        "subject/upper-case-digest",
        statement -> objectAt(statement, "/subject/0/digest").put("sha256", "A".repeat(64)));
  }

  private void writeInvalidProvenances() throws IOException {
    writeModifiedStatement(
        BuildType.BUILD,
        "predicate/summary",
        statement -> statement.put("predicateType", SlsaVerificationSummary.PREDICATE_TYPE));
    writeModifiedStatement(
        BuildType.BUILD,
        "predicate/version-0.2",
        statement -> statement.put("predicateType", "https://slsa.dev/provenance/v0.2"));
    writeModifiedStatement(
        BuildType.BUILD, "predicate/missing", statement -> statement.remove("predicateType"));
    writeModifiedStatement(
        BuildType.BUILD,
        "build-type/rebuild",
        statement -> getBuildDefinition(statement).put("buildType", BuildType.REBUILD.uri()));
    writeModifiedStatement(
        BuildType.BUILD,
        "build-type/of-another-program",
        statement ->
            getBuildDefinition(statement).put("buildType", "https://example.org/build/v1"));
    writeModifiedStatement(
        BuildType.BUILD,
        "build-type/missing",
        statement -> getBuildDefinition(statement).remove("buildType"));
    writeModifiedStatement(
        BuildType.BUILD,
        "builder/another",
        statement ->
            objectAt(statement, "/predicate/runDetails/builder")
                .put("id", AttestationAuthor.builderId(otherKey.verifyingKey())));
    writeModifiedStatement(
        BuildType.BUILD,
        "record-alone/older-rules",
        statement -> getRunDetails(statement).withObject("/builder/version").put("rules", "9"));
    writeModifiedStatement(
        BuildType.BUILD,
        "settings/variable",
        statement ->
            getBuildDefinition(statement)
                .withObject("/internalParameters/environment")
                .put("CFLAGS", "-Dmarker"));
    writeModifiedStatement(
        BuildType.BUILD,
        "builder/missing",
        statement -> getRunDetails(statement).remove("builder"));
    writeModifiedStatement(
        BuildType.BUILD,
        "action/no-inputs",
        statement -> getBuildDefinition(statement).remove("resolvedDependencies"));
    writeModifiedStatement(
        BuildType.BUILD,
        "action/missing",
        statement ->
            ((ArrayNode) getBuildDefinition(statement).path("resolvedDependencies")).remove(1));
    writeModifiedStatement(
        BuildType.BUILD,
        "action/no-digest",
        statement ->
            objectAt(statement, "/predicate/buildDefinition/resolvedDependencies/1")
                .remove("digest"));
    writeModifiedStatement(
        BuildType.BUILD,
        "settings/patched",
        statement ->
            objectAt(statement, "/predicate/buildDefinition/internalParameters")
                .withObject("/build-system")
                .putArray("settings")
                .add("patch more.patch"));
    writeModifiedStatement(
        BuildType.BUILD,
        "settings/network",
        statement ->
            objectAt(statement, "/predicate/buildDefinition/internalParameters")
                .put("network", true));
    writeModifiedStatement(
        BuildType.BUILD, "time/missing", statement -> getRunDetails(statement).remove("metadata"));
    writeModifiedStatement(
        BuildType.BUILD,
        "time/no-time",
        statement ->
            objectAt(statement, "/predicate/runDetails/metadata").put("finishedOn", "yesterday"));
    writeModifiedStatement(
        BuildType.BUILD,
        "time/no-zone",
        statement ->
            objectAt(statement, "/predicate/runDetails/metadata")
                .put("finishedOn", "2026-06-01T12:00:00"));
    writeModifiedStatement(
        BuildType.BUILD,
        "not-valid-then/before",
        statement ->
            objectAt(statement, "/predicate/runDetails/metadata")
                .put("finishedOn", "2025-12-31T23:59:59Z"));
    writeModifiedStatement(
        BuildType.BUILD,
        "not-valid-then/after",
        statement ->
            objectAt(statement, "/predicate/runDetails/metadata")
                .put("finishedOn", "2027-01-01T00:00:00Z"));
    writeModifiedStatement(
        BuildType.BUILD,
        "source/missing",
        statement -> getBuildDefinition(statement).remove("externalParameters"));
    writeModifiedStatement(
        BuildType.BUILD,
        "source/another",
        statement ->
            objectAt(statement, "/predicate/buildDefinition/externalParameters/source/digest")
                .put("sha256", "5".repeat(64)));
    writeModifiedStatement(
        BuildType.BUILD,
        "source/no-digest",
        statement ->
            objectAt(statement, "/predicate/buildDefinition/externalParameters/source")
                .remove("digest"));
    writeModifiedStatement(
        BuildType.BUILD,
        "other-file/later-version",
        statement -> getSubject(statement).put("name", "tool-1.1-py3-none-any.whl"));
    writeModifiedStatement(
        BuildType.BUILD,
        "other-file/other-project",
        statement -> getSubject(statement).put("name", "t00l-1.0-py3-none-any.whl"));
    writeModifiedStatement(
        BuildType.BUILD,
        "other-file/other-python",
        statement -> getSubject(statement).put("name", "tool-1.0-py2-none-any.whl"));
  }

  private void writeInvalidRebuildResults() throws IOException {
    String publishedWheelPointer = "/predicate/runDetails/byproducts/0";
    writeModifiedStatement(
        BuildType.REBUILD,
        "build-type/build",
        statement -> getBuildDefinition(statement).put("buildType", BuildType.BUILD.uri()));
    writeModifiedStatement(
        BuildType.REBUILD,
        "result/missing",
        statement -> getRunDetails(statement).remove("byproducts"));
    writeModifiedStatement(
        BuildType.REBUILD,
        "result/two-files",
        statement ->
            ((ArrayNode) getRunDetails(statement).path("byproducts"))
                .add(objectAt(statement, publishedWheelPointer).deepCopy()));
    writeModifiedStatement(
        BuildType.REBUILD,
        "result/unknown-word",
        statement ->
            objectAt(statement, publishedWheelPointer + "/annotations").put("result", "passed"));
    writeModifiedStatement(
        BuildType.REBUILD,
        "result/no-word",
        statement -> objectAt(statement, publishedWheelPointer).remove("annotations"));
    writeModifiedStatement(
        BuildType.REBUILD,
        "result/no-digest",
        statement -> objectAt(statement, publishedWheelPointer).remove("digest"));
    writeModifiedStatement(
        BuildType.REBUILD,
        "other-file/published",
        statement ->
            objectAt(statement, publishedWheelPointer).put("name", "tool-1.1-py3-none-any.whl"));
    writeModifiedStatement(
        BuildType.REBUILD,
        "other-content/published",
        statement ->
            objectAt(statement, publishedWheelPointer + "/digest").put("sha256", "6".repeat(64)));
    writeModifiedStatement(
        BuildType.REBUILD,
        "other-content/only-rebuilt",
        statement ->
            objectAt(statement, publishedWheelPointer + "/digest").put("sha256", REBUILT_SHA256));
  }
}
