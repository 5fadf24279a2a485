package org.asaman.formats.evidence;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import org.asaman.formats.problem.AsamanException;

/// A key that signs: ECDSA with P-256, or Ed25519.
///
/// @param verifying its public half
public record SigningKey(PrivateKey secret, VerifyingKey verifying) {
  private static final String HINT =
      "asaman takes ECDSA P-256 and Ed25519 keys; make one with asaman key new FILE";

  private static final long LIMIT = 1 << 16;
  private static final String CIPHER = "PBEWithHmacSHA256AndAES_256";
  private static final int ROUNDS = 600_000;

  public static SigningKey generate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair pair = generator.generateKeyPair();
      return new SigningKey(pair.getPrivate(), VerifyingKey.of(pair.getPublic().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // every Java has it
    }
  }

  public byte[] sign(byte[] message) {
    try {
      Signature signer = Signature.getInstance(verifying.algorithm());
      signer.initSign(secret);
      signer.update(message);
      return signer.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // it has signed before, when it was read
    }
  }

  /// The file of this key, encrypted unless the passphrase is empty. openssl reads it.
  public String pem(char[] passphrase) {
    if (passphrase.length == 0) {
      return Pem.write("PRIVATE KEY", secret.getEncoded()) + verifying.pem();
    }
    try {
      byte[] salt = new byte[16];
      new SecureRandom().nextBytes(salt);
      Cipher cipher = Cipher.getInstance(CIPHER);
      cipher.init(Cipher.ENCRYPT_MODE, key(CIPHER, passphrase), new PBEParameterSpec(salt, ROUNDS));
      byte[] encrypted = cipher.doFinal(secret.getEncoded());
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
      parameters.init(cipher.getParameters().getEncoded());
      byte[] encoded = new EncryptedPrivateKeyInfo(parameters, encrypted).getEncoded();
      return Pem.write("ENCRYPTED PRIVATE KEY", encoded) + verifying.pem();
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e); // every Java has it
    }
  }

  private static SecretKey key(String algorithm, char[] passphrase)
      throws GeneralSecurityException {
    AsamanException.throwUsageIf(
        !new String(passphrase).matches("[ -~]*"), // Java takes no others
        "a passphrase has letters that are not ASCII",
        "use a key with another one");
    return SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(passphrase));
  }

  /// Reads a key of asaman, openssl or ssh-keygen.
  ///
  /// @param passphrase asked for if the key is encrypted
  public static SigningKey read(Path file, Supplier<char[]> passphrase) {
    try {
      SigningKey key = read(file, blocks(file), passphrase);
      byte[] probe = {1};
      if (!key.verifying.verifies(probe, key.sign(probe))) {
        throw new IllegalArgumentException("its two halves do not belong together");
      }
      return key;
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, "is not a usable key: " + e.getMessage(), HINT);
    } catch (GeneralSecurityException | IOException _) {
      throw AsamanException.badFile(file, "is not a usable key: " + VerifyingKey.OTHER, HINT);
    }
  }

  /// The public half of a key file, for which no passphrase is needed where it says it.
  public static VerifyingKey verifying(Path file, Supplier<char[]> passphrase) {
    try {
      byte[] stated = blocks(file).get("PUBLIC KEY");
      return stated == null ? read(file, passphrase).verifying : VerifyingKey.of(stated);
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, "is not a usable key: " + e.getMessage(), HINT);
    }
  }

  private static Map<String, byte[]> blocks(Path file) {
    try {
      if (Files.notExists(file)) {
        throw AsamanException.badFile(file, "not found", "make a key with asaman key new FILE");
      }
      if (!Files.isRegularFile(file) || Files.size(file) > LIMIT) {
        throw AsamanException.badFile(file, "is not a key", HINT);
      }
      return Pem.read(new String(Files.readAllBytes(file), StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  private static SigningKey read(Path file, Map<String, byte[]> blocks, Supplier<char[]> passphrase)
      throws GeneralSecurityException, IOException {
    for (var block : blocks.entrySet()) {
      byte[] content = block.getValue();
      byte[] secret =
          switch (block.getKey()) {
            case "PRIVATE KEY" -> content;
            case "ENCRYPTED PRIVATE KEY" -> decrypted(file, content, passphrase.get());
            case "EC PRIVATE KEY" -> PrivateKeyConverter.ofSec1(content);
            case "OPENSSH PRIVATE KEY" -> PrivateKeyConverter.ofSsh(content);
            default -> new byte[0]; // the public half, or the parameters of a curve
          };
      if (secret.length > 0) {
        return of(secret, Optional.ofNullable(blocks.get("PUBLIC KEY")));
      }
    }
    throw new IllegalArgumentException("it has no private half");
  }

  private static byte[] decrypted(Path file, byte[] encoded, char[] passphrase) throws IOException {
    EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encoded);
    try {
      // The parameters name the member of the family that the key's own algorithm is.
      String algorithm = String.valueOf(info.getAlgParameters());
      Cipher cipher = Cipher.getInstance(algorithm);
      cipher.init(Cipher.DECRYPT_MODE, key(algorithm, passphrase), info.getAlgParameters());
      return info.getKeySpec(cipher).getEncoded();
    } catch (GeneralSecurityException e) {
      throw AsamanException.badFile(
          file, "has another passphrase", "try again, or look at ASAMAN_KEY_PASSPHRASE");
    }
  }

  /// @param encoded as PKCS #8 has it
  /// @param stated the public half that stands beside it: Java does not write it into the key
  private static SigningKey of(byte[] encoded, Optional<byte[]> stated)
      throws GeneralSecurityException {
    boolean edwards = VerifyingKey.startsWith(encoded, PrivateKeyConverter.ED25519);
    PrivateKey secret =
        KeyFactory.getInstance(edwards ? "Ed25519" : "EC")
            .generatePrivate(new PKCS8EncodedKeySpec(encoded));
    if (stated.isPresent()) {
      return new SigningKey(secret, VerifyingKey.of(stated.get()));
    }
    return new SigningKey(
        secret, edwards ? ofSeed(Arrays.copyOfRange(encoded, 16, 48)) : pointOf(encoded));
  }

  /// Java gives the public half of an Ed25519 key only where it makes one, so here it makes this
  /// one again.
  private static VerifyingKey ofSeed(byte[] seed) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
    generator.initialize(
        255,
        new SecureRandom() {
          private static final long serialVersionUID = 1;

          @Override
          public void nextBytes(byte[] bytes) {
            System.arraycopy(seed, 0, bytes, 0, bytes.length);
          }
        });
    return VerifyingKey.of(generator.generateKeyPair().getPublic().getEncoded());
  }

  /// The point at the end of a P-256 key.
  private static VerifyingKey pointOf(byte[] encoded) {
    int start = encoded.length - 65;
    if (start < 0 || encoded[start] != 4) {
      throw new IllegalArgumentException(VerifyingKey.OTHER);
    }
    return VerifyingKey.of(
        PrivateKeyConverter.join(VerifyingKey.P256, Arrays.copyOfRange(encoded, start, encoded.length)));
  }
}
