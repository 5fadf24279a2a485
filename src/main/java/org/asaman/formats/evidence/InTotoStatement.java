package org.asaman.formats.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.wheel.WheelName;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// An attestation about one wheel, in the in-toto format. When signed, it is stored as a Sigstore
/// bundle (`.sigstore.json`).
///
/// @param fileName the wheel's file name
/// @param predicate the claims about the wheel, in the schema that `predicateType` names
public record InTotoStatement(
    String fileName, String sha256, String predicateType, JsonNode predicate) {
  public static final String SUFFIX = ".sigstore.json";

  public static final int MAX_FILE_BYTES = 16 << 20;

  private static final String BUNDLE_MEDIA_TYPE = "application/vnd.dev.sigstore.bundle.v0.3+json";
  static final String PAYLOAD_TYPE = "application/vnd.in-toto+json";
  static final String STATEMENT_TYPE = "https://in-toto.io/Statement/v1";

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(SerializationFeature.INDENT_OUTPUT)
          .build();

  /// Returns the unsigned statement as JSON.
  public String toJson() {
    ObjectNode statement = JSON.createObjectNode().put("_type", STATEMENT_TYPE);
    ObjectNode subject = statement.putArray("subject").addObject().put("name", fileName);
    subject.putObject("digest").put("sha256", sha256);
    statement.put("predicateType", predicateType).set("predicate", predicate);
    return JSON.writeValueAsString(statement) + "\n";
  }

  /// Signs the statement, and returns the Sigstore bundle as JSON.
  public String sign(SigningKey key) {
    byte[] payload = toJson().getBytes(StandardCharsets.UTF_8);
    ObjectNode bundle = JSON.createObjectNode().put("mediaType", BUNDLE_MEDIA_TYPE);
    ObjectNode verificationMaterial = bundle.putObject("verificationMaterial");
    verificationMaterial.putObject("publicKey").put("hint", key.verifyingKey().id());
    ObjectNode envelope = bundle.putObject("dsseEnvelope");
    envelope.put("payload", base64(payload)).put("payloadType", PAYLOAD_TYPE);
    envelope
        .putArray("signatures")
        .addObject()
        .put("sig", base64(key.sign(preAuthEncode(PAYLOAD_TYPE, payload))));
    return JSON.writeValueAsString(bundle) + "\n";
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /// Returns the bytes to sign: a header with the payload's type and length, and then the payload.
  /// The DSSE signature format calls this the pre-authentication encoding.
  private static byte[] preAuthEncode(String payloadType, byte[] payload) {
    byte[] header =
        "DSSEv1 %d %s %d "
            .formatted(payloadType.length(), payloadType, payload.length)
            .getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(header.length + payload.length).put(header).put(payload).array();
  }

  /// Parses a Sigstore bundle, and returns its statement only if `key` signed it.
  public static InTotoStatement readVerified(byte[] content, VerifyingKey key)
      throws AttestationRejectedException {
    JsonNode bundle = parseJsonObject(content);
    rejectUnknownFields(bundle, "mediaType", "verificationMaterial", "dsseEnvelope");
    rejectUnless(
        stringAt(bundle, "/mediaType").equals(BUNDLE_MEDIA_TYPE),
        AttestationRejectionReason.MEDIA_TYPE);
    rejectUnknownFields(bundle.path("verificationMaterial"), "publicKey");
    rejectUnknownFields(bundle.at("/verificationMaterial/publicKey"), "hint");
    String keyHint = stringAt(bundle, "/verificationMaterial/publicKey/hint");
    rejectUnless(keyHint.equals(key.id()), AttestationRejectionReason.WRONG_KEY);
    rejectUnknownFields(bundle.at("/dsseEnvelope/signatures/0"), "sig");
    return parseStatement(verifyEnvelope(bundle.path("dsseEnvelope"), key, Set.of(PAYLOAD_TYPE)));
  }

  /// Verifies that `key` signed the envelope (a payload with its signature, in the DSSE format),
  /// and returns the parsed payload.
  static JsonNode verifyEnvelope(JsonNode envelope, VerifyingKey key, Set<String> allowedTypes)
      throws AttestationRejectedException {
    rejectUnknownFields(envelope, "payload", "payloadType", "signatures");
    String payloadType = stringAt(envelope, "/payloadType");
    rejectUnless(allowedTypes.contains(payloadType), AttestationRejectionReason.PAYLOAD_TYPE);
    JsonNode signatures = envelope.path("signatures");
    rejectUnless(
        signatures.isArray() && signatures.size() == 1, AttestationRejectionReason.SIGNATURES);
    rejectUnknownFields(signatures.path(0), "sig", "keyid");
    byte[] payload = decodeBase64At(envelope, "/payload");
    byte[] signature = decodeBase64At(envelope, "/signatures/0/sig");
    rejectUnless(
        key.verifies(preAuthEncode(payloadType, payload), signature),
        AttestationRejectionReason.BAD_SIGNATURE);
    return parseJsonObject(payload);
  }

  /// Parses a Sigstore bundle without checking its signature. Use the result only to list the
  /// available attestations, and never trust it.
  public static InTotoStatement readUnverified(byte[] content) throws AttestationRejectedException {
    return parseStatement(
        parseJsonObject(decodeBase64At(parseJsonObject(content), "/dsseEnvelope/payload")));
  }

  private static InTotoStatement parseStatement(JsonNode json) throws AttestationRejectedException {
    rejectUnknownFields(json, "_type", "subject", "predicateType", "predicate");
    rejectUnless(
        stringAt(json, "/_type").equals(STATEMENT_TYPE), AttestationRejectionReason.STATEMENT);
    rejectUnless(json.path("predicate").isObject(), AttestationRejectionReason.STATEMENT);
    JsonNode subject = json.path("subject");
    rejectUnless(subject.isArray() && subject.size() == 1, AttestationRejectionReason.SUBJECT);
    rejectUnknownFields(subject.path(0), "name", "digest");
    rejectUnknownFields(subject.at("/0/digest"), "sha256");
    String fileName = stringAt(subject, "/0/name");
    String sha256 = stringAt(subject, "/0/digest/sha256");
    rejectUnless(
        WheelName.tryParse(fileName).isPresent() && sha256.matches("[0-9a-f]{64}"),
        AttestationRejectionReason.SUBJECT);
    return new InTotoStatement(
        fileName, sha256, stringAt(json, "/predicateType"), json.path("predicate"));
  }

  static JsonNode parseJsonObject(byte[] content) throws AttestationRejectedException {
    rejectUnless(content.length <= MAX_FILE_BYTES, AttestationRejectionReason.TOO_LARGE);
    String text =
        TextDecoder.tryDecodeUtf8(content)
            .orElseThrow(
                () -> new AttestationRejectedException(AttestationRejectionReason.NOT_JSON));
    try {
      JsonNode json = JSON.readTree(text);
      rejectUnless(json.isObject(), AttestationRejectionReason.NOT_JSON);
      return json;
    } catch (JacksonException _) {
      throw new AttestationRejectedException(AttestationRejectionReason.NOT_JSON);
    }
  }

  private static void rejectUnknownFields(JsonNode object, String... allowedFields)
      throws AttestationRejectedException {
    Set<String> unknownFields = new HashSet<>(object.propertyNames());
    unknownFields.removeAll(Set.of(allowedFields));
    rejectUnless(unknownFields.isEmpty(), AttestationRejectionReason.UNKNOWN_FIELD);
  }

  /// Returns the string at a JSON pointer, or an empty string if the value is missing or has
  /// another type.
  public static String stringAt(JsonNode json, String pointer) {
    JsonNode node = json.at(pointer);
    return node.isString() ? node.asString() : "";
  }

  static byte[] decodeBase64At(JsonNode json, String pointer) throws AttestationRejectedException {
    try {
      return Base64.getDecoder().decode(stringAt(json, pointer));
    } catch (IllegalArgumentException _) {
      throw new AttestationRejectedException(AttestationRejectionReason.ENCODING);
    }
  }
}
