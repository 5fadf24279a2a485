package org.asaman.proof.evidence;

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
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.proof.evidence.SlsaProvenance.Kind;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.RebuiltWheelInfo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Writes the fixtures of `WitnessesTest`: signed statements, each wrong in one point, as
/// `KIND/CODE/WHAT.json`, and the public halves of two new keys. Run it with the folder of the
/// fixtures after a format has changed.
final class InvalidAttestationGenerator {
  static final String WHEEL = "tool-1.0-py3-none-any.whl";
  static final String SHA256 = "1".repeat(64);
  static final String SOURCE = "2".repeat(64);
  private static final String REBUILT = "3".repeat(64);
  private static final Instant TIME = Instant.parse("2026-06-01T12:00:00Z");
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Path folder;
  final SigningKey key = SigningKey.generate();
  private final SigningKey other = SigningKey.generate();

  InvalidAttestationGenerator(Path folder) {
    this.folder = folder;
  }

  public static void main(String[] arguments) throws IOException {
    new InvalidAttestationGenerator(Path.of(arguments[0])).write();
  }

  /// A statement of the builder on a published wheel that it rebuilt.
  private ObjectNode statement(Kind kind) {
    RebuildRecipe recipe =
        RebuildRecipe.of(
            JSON.readTree(
                """
                {"name": "tool", "version": "1.0", "wheel": {"filename": "%s", "sha256": "%s"},
                "sdist": {"filename": "tool-1.0.tar.gz", "sha256": "%s"}, "python": "3.11.2",
                "tools": [], "front-end": "pep517", "options": [], "source-date-epoch": null,
                "umask": "022", "source-files": "plain", "zip-system": 3, "extensions": true,
                "switches": []}
                """
                    .formatted(WHEEL, SHA256, SOURCE)));
    InTotoStatement signed =
        SlsaProvenance.of(
            recipe,
            new RebuiltWheelInfo(
                WHEEL,
                kind == Kind.BUILD ? SHA256 : REBUILT,
                "4".repeat(64),
                java.util.List.of(),
                java.util.List.of()),
            new SlsaProvenance.Published(
                WHEEL,
                SHA256,
                WheelMatchLevel.MATCH,
                "",
                Optional.empty(),
                java.util.List.of(),
                false,
                FindingType.VERSION,
                Optional.empty()),
            new AttestationAuthor(Optional.of(key), "asaman 1.0", TIME));
    ObjectNode statement = (ObjectNode) JSON.readTree(signed.toJson());
    if (kind == Kind.BUILD) {
      definition(statement).put("buildType", kind.type());
      run(statement).remove("byproducts");
      String inputs =
          BuildRecord.read(
                  Path.of("src/test/released/58ef1363/wheels/tiny-1.0-py3-none-any.whl.build.json"))
              .inputsJson()
              .toString();
      definition(statement)
          .set("internalParameters", JSON.readTree(inputs.replace("tiny", "tool")));
    }
    return statement;
  }

  /// A signed result from before signatures named their rules.
  byte[] withoutRules(WheelMatchLevel result) {
    ObjectNode statement = statement(Kind.REBUILD);
    at(statement, "/predicate/runDetails/byproducts/0/annotations")
        .put("result", result.toString())
        .remove("rules");
    return bundle(statement.toString().getBytes(UTF_8)).toString().getBytes(UTF_8);
  }

  private static ObjectNode at(JsonNode node, String pointer) {
    return (ObjectNode) node.at(pointer);
  }

  private static ObjectNode definition(JsonNode statement) {
    return at(statement, "/predicate/buildDefinition");
  }

  private static ObjectNode run(JsonNode statement) {
    return at(statement, "/predicate/runDetails");
  }

  private static ObjectNode subject(JsonNode statement) {
    return at(statement, "/subject/0");
  }

  private static ObjectNode envelope(JsonNode bundle) {
    return at(bundle, "/dsseEnvelope");
  }

