package org.asaman.host.index.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.evidence.PemCodec;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.concurrent.ComputeOnceMap;

/// Reads and writes certificates, and reads private keys, in the PEM format that pip and OpenSSL
/// use.
final class PemCertificates {
  private static final Hint PEM_HINT =
      Hint.of("check that `SSL_CERT_FILE`, or pip's `cert` or `client-cert`, names a PEM file");
  private static final Pattern CERTIFICATE_PATTERN =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");
  private static final Pattern PRIVATE_KEY_PATTERN =
      Pattern.compile("-----BEGIN (RSA )?PRIVATE KEY-----([^-]*)-----END");
  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

  /// Caches parsed certificates by their PEM text, because parsing is slow and a run creates
  /// several HTTP clients.
  private static final ComputeOnceMap<String, List<Certificate>> PARSE_CACHE =
      new ComputeOnceMap<>();

  private PemCertificates() {}

  static KeyStore toTrustStore(List<Certificate> caCertificates) {
    try {
      KeyStore keyStore = createKeyStore();
      for (Certificate certificate : caCertificates) {
        keyStore.setCertificateEntry("authority-" + keyStore.size(), certificate);
      }
      return keyStore;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("every Java platform takes a store of certificates", e);
    }
  }

  static List<Certificate> load(Path fileOrFolder) {
    String text = translateErrors(fileOrFolder, () -> readAllText(fileOrFolder));
    return PARSE_CACHE.get(
        text,
        () ->
            translateErrors(
                fileOrFolder, () -> List.copyOf(parseCertificates(fileOrFolder, text))));
  }

  static Path write(List<Certificate> certificates, Path file) {
    try {
      StringBuilder text = new StringBuilder();
      for (Certificate certificate : certificates) {
        text.append(PemCodec.encode("CERTIFICATE", certificate.getEncoded()));
      }
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw AsamanException.badFile(
          file,
          "failed to write the CA certificates",
          e,
          Hint.of("check that the directory is writable"));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a certificate that was read can be written", e);
    }
  }

  /// Loads a client certificate chain and its unencrypted private key from one PEM file.
  static KeyStore loadKeyStore(Path file) {
    return translateErrors(
        file,
        () -> {
          KeyStore keyStore = createKeyStore();
          char[] noPassword = {};
          keyStore.setKeyEntry(
              "client",
              readPrivateKey(file),
              noPassword,
              parseCertificates(file, readAllText(file)).toArray(Certificate[]::new));
          return keyStore;
        });
  }

  private interface ReadOperation<T> {
    T get() throws GeneralSecurityException, IOException;
  }

  private static <T> T translateErrors(Path file, ReadOperation<T> operation) {
    try {
      return operation.get();
    } catch (IOException e) {
      throw AsamanException.badFile(
          file,
          Message.of("failed to read the certificate file", PEM_HINT)
              .withDetail(ProblemFormatter.describe(e)));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw AsamanException.badFile(
          file,
          Message.of("invalid certificate file", PEM_HINT)
              .withCause(String.valueOf(e.getMessage())));
    }
  }

  private static KeyStore createKeyStore() throws GeneralSecurityException, IOException {
    KeyStore keyStore = KeyStore.getInstance("PKCS12");
    keyStore.load(null, null);
    return keyStore;
  }

  private static Collection<? extends Certificate> parseCertificates(Path fileOrFolder, String text)
      throws GeneralSecurityException {
    StringBuilder pemBlocks = new StringBuilder();
    CERTIFICATE_PATTERN
        .matcher(text)
        .results()
        .forEach(block -> pemBlocks.append(block.group()).append('\n'));
    if (pemBlocks.isEmpty()) {
      throw AsamanException.badFile(
          fileOrFolder,
          Message.of("no certificate found", PEM_HINT)
              .withDetail("expected a block that starts with -----BEGIN CERTIFICATE-----"));
    }
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(
            new ByteArrayInputStream(pemBlocks.toString().getBytes(StandardCharsets.US_ASCII)));
  }

  private static String readAllText(Path fileOrFolder) throws IOException {
    StringBuilder combinedText = new StringBuilder();
    for (Path file : listFiles(fileOrFolder)) {
      combinedText.append(readText(file)).append('\n');
    }
    return combinedText.toString();
  }

  private static List<Path> listFiles(Path fileOrFolder) throws IOException {
    if (!Files.isDirectory(fileOrFolder)) {
      return List.of(fileOrFolder);
    }
    return DirectoryLister.list(fileOrFolder).stream().filter(Files::isRegularFile).toList();
  }

  private static String readText(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static PrivateKey readPrivateKey(Path file) throws GeneralSecurityException, IOException {
    Matcher block = PRIVATE_KEY_PATTERN.matcher(readText(file));
    if (!block.find()) {
      throw AsamanException.badFile(
          file,
          "the client certificate file has no unencrypted private key",
          Hint.of("decrypt the key with `openssl pkcs8 -topk8 -nocrypt`"),
          Hint.of("put both the key and the certificate into this file"));
    }
    byte[] content = Base64.getMimeDecoder().decode(block.group(2));
    byte[] pkcs8Key = block.group(1) == null ? content : toPkcs8(content);
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8Key));
      } catch (InvalidKeySpecException _) {
        // The key is not of this type, so try the next algorithm.
      }
    }
    throw AsamanException.badFile(
        file,
        "the client certificate's private key has an unsupported type",
        Hint.of("use an RSA, EC or EdDSA key"));
  }

  /// Converts an RSA key from PKCS #1 to PKCS #8 (RFC 5958, section 2), the format that Java reads,
  /// by prepending a DER header. The header has two-byte length fields, which suits RSA keys of
  /// every practical size.
  private static byte[] toPkcs8(byte[] pkcs1Key) {
    String header =
        "3082%04x020100300d06092a864886f70d01010105000482%04x"
            .formatted(22 + pkcs1Key.length, pkcs1Key.length);
    return ByteBuffer.allocate(26 + pkcs1Key.length)
        .put(HexFormat.of().parseHex(header))
        .put(pkcs1Key)
        .array();
  }
}
