package org.asaman.engine.index.http;

import org.asaman.engine.host.concurrent.OnceMap;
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
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.FolderListing;

/// Certificates and keys as pip and OpenSSL keep them: PEM files.
final class PemCertificates {
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA )?PRIVATE KEY-----([^-]*)-----END");
  private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

  /// The parsed certificates by their PEM text. A run opens several clients, and parsing is slow.
  private static final OnceMap<String, List<Certificate>> PARSED = new OnceMap<>();

  private PemCertificates() {}

  /// Checks servers against these authorities.
  static X509ExtendedTrustManager checker(List<Certificate> authorities) {
    try {
      KeyStore store = emptyStore();
      for (Certificate certificate : authorities) {
        store.setCertificateEntry("authority-" + store.size(), certificate);
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("every Java platform takes a store of certificates", e);
    }
  }

  static List<Certificate> of(Path fileOrFolder) {
    String text = read(fileOrFolder, () -> texts(fileOrFolder));
    return PARSED.get(
        text, () -> read(fileOrFolder, () -> List.copyOf(certificates(fileOrFolder, text))));
  }

  static Path write(List<Certificate> certificates, Path file) {
    try {
      List<String> lines = new ArrayList<>();
      for (Certificate certificate : certificates) {
        lines.add("-----BEGIN CERTIFICATE-----");
        lines.add(
            Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded()));
        lines.add("-----END CERTIFICATE-----");
      }
      return Files.write(file, lines);
    } catch (IOException e) {
      throw AsamanException.badFile(file, "cannot be written", e, "");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a certificate that was read can be written", e);
    }
  }

  /// The client's certificate chain and its unencrypted private key, from one file.
  static KeyManager[] identity(Path file) {
    return read(
        file,
        () -> {
          KeyStore store = emptyStore();
          char[] noPassword = {};
          store.setKeyEntry(
              "client",
              privateKey(file),
              noPassword,
              certificates(file, texts(file)).toArray(Certificate[]::new));
          KeyManagerFactory factory =
              KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
          factory.init(store, noPassword);
          return factory.getKeyManagers();
        });
  }

  private interface Reading<T> {
    T get() throws GeneralSecurityException, IOException;
  }

  private static <T> T read(Path file, Reading<T> reading) {
    try {
      return reading.get();
    } catch (IOException _) {
      throw AsamanException.badFile(
          file, "cannot be read", "cert and client-cert must name files in PEM form");
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw AsamanException.badFile(
          file, "is not usable as certificates: " + e.getMessage(), "name a file in PEM form");
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static Collection<? extends Certificate> certificates(Path fileOrFolder, String text)
      throws GeneralSecurityException {
    StringBuilder found = new StringBuilder();
    CERTIFICATE.matcher(text).results().forEach(block -> found.append(block.group()).append('\n'));
    if (found.isEmpty()) {
      throw AsamanException.badFile(
          fileOrFolder, "holds no certificate", "name a file in PEM form");
    }
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(
            new ByteArrayInputStream(found.toString().getBytes(StandardCharsets.US_ASCII)));
  }

  private static String texts(Path fileOrFolder) throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : files(fileOrFolder)) {
      all.append(text(file)).append('\n');
    }
    return all.toString();
  }

  private static List<Path> files(Path fileOrFolder) throws IOException {
    if (!Files.isDirectory(fileOrFolder)) {
      return List.of(fileOrFolder);
    }
    return FolderListing.list(fileOrFolder).stream().filter(Files::isRegularFile).toList();
  }

  private static String text(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static PrivateKey privateKey(Path file) throws GeneralSecurityException, IOException {
    Matcher block = KEY.matcher(text(file));
    if (!block.find()) {
      throw AsamanException.badFile(
          file,
          "holds no unencrypted private key",
          "convert it with 'openssl pkcs8 -topk8 -nodes' and put key and certificate into one file");
    }
    byte[] content = Base64.getMimeDecoder().decode(block.group(2));
    byte[] key = block.group(1) == null ? content : wrapped(content);
    for (String algorithm : KEY_ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key));
      } catch (InvalidKeySpecException _) {
        // Not of this algorithm.
      }
    }
    throw AsamanException.badFile(
        file, "holds a private key of an unknown kind", "use RSA, EC or EdDSA");
  }

  /// An RSA key of the old form (PKCS #1) in the form that the Java platform reads: PKCS #8, RFC
  /// 5958 section 2. Every such key has a length of two bytes.
  private static byte[] wrapped(byte[] rsa) {
    String header =
        "3082%04x020100300d06092a864886f70d01010105000482%04x"
            .formatted(22 + rsa.length, rsa.length);
    return ByteBuffer.allocate(26 + rsa.length)
        .put(HexFormat.of().parseHex(header))
        .put(rsa)
        .array();
  }
}