  private static ObjectNode signature(JsonNode bundle) {
    return at(bundle, "/dsseEnvelope/signatures/0");
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] signedBytes(String type, byte[] payload) {
    byte[] head = "DSSEv1 %d %s %d ".formatted(type.length(), type, payload.length).getBytes(UTF_8);
    byte[] all = Arrays.copyOf(head, head.length + payload.length);
    System.arraycopy(payload, 0, all, head.length, payload.length);
    return all;
  }

  /// A bundle that is right in all but its payload.
  private ObjectNode bundle(byte[] payload) {
    String type = "application/vnd.in-toto+json";
    return (ObjectNode)
        JSON.readTree(
            """
            {"mediaType": "application/vnd.dev.sigstore.bundle.v0.3+json",
            "verificationMaterial": {"publicKey": {"hint": "%s"}},
            "dsseEnvelope": {"payload": "%s", "payloadType": "%s", "signatures": [{"sig": "%s"}]}}
            """
                .formatted(
                    key.verifyingKey().id(),
                    base64(payload),
                    type,
                    base64(key.sign(signedBytes(type, payload)))));
  }

  private void write(String name, byte[] content) throws IOException {
    Path file = folder.resolve(name + ".json");
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, content);
  }

  /// A statement that is changed before it is signed.
  private void signed(Kind kind, String name, Consumer<ObjectNode> change) throws IOException {
    ObjectNode statement = statement(kind);
    change.accept(statement);
    write(
        kind.word + "/" + name,
        bundle(statement.toString().getBytes(UTF_8)).toString().getBytes(UTF_8));
  }

  /// A bundle that is changed after it was signed.
  private void changed(String name, Consumer<ObjectNode> change) throws IOException {
    ObjectNode bundle = bundle(statement(Kind.BUILD).toString().getBytes(UTF_8));
    change.accept(bundle);
    write("build/" + name, bundle.toString().getBytes(UTF_8));
  }

  /// A bundle whose text is changed.
  private void text(String name, UnaryOperator<String> change) throws IOException {
    String bundle = bundle(statement(Kind.BUILD).toString().getBytes(UTF_8)).toString();
    write(
        "build/" + name,
        change.apply(bundle).getBytes(java.nio.charset.StandardCharsets.ISO_8859_1));
  }

  private void write() throws IOException {
    Files.writeString(folder.resolve("builder.pem"), key.verifyingKey().toPem());
    Files.writeString(folder.resolve("other.pem"), other.verifyingKey().toPem());
    signed(Kind.BUILD, "good/build", _ -> {});
    signed(Kind.REBUILD, "good/rebuild", _ -> {});
    texts();
    bundles();
    signatures();
    statements();
    provenances();
    rebuilds();
  }

  private void texts() throws IOException {
    text("not-json/empty", _ -> "");
    text("not-json/cut-off", text -> text.substring(0, text.length() / 2));
    text("not-json/array", text -> "[" + text + "]");
    text("not-json/two-documents", text -> text + text);
    text("not-json/field-named-twice", text -> "{\"mediaType\": \"x\", " + text.substring(1));
    text("not-json/not-utf-8", text -> text.replaceFirst("sigstore", "sigst\u00f6re"));
    text("not-json/comment", text -> "/* signed */" + text);
    text("not-json/web-page", _ -> "<!doctype html><title>Not found</title>");
  }

  private void bundles() throws IOException {
    changed(
        "media-type/version-0.2",
        b -> b.put("mediaType", "application/vnd.dev.sigstore.bundle+json;version=0.2"));
    changed("media-type/missing", b -> b.remove("mediaType"));
    changed("media-type/number", b -> b.put("mediaType", 3));
    changed("unknown-field/in-bundle", b -> b.put("note", "trust me"));
    changed("unknown-field/message-signature", b -> b.putObject("messageSignature"));
    changed(
        "unknown-field/certificate",
        b -> at(b, "/verificationMaterial").putObject("certificate").put("rawBytes", "AA=="));
    changed(
        "unknown-field/log-entries", b -> at(b, "/verificationMaterial").putArray("tlogEntries"));
    changed(
        "unknown-field/own-key",
        b ->
            at(b, "/verificationMaterial/publicKey")
                .put("rawBytes", other.verifyingKey().toString()));
    changed("unknown-field/in-envelope", b -> envelope(b).put("payload2", "AA=="));
    changed("unknown-field/key-id", b -> signature(b).put("keyid", key.verifyingKey().id()));
    changed("wrong-key/missing", b -> at(b, "/verificationMaterial/publicKey").remove("hint"));
    changed("wrong-key/no-material", b -> b.remove("verificationMaterial"));
    changed(
        "wrong-key/of-another",
        b -> at(b, "/verificationMaterial/publicKey").put("hint", other.verifyingKey().id()));
    changed(
        "wrong-key/upper-case",
        b ->
            at(b, "/verificationMaterial/publicKey")
                .put("hint", key.verifyingKey().id().toUpperCase(java.util.Locale.ROOT)));
    changed("payload-type/missing", b -> envelope(b).remove("payloadType"));
    changed("payload-type/text", b -> envelope(b).put("payloadType", "text/plain"));
    changed(
        "payload-type/signed-as-text",
        b -> {
          byte[] payload = Base64.getDecoder().decode(envelope(b).path("payload").asString());
          envelope(b).put("payloadType", "text/plain");
          signature(b).put("sig", base64(key.sign(signedBytes("text/plain", payload))));
        });
    changed("encoding/payload", b -> envelope(b).put("payload", "{}"));
    changed(
        "encoding/payload-with-line-end",
        b -> envelope(b).put("payload", envelope(b).path("payload").asString() + "\n"));
    changed("encoding/signature", b -> signature(b).put("sig", "no signature"));
    changed("encoding/signature-for-urls", b -> signature(b).put("sig", "-_-_"));
  }

  private void signatures() throws IOException {
    changed("signatures/missing", b -> envelope(b).remove("signatures"));
    changed("signatures/none", b -> envelope(b).putArray("signatures"));
    changed("signatures/object", b -> envelope(b).set("signatures", signature(b).deepCopy()));
    changed(
        "signatures/the-same-twice",
        b -> ((ArrayNode) envelope(b).path("signatures")).add(signature(b).deepCopy()));
    changed(
        "signatures/bad-before-good",
        b -> ((ArrayNode) envelope(b).path("signatures")).insertObject(0).put("sig", "AAAA"));
    changed(
        "signatures/bad-after-good",
        b -> ((ArrayNode) envelope(b).path("signatures")).addObject().put("sig", "AAAA"));
    signature("missing", (_, _) -> new byte[0]);
    signature(
        "one-bit-changed",
        (payload, good) -> {
          good[good.length - 1] ^= 1;
          return good;
        });
    signature("cut-off", (_, good) -> Arrays.copyOf(good, good.length - 1));
    signature("with-more-behind", (_, good) -> Arrays.copyOf(good, good.length + 1));
    signature(
        "of-another-key",
        (payload, _) -> other.sign(signedBytes("application/vnd.in-toto+json", payload)));
    signature("of-payload-alone", (payload, _) -> key.sign(payload));
    signature("of-zeros", (_, _) -> new byte[] {48, 6, 2, 1, 0, 2, 1, 0});
    signature("of-other-type", (payload, _) -> key.sign(signedBytes("text/plain", payload)));
    changed(
        "bad-signature/payload-changed",
        b ->
            envelope(b).put("payload", base64(statement(Kind.REBUILD).toString().getBytes(UTF_8))));
    changed("bad-signature/payload-empty", b -> envelope(b).put("payload", ""));
    changed("bad-signature/payload-missing", b -> envelope(b).remove("payload"));
  }

  private interface Forgery {
    byte[] of(byte[] payload, byte[] good);
  }

  private void signature(String name, Forgery forgery) throws IOException {
    changed(
        "bad-signature/" + name,
        b -> {
          byte[] payload = Base64.getDecoder().decode(envelope(b).path("payload").asString());
          byte[] good = Base64.getDecoder().decode(signature(b).path("sig").asString());
          signature(b).put("sig", base64(forgery.of(payload, good)));
        });
  }

  private void statements() throws IOException {
    write(
        "build/not-json/payload-text", bundle("match".getBytes(UTF_8)).toString().getBytes(UTF_8));
    write(
        "build/not-json/payload-names-subject-twice",
        bundle(
                ("{\"subject\": [], " + statement(Kind.BUILD).toString().substring(1))
                    .getBytes(UTF_8))
            .toString()
            .getBytes(UTF_8));
    signed(
        Kind.BUILD,
        "statement/version-0.1",
        s -> s.put("_type", "https://in-toto.io/Statement/v0.1"));
    signed(Kind.BUILD, "statement/no-type", s -> s.remove("_type"));
    signed(Kind.BUILD, "statement/no-predicate", s -> s.remove("predicate"));
    signed(Kind.BUILD, "statement/predicate-list", s -> s.putArray("predicate"));
    signed(Kind.BUILD, "unknown-field/in-statement", s -> s.put("result", "match"));
    signed(Kind.BUILD, "unknown-field/in-subject", s -> subject(s).put("uri", "pkg:pypi/tool@1.0"));
    signed(
        Kind.BUILD,
        "unknown-field/weak-digest",
        s -> at(s, "/subject/0/digest").put("md5", "0".repeat(32)));
    signed(Kind.BUILD, "subject/missing", s -> s.remove("subject"));
    signed(Kind.BUILD, "subject/none", s -> s.putArray("subject"));
    signed(
        Kind.BUILD, "subject/two", s -> ((ArrayNode) s.path("subject")).add(subject(s).deepCopy()));
    signed(Kind.BUILD, "subject/no-name", s -> subject(s).remove("name"));
    signed(Kind.BUILD, "subject/path", s -> subject(s).put("name", "../" + WHEEL));
    signed(
        Kind.BUILD, "subject/source-distribution", s -> subject(s).put("name", "tool-1.0.tar.gz"));
    signed(Kind.BUILD, "subject/no-digest", s -> subject(s).remove("digest"));
    signed(
        Kind.BUILD,
        "subject/short-digest",
        s -> at(s, "/subject/0/digest").put("sha256", "1".repeat(63)));
    signed(
        Kind.BUILD,
        "subject/upper-case-digest",
        s -> at(s, "/subject/0/digest").put("sha256", "A".repeat(64)));
  }

  private void provenances() throws IOException {
    signed(
        Kind.BUILD, "predicate/summary", s -> s.put("predicateType", SlsaVerificationSummary.TYPE));
    signed(
        Kind.BUILD,
        "predicate/version-0.2",
        s -> s.put("predicateType", "https://slsa.dev/provenance/v0.2"));
    signed(Kind.BUILD, "predicate/missing", s -> s.remove("predicateType"));
    signed(
        Kind.BUILD, "build-type/rebuild", s -> definition(s).put("buildType", Kind.REBUILD.type()));
    signed(
        Kind.BUILD,
        "build-type/of-another-program",
        s -> definition(s).put("buildType", "https://example.org/build/v1"));
    signed(Kind.BUILD, "build-type/missing", s -> definition(s).remove("buildType"));
    signed(
        Kind.BUILD,
        "builder/another",
        s ->
            at(s, "/predicate/runDetails/builder")
                .put("id", AttestationAuthor.id(other.verifyingKey())));
    signed(
        Kind.BUILD,
        "record-alone/older-rules",
        s -> run(s).withObject("/builder/version").put("rules", "9"));
    signed(
        Kind.BUILD,
        "settings/variable",
        s -> definition(s).withObject("/internalParameters/environment").put("CFLAGS", "-Dmarker"));
    signed(Kind.BUILD, "builder/missing", s -> run(s).remove("builder"));
    signed(Kind.BUILD, "action/no-inputs", s -> definition(s).remove("resolvedDependencies"));
    signed(
        Kind.BUILD,
        "action/missing",
        s -> ((ArrayNode) definition(s).path("resolvedDependencies")).remove(1));
    signed(
        Kind.BUILD,
        "action/no-digest",
        s -> at(s, "/predicate/buildDefinition/resolvedDependencies/1").remove("digest"));
    signed(
        Kind.BUILD,
        "settings/patched",
        s ->
            at(s, "/predicate/buildDefinition/internalParameters")
                .withObject("/build-system")
                .putArray("settings")
                .add("patch more.patch"));
    signed(
        Kind.BUILD,
        "settings/network",
        s -> at(s, "/predicate/buildDefinition/internalParameters").put("network", true));
    signed(Kind.BUILD, "time/missing", s -> run(s).remove("metadata"));
    signed(
        Kind.BUILD,
        "time/no-time",
        s -> at(s, "/predicate/runDetails/metadata").put("finishedOn", "yesterday"));
    signed(
        Kind.BUILD,
        "time/no-zone",
        s -> at(s, "/predicate/runDetails/metadata").put("finishedOn", "2026-06-01T12:00:00"));
    signed(
        Kind.BUILD,
        "not-valid-then/before",
        s -> at(s, "/predicate/runDetails/metadata").put("finishedOn", "2025-12-31T23:59:59Z"));
    signed(
        Kind.BUILD,
        "not-valid-then/after",
        s -> at(s, "/predicate/runDetails/metadata").put("finishedOn", "2027-01-01T00:00:00Z"));
    signed(Kind.BUILD, "source/missing", s -> definition(s).remove("externalParameters"));
    signed(
        Kind.BUILD,
        "source/another",
        s ->
            at(s, "/predicate/buildDefinition/externalParameters/source/digest")
                .put("sha256", "5".repeat(64)));
    signed(
        Kind.BUILD,
        "source/no-digest",
        s -> at(s, "/predicate/buildDefinition/externalParameters/source").remove("digest"));
    signed(
        Kind.BUILD,
        "other-file/later-version",
        s -> subject(s).put("name", "tool-1.1-py3-none-any.whl"));
    signed(
        Kind.BUILD,
        "other-file/other-project",
        s -> subject(s).put("name", "t00l-1.0-py3-none-any.whl"));
    signed(
        Kind.BUILD,
        "other-file/other-python",
        s -> subject(s).put("name", "tool-1.0-py2-none-any.whl"));
  }

  private void rebuilds() throws IOException {
    String published = "/predicate/runDetails/byproducts/0";
    signed(
        Kind.REBUILD, "build-type/build", s -> definition(s).put("buildType", Kind.BUILD.type()));
    signed(Kind.REBUILD, "result/missing", s -> run(s).remove("byproducts"));
    signed(
        Kind.REBUILD,
        "result/two-files",
        s -> ((ArrayNode) run(s).path("byproducts")).add(at(s, published).deepCopy()));
    signed(
        Kind.REBUILD,
        "result/unknown-word",
        s -> at(s, published + "/annotations").put("result", "passed"));
    signed(Kind.REBUILD, "result/no-word", s -> at(s, published).remove("annotations"));
    signed(Kind.REBUILD, "result/no-digest", s -> at(s, published).remove("digest"));
    signed(
        Kind.REBUILD,
        "other-file/published",
        s -> at(s, published).put("name", "tool-1.1-py3-none-any.whl"));
    signed(
        Kind.REBUILD,
        "other-content/published",
        s -> at(s, published + "/digest").put("sha256", "6".repeat(64)));
    signed(
        Kind.REBUILD,
        "other-content/only-rebuilt",
        s -> at(s, published + "/digest").put("sha256", REBUILT));
  }
}
