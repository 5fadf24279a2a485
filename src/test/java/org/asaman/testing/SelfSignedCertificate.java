package org.asaman.testing;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A self-signed TLS certificate for 127.0.0.1, generated with the JDK's `keytool`. Tests use it as
/// a server certificate, as a client certificate, and as the trusted CA.
///
/// @param sslContext a context that presents this certificate and trusts no other
/// @param certificateFile a PEM file with only the certificate
/// @param keyAndCertificateFile a PEM file with the private key and the certificate
public record SelfSignedCertificate(
    SSLContext sslContext, Path certificateFile, Path keyAndCertificateFile, Key privateKey) {
  private static final char[] PASSWORD = "changeit".toCharArray();

  public static SelfSignedCertificate create(Path folder)
      throws IOException, GeneralSecurityException {
    Path keyStoreFile = folder.resolve("identity.p12");
    runCommand(
        Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
        "-genkeypair",
        "-alias",
        "it",
        "-keyalg",
        "RSA",
        "-keysize",
        "2048",
        "-dname",
        "CN=test",
        "-ext",
        "san=ip:127.0.0.1",
        "-validity",
        "3650",
        "-storetype",
        "PKCS12",
        "-keystore",
        keyStoreFile.toString(),
        "-storepass",
        new String(PASSWORD));
    KeyStore keyStore = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(keyStoreFile)) {
      keyStore.load(in, PASSWORD);
    }
    Key privateKey = keyStore.getKey("it", PASSWORD);
    String certificatePem = encodePem("CERTIFICATE", keyStore.getCertificate("it").getEncoded());
    return new SelfSignedCertificate(
        createSslContext(keyStore),
        Files.writeString(folder.resolve("certificate.pem"), "# a comment\n" + certificatePem),
        Files.writeString(
            folder.resolve("identity.pem"),
            encodePem("PRIVATE KEY", privateKey.getEncoded()) + certificatePem),
        privateKey);
  }

  public static String encodePem(String type, byte[] der) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + type + "-----\n" + base64 + "\n-----END " + type + "-----\n";
  }

  private static SSLContext createSslContext(KeyStore keyStore) throws GeneralSecurityException {
    KeyManagerFactory keyManagerFactory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keyManagerFactory.init(keyStore, PASSWORD);
    KeyStore trustStore = KeyStore.getInstance("PKCS12");
    try {
      trustStore.load(null, null);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    trustStore.setCertificateEntry("it", keyStore.getCertificate("it"));
    TrustManagerFactory trustManagerFactory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trustManagerFactory.init(trustStore);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagerFactory.getKeyManagers(), trustManagerFactory.getTrustManagers(), null);
    return context;
  }

  private static void runCommand(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes());
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(output);
    }
  }
}
