package org.asaman.formats.evidence;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Brings private keys of other programs into the form that Java reads, PKCS #8.
final class PrivateKeyConverter {
  /// How an encoded Ed25519 key begins; its seed follows.
  static final byte[] ED25519 = VerifyingKey.hex("302e020100300506032b657004220420");

  /// What stands before a P-256 key in its older form (SEC 1).
  private static final byte[] P256 =
      VerifyingKey.hex("020100301306072a8648ce3d020106082a8648ce3d030107");

  private PrivateKeyConverter() {}

  /// What `openssl ecparam -genkey` writes.
  static byte[] ofSec1(byte[] key) {
    return tagged(0x30, join(P256, tagged(0x04, key)));
  }

  /// What `ssh-keygen` writes.
  static byte[] ofSsh(byte[] encoded) {
    try {
      ByteBuffer in = ByteBuffer.wrap(encoded);
      in.position("openssh-key-v1\0".length());
      if (!text(in).equals("none")) {
        throw new IllegalArgumentException(
            "ssh-keygen encrypted it; copy it and remove the passphrase with ssh-keygen -p");
      }
      skip(in, 2);
      in.getInt();
      skip(in, 1);
      ByteBuffer key = ByteBuffer.wrap(next(in));
      key.getLong();
      String kind = text(key);
      return switch (kind) {
        case "ssh-ed25519" -> {
          skip(key, 1);
          yield join(ED25519, Arrays.copyOf(next(key), 32));
        }
        case "ecdsa-sha2-nistp256" -> {
          skip(key, 1);
          yield ofPoint(next(key), next(key));
        }
        default -> throw new IllegalArgumentException("it is of the kind " + kind);
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it is damaged", e);
    }
  }

  /// @param number the secret one, of any length
  private static byte[] ofPoint(byte[] point, byte[] number) {
    byte[] scalar = new byte[32];
    int length = Math.min(32, number.length);
    System.arraycopy(number, number.length - length, scalar, 32 - length, length);
    byte[] open = tagged(0xa1, tagged(0x03, join(new byte[1], point)));
    return ofSec1(tagged(0x30, join(new byte[] {2, 1, 1}, tagged(0x04, scalar), open)));
  }

  private static byte[] tagged(int tag, byte[] content) {
    byte[] head =
        content.length < 128
            ? new byte[] {(byte) tag, (byte) content.length}
            : new byte[] {(byte) tag, (byte) 0x81, (byte) content.length};
    return join(head, content);
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      joined.writeBytes(part);
    }
    return joined.toByteArray();
  }

  private static void skip(ByteBuffer in, int fields) {
    for (int i = 0; i < fields; i++) {
      byte[] _ = next(in);
    }
  }

  private static byte[] next(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new IllegalArgumentException("it is damaged");
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private static String text(ByteBuffer in) {
    return new String(next(in), StandardCharsets.US_ASCII);
  }
}
