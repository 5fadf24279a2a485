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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// An ECDSA P-256 or Ed25519 private key, with its public key.
public record SigningKey(PrivateKey privateKey, VerifyingKey verifyingKey) {
  private static final Hint SUPPORTED_KEYS_HINT =
      Hint.of("use an ECDSA P-256 or Ed25519 key, or create one with `asaman key new`");

  private static final long MAX_FILE_BYTES = 1 << 16;
  private static final String CIPHER = "PBEWithHmacSHA256AndAES_256";
  private static final int PBKDF2_ITERATIONS = 600_000;

  public static SigningKey generate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair pair = generator.generateKeyPair();
      return new SigningKey(pair.getPrivate(), VerifyingKey.fromDer(pair.getPublic().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // Every JDK supports P-256.
    }
  }

  public byte[] sign(byte[] message) {
    try {
      Signature signer = Signature.getInstance(verifyingKey.algorithm());
      signer.initSign(privateKey);
      signer.update(message);
      return signer.sign();
    } catch (GeneralSecurityException e) {
      // Cannot happen: reading a key already tests that it can sign.
      throw new IllegalStateException(e);
    }
  }

  /// Returns the key pair as PEM that OpenSSL can read. The private key is encrypted unless the
  /// passphrase is empty.
  public String toPem(char[] passphrase) {
    if (passphrase.length == 0) {
      return PemCodec.encode("PRIVATE KEY", privateKey.getEncoded()) + verifyingKey.toPem();
    }
    try {
      byte[] salt = new byte[16];
      new SecureRandom().nextBytes(salt);
      Cipher cipher = Cipher.getInstance(CIPHER);
      cipher.init(
          Cipher.ENCRYPT_MODE,
          createPassphraseKey(CIPHER, passphrase),
          new PBEParameterSpec(salt, PBKDF2_ITERATIONS));
      byte[] ciphertext = cipher.doFinal(privateKey.getEncoded());
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
      parameters.init(cipher.getParameters().getEncoded());
      byte[] encodedKey = new EncryptedPrivateKeyInfo(parameters, ciphertext).getEncoded();
      return PemCodec.encode("ENCRYPTED PRIVATE KEY", encodedKey) + verifyingKey.toPem();
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e); // Every JDK supports this cipher.
    }
  }

  private static SecretKey createPassphraseKey(String algorithm, char[] passphrase)
      throws GeneralSecurityException {
    AsamanException.throwUsageIf(
        // Java's password-based encryption accepts only printable ASCII.
        !new String(passphrase).matches("[ -~]*"),
        "the key's passphrase contains unsupported characters",
        Hint.of("use a passphrase with only printable ASCII characters"));
    return SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(passphrase));
  }

  /// Reads a key file written by asaman, OpenSSL or `ssh-keygen`.
  ///
  /// @param passphrase called only if the key is encrypted
  public static SigningKey read(Path file, Supplier<char[]> passphrase) {
    try {
      SigningKey key = fromPemBlocks(file, readPemBlocks(file), passphrase);
      byte[] testMessage = {1};
      if (!key.verifyingKey.verifies(testMessage, key.sign(testMessage))) {
        throw new IllegalArgumentException("the public key does not match the private key");
      }
      return key;
    } catch (IllegalArgumentException e) {
      throw unusableKey(file, String.valueOf(e.getMessage()));
    } catch (GeneralSecurityException | IOException _) {
      throw unusableKey(file, VerifyingKey.UNSUPPORTED_KEY_MESSAGE);
    }
  }

  /// Reads the public key from a key file. Needs no passphrase if the file has a `PUBLIC KEY`
  /// block.
  public static VerifyingKey readVerifyingKey(Path file, Supplier<char[]> passphrase) {
    try {
      byte[] publicKeyBlock = readPemBlocks(file).get("PUBLIC KEY");
      return publicKeyBlock == null
          ? read(file, passphrase).verifyingKey
          : VerifyingKey.fromDer(publicKeyBlock);
    } catch (IllegalArgumentException e) {
      throw unusableKey(file, String.valueOf(e.getMessage()));
    }
  }

  private static AsamanException unusableKey(Path file, String cause) {
    return AsamanException.badFile(
        file, Message.of("the file is not a usable key", SUPPORTED_KEYS_HINT).withCause(cause));
  }

  private static Map<String, byte[]> readPemBlocks(Path file) {
    try {
      if (Files.notExists(file)) {
        throw AsamanException.badFile(
            file,
            "key file not found",
            Hint.command("check the path, or create a key with", "asaman", "key", "new", file));
      }
      if (!Files.isRegularFile(file)) {
        throw AsamanException.badFile(
            file,
            "the path is not a regular file",
            Hint.of("pass the path of the key file itself"));
      }
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw unusableKey(file, "it is larger than " + MAX_FILE_BYTES + " bytes");
      }
      return PemCodec.decode(new String(Files.readAllBytes(file), StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  private static SigningKey fromPemBlocks(
      Path file, Map<String, byte[]> blocks, Supplier<char[]> passphrase)
      throws GeneralSecurityException, IOException {
    for (var block : blocks.entrySet()) {
      byte[] content = block.getValue();
      byte[] pkcs8 =
          switch (block.getKey()) {
            case "PRIVATE KEY" -> content;
            case "ENCRYPTED PRIVATE KEY" -> decrypt(file, content, passphrase.get());
            case "EC PRIVATE KEY" -> PrivateKeyConverter.fromSec1(content);
            case "OPENSSH PRIVATE KEY" -> PrivateKeyConverter.fromOpenSsh(content);
            default -> new byte[0]; // Skip public keys and curve parameters.
          };
      if (pkcs8.length > 0) {
        return fromPkcs8(pkcs8, Optional.ofNullable(blocks.get("PUBLIC KEY")));
      }
    }
    throw new IllegalArgumentException("it contains no private key");
  }

  private static byte[] decrypt(Path file, byte[] encodedKey, char[] passphrase)
      throws IOException {
    EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encodedKey);
    try {
      // Take the cipher name from the parameters. `info.getAlgName()` may give only the generic
      // scheme, PBES2.
      String algorithm = String.valueOf(info.getAlgParameters());
      Cipher cipher = Cipher.getInstance(algorithm);
      cipher.init(
          Cipher.DECRYPT_MODE, createPassphraseKey(algorithm, passphrase), info.getAlgParameters());
      return info.getKeySpec(cipher).getEncoded();
    } catch (GeneralSecurityException e) {
      throw AsamanException.badFile(
          file,
          "wrong passphrase for this key",
          Hint.of("try again, or check the environment variable `ASAMAN_KEY_PASSPHRASE`"));
    }
  }

  /// Decodes a PKCS #8 private key, and pairs it with its public key.
  ///
  /// @param publicKeyBlock the file's `PUBLIC KEY` block, if any. Private keys written by Java need
  ///   it, because they do not embed the public key
  private static SigningKey fromPkcs8(byte[] encodedKey, Optional<byte[]> publicKeyBlock)
      throws GeneralSecurityException {
    boolean isEd25519 = VerifyingKey.startsWith(encodedKey, PrivateKeyConverter.ED25519_PREFIX);
    PrivateKey privateKey =
        KeyFactory.getInstance(isEd25519 ? "Ed25519" : "EC")
            .generatePrivate(new PKCS8EncodedKeySpec(encodedKey));
    if (publicKeyBlock.isPresent()) {
      return new SigningKey(privateKey, VerifyingKey.fromDer(publicKeyBlock.get()));
    }
    return new SigningKey(
        privateKey,
        isEd25519
            ? deriveEd25519PublicKey(Arrays.copyOfRange(encodedKey, 16, 48))
            : extractP256PublicKey(encodedKey));
  }

  /// Computes the public key for an Ed25519 private key. Java has no API for this, so the private
  /// bytes are fed to the key generator as its "random" input.
  private static VerifyingKey deriveEd25519PublicKey(byte[] seed) throws GeneralSecurityException {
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
    return VerifyingKey.fromDer(generator.generateKeyPair().getPublic().getEncoded());
  }

  /// Extracts the public key that is embedded in the last 65 bytes of an encoded P-256 private key.
  private static VerifyingKey extractP256PublicKey(byte[] encodedKey) {
    int start = encodedKey.length - 65;
    if (start < 0 || encodedKey[start] != 4) {
      throw new IllegalArgumentException(VerifyingKey.UNSUPPORTED_KEY_MESSAGE);
    }
    return VerifyingKey.fromDer(
        PrivateKeyConverter.concat(
            VerifyingKey.P256_PREFIX, Arrays.copyOfRange(encodedKey, start, encodedKey.length)));
  }
}
