package org.asaman.formats.evidence;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Converts OpenSSL and OpenSSH private keys to PKCS #8, the format that Java reads.
final class PrivateKeyConverter {
  /// The fixed header of an Ed25519 private key in PKCS #8 format. The 32 key bytes follow it.
  static final byte[] ED25519_PREFIX = VerifyingKey.parseHex("302e020100300506032b657004220420");

  /// The fixed fields at the start of a P-256 private key in PKCS #8 format: the version and the
  /// algorithm identifier.
  private static final byte[] P256_PREFIX =
      VerifyingKey.parseHex("020100301306072a8648ce3d020106082a8648ce3d030107");

  private PrivateKeyConverter() {}

  /// Converts an `EC PRIVATE KEY` (SEC 1 format, from `openssl ecparam -genkey`) to PKCS #8.
  static byte[] fromSec1(byte[] key) {
    return encodeDer(0x30, concat(P256_PREFIX, encodeDer(0x04, key)));
  }

  /// Converts an unencrypted private key from `ssh-keygen` to PKCS #8.
  static byte[] fromOpenSsh(byte[] encodedKey) {
    try {
      ByteBuffer in = ByteBuffer.wrap(encodedKey);
      in.position("openssh-key-v1\0".length());
      if (!readString(in).equals("none")) {
        throw new IllegalArgumentException(
            "an OpenSSH key must have no passphrase (`ssh-keygen -p` removes it from a copy)");
      }
      skipFields(in, 2);
      in.getInt();
      skipFields(in, 1);
      ByteBuffer privateSection = ByteBuffer.wrap(readField(in));
      privateSection.getLong();
      String keyType = readString(privateSection);
      return switch (keyType) {
        case "ssh-ed25519" -> {
          skipFields(privateSection, 1);
          yield concat(ED25519_PREFIX, Arrays.copyOf(readField(privateSection), 32));
        }
        case "ecdsa-sha2-nistp256" -> {
          skipFields(privateSection, 1);
          yield fromP256Components(readField(privateSection), readField(privateSection));
        }
        default -> throw new IllegalArgumentException("unsupported key type " + keyType);
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the private key is damaged", e);
    }
  }

  /// Encodes a P-256 key pair as PKCS #8.
  ///
  /// @param privateValue the big-endian private scalar, which is padded or trimmed to 32 bytes
  private static byte[] fromP256Components(byte[] publicPoint, byte[] privateValue) {
    byte[] scalar = new byte[32];
    int length = Math.min(32, privateValue.length);
    System.arraycopy(privateValue, privateValue.length - length, scalar, 32 - length, length);
    byte[] publicKeyField = encodeDer(0xa1, encodeDer(0x03, concat(new byte[1], publicPoint)));
    return fromSec1(
        encodeDer(0x30, concat(new byte[] {2, 1, 1}, encodeDer(0x04, scalar), publicKeyField)));
  }

  private static byte[] encodeDer(int tag, byte[] content) {
    byte[] header =
        content.length < 128
            ? new byte[] {(byte) tag, (byte) content.length}
            : new byte[] {(byte) tag, (byte) 0x81, (byte) content.length};
    return concat(header, content);
  }

  static byte[] concat(byte[]... parts) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }

  private static void skipFields(ByteBuffer in, int count) {
    for (int i = 0; i < count; i++) {
      byte[] _ = readField(in);
    }
  }

  private static byte[] readField(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("the private key is damaged");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static String readString(ByteBuffer in) {
    return new String(readField(in), StandardCharsets.US_ASCII);
  }
}
