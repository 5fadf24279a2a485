package org.asaman.formats.evidence;

import static org.asaman.formats.evidence.StatementRejection.unless;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// An in-toto statement about one wheel, and its signed form: a DSSE envelope in a Sigstore bundle.
///
/// @param file the name of the wheel
/// @param predicate what is said of it, in the form of its type
public record InTotoStatement(String file, String sha256, String predicateType, JsonNode predicate) {
  public static final String SUFFIX = ".sigstore.json";

  /// No file of more bytes is read.
  public static final int LIMIT = 16 << 20;

  private static final String MEDIA_TYPE = "application/vnd.dev.sigstore.bundle.v0.3+json";
  static final String PAYLOAD_TYPE = "application/vnd.in-toto+json";
  static final String TYPE = "https://in-toto.io/Statement/v1";

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  /// The statement without a signature.
  public String text() {
    ObjectNode statement = JSON.createObjectNode().put("_type", TYPE);
    ObjectNode subject = statement.putArray("subject").addObject().put("name", file);
    subject.putObject("digest").put("sha256", sha256);
    statement.put("predicateType", predicateType).set("predicate", predicate);
    return JSON.writeValueAsString(statement) + "\n";
  }

  /// The signed statement, as a file holds it.
  public String signed(SigningKey key) {
    byte[] payload = text().getBytes(StandardCharsets.UTF_8);
    ObjectNode bundle = JSON.createObjectNode().put("mediaType", MEDIA_TYPE);
    ObjectNode material = bundle.putObject("verificationMaterial");
    material.putObject("publicKey").put("hint", key.verifying().id());
    ObjectNode envelope = bundle.putObject("dsseEnvelope");
    envelope.put("payload", base64(payload)).put("payloadType", PAYLOAD_TYPE);
    envelope
        .putArray("signatures")
        .addObject()
        .put("sig", base64(key.sign(signedBytes(PAYLOAD_TYPE, payload))));
    return JSON.writeValueAsString(bundle) + "\n";
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /// What a DSSE signature is made over.
  private static byte[] signedBytes(String type, byte[] payload) {
    byte[] head =
        "DSSEv1 %d %s %d "
            .formatted(type.length(), type, payload.length)
            .getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(head.length + payload.length).put(head).put(payload).array();
  }

  /// Reads a signed statement, and believes nothing that this key has not signed.
  public static InTotoStatement read(byte[] content, VerifyingKey key) throws RejectedStatementException {
    JsonNode bundle = json(content);
    allowOnly(bundle, "mediaType", "verificationMaterial", "dsseEnvelope");
    unless(text(bundle, "/mediaType").equals(MEDIA_TYPE), StatementRejection.MEDIA_TYPE);
    allowOnly(bundle.path("verificationMaterial"), "publicKey");
    allowOnly(bundle.at("/verificationMaterial/publicKey"), "hint");
    String hint = text(bundle, "/verificationMaterial/publicKey/hint");
    unless(hint.equals(key.id()), StatementRejection.WRONG_KEY);
    allowOnly(bundle.at("/dsseEnvelope/signatures/0"), "sig");
    return statement(payload(bundle.path("dsseEnvelope"), key, Set.of(PAYLOAD_TYPE)));
  }

  /// What a DSSE envelope holds, if this key has signed it.
  static JsonNode payload(JsonNode envelope, VerifyingKey key, Set<String> types)
      throws RejectedStatementException {
    allowOnly(envelope, "payload", "payloadType", "signatures");
    String type = text(envelope, "/payloadType");
    unless(types.contains(type), StatementRejection.PAYLOAD_TYPE);
    JsonNode signatures = envelope.path("signatures");
    unless(signatures.isArray() && signatures.size() == 1, StatementRejection.SIGNATURES);
    allowOnly(signatures.path(0), "sig", "keyid");
    byte[] payload = bytes(envelope, "/payload");
    byte[] signature = bytes(envelope, "/signatures/0/sig");
    unless(key.verifies(signedBytes(type, payload), signature), StatementRejection.BAD_SIGNATURE);
    return json(payload);
  }

  /// What a signed file says, whoever signed it: to list what is there, never to believe it.
  public static InTotoStatement unverified(byte[] content) throws RejectedStatementException {
    return statement(json(bytes(json(content), "/dsseEnvelope/payload")));
  }

  private static InTotoStatement statement(JsonNode json) throws RejectedStatementException {
    allowOnly(json, "_type", "subject", "predicateType", "predicate");
    unless(text(json, "/_type").equals(TYPE), StatementRejection.STATEMENT);
    unless(json.path("predicate").isObject(), StatementRejection.STATEMENT);
    JsonNode subject = json.path("subject");
    unless(subject.isArray() && subject.size() == 1, StatementRejection.SUBJECT);
    allowOnly(subject.path(0), "name", "digest");
    allowOnly(subject.at("/0/digest"), "sha256");
    String file = text(subject, "/0/name");
    String sha256 = text(subject, "/0/digest/sha256");
    unless(WheelName.tryParse(file).isPresent() && sha256.matches("[0-9a-f]{64}"), StatementRejection.SUBJECT);
    return new InTotoStatement(file, sha256, text(json, "/predicateType"), json.path("predicate"));
  }

  static JsonNode json(byte[] content) throws RejectedStatementException {
    unless(content.length <= LIMIT, StatementRejection.TOO_LARGE);
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString();
      JsonNode json = JSON.readTree(text);
      unless(json.isObject(), StatementRejection.NOT_JSON);
      return json;
    } catch (CharacterCodingException | JacksonException _) {
      throw new RejectedStatementException(StatementRejection.NOT_JSON);
    }
  }

  private static void allowOnly(JsonNode object, String... fields) throws RejectedStatementException {
    Set<String> unknown = new HashSet<>(object.propertyNames());
    unknown.removeAll(Set.of(fields));
    unless(unknown.isEmpty(), StatementRejection.UNKNOWN_FIELD);
  }

  /// A text of a document; anything else is as good as none.
  public static String text(JsonNode json, String pointer) {
    JsonNode node = json.at(pointer);
    return node.isString() ? node.asString() : "";
  }

  static byte[] bytes(JsonNode json, String pointer) throws RejectedStatementException {
    try {
      return Base64.getDecoder().decode(text(json, pointer));
    } catch (IllegalArgumentException _) {
      throw new RejectedStatementException(StatementRejection.ENCODING);
    }
  }
}
