package org.asaman.formats.evidence;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import org.asaman.formats.digest.Digest;

/// An ECDSA P-256 or Ed25519 public key.
///
/// @param algorithm Java's name for the signature algorithm
public record VerifyingKey(PublicKey key, String algorithm) {
  /// The fixed header of a DER-encoded P-256 public key. The 65 key bytes follow it.
  static final byte[] P256_PREFIX =
      parseHex("3059301306072a8648ce3d020106082a8648ce3d030107034200");

  static final String UNSUPPORTED_KEY_MESSAGE = "it is neither a P-256 nor an Ed25519 key";

  static final byte[] ED25519_PREFIX = parseHex("302a300506032b6570032100");

  /// Parses the Base64 form that [#toString] returns.
  public static VerifyingKey parse(String line) {
    try {
      return fromDer(Base64.getDecoder().decode(line));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + line + "' is not a public key in the format of `asaman key show`", e);
    }
  }

  /// Decodes an X.509 `SubjectPublicKeyInfo`.
  static VerifyingKey fromDer(byte[] encodedKey) {
    boolean isP256 =
        startsWith(encodedKey, P256_PREFIX) && encodedKey.length == P256_PREFIX.length + 65;
    if (!isP256
        && !(startsWith(encodedKey, ED25519_PREFIX)
            && encodedKey.length == ED25519_PREFIX.length + 32)) {
      throw new IllegalArgumentException(UNSUPPORTED_KEY_MESSAGE);
    }
    try {
      PublicKey key =
          KeyFactory.getInstance(isP256 ? "EC" : "Ed25519")
              .generatePublic(new X509EncodedKeySpec(encodedKey));
      return new VerifyingKey(key, isP256 ? "SHA256withECDSA" : "Ed25519");
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the public key is damaged", e);
    }
  }

  static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length > prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  static byte[] parseHex(String text) {
    return HexFormat.of().parseHex(text);
  }

  /// Returns the key ID, which is the SHA-256 of the DER-encoded key. Signed files use it to name
  /// their signer.
  public String id() {
    return Digest.of(key.getEncoded()).hash();
  }

  /// Returns the abbreviated key ID that is used in file names.
  public String shortId() {
    return id().substring(0, 16);
  }

  public boolean verifies(byte[] message, byte[] signature) {
    try {
      Signature verifier = Signature.getInstance(algorithm);
      verifier.initVerify(key);
      verifier.update(message);
      return verifier.verify(signature);
    } catch (GeneralSecurityException _) {
      return false; // The signature is malformed.
    }
  }

  /// Returns the key as PEM, which OpenSSL and cosign can read.
  public String toPem() {
    return PemCodec.encode("PUBLIC KEY", key.getEncoded());
  }

  /// Returns the key as one line of Base64. Users list trusted keys in this form in their settings.
  @Override
  public String toString() {
    return Base64.getEncoder().encodeToString(key.getEncoded());
  }
}
