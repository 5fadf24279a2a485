package org.asaman.server;

import io.helidon.common.tls.Tls;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// The PEM files that hold a TLS certificate chain and its private key. Both paths may name the
/// same file.
record TlsCertificateAndKeyFiles(Path certificateFile, Path keyFile) {
  private static final Hint CERTIFICATE_HINT =
      Hint.of("pass an X.509 certificate in PEM format with `--tls-cert`");
  private static final Pattern PEM_BLOCK_PATTERN =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  Tls loadTlsConfig() {
    List<X509Certificate> chain = readCertificateChain();
    if (chain.isEmpty()) {
      throw AsamanException.badFile(
          certificateFile, "the file contains no TLS certificate", CERTIFICATE_HINT);
    }
    return Tls.builder().privateKey(readPrivateKey()).privateKeyCertChain(chain).build();
  }

  private List<X509Certificate> readCertificateChain() {
    String text =
        readPemBlocks(certificateFile)
            .filter(block -> block.group(1).equals("CERTIFICATE"))
            .map(MatchResult::group)
            .collect(Collectors.joining("\n"));
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(text.getBytes(StandardCharsets.US_ASCII)))
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (GeneralSecurityException _) {
      throw AsamanException.badFile(
          certificateFile, "the file contains an invalid TLS certificate", CERTIFICATE_HINT);
    }
  }

  private PrivateKey readPrivateKey() {
    MatchResult block =
        readPemBlocks(keyFile)
            .filter(pemBlock -> pemBlock.group(1).endsWith("PRIVATE KEY"))
            .findFirst()
            .orElseThrow(() ->
                AsamanException.badFile(
                    keyFile,
                    "the file contains no private key",
                    Hint.of("pass the PEM file of the TLS key with `--tls-key`")));
    if (block.group(1).equals("PRIVATE KEY")) {
      byte[] keyBytes = Base64.getMimeDecoder().decode(block.group(2).strip());
      for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
        try {
          return KeyFactory.getInstance(algorithm)
              .generatePrivate(new PKCS8EncodedKeySpec(keyBytes));
        } catch (GeneralSecurityException _) {
          // The key does not use this algorithm, so try the next one.
        }
      }
    }
    throw AsamanException.badFile(
        keyFile,
        Message.of("unsupported format of the TLS private key")
            .withCause("expected an unencrypted RSA, EC or EdDSA key in PKCS #8 format")
            .withHints(
                Hint.command(
                    "to convert the key, run",
                    "openssl",
                    "pkcs8",
                    "-topk8",
                    "-nocrypt",
                    "-in",
                    keyFile,
                    "-out",
                    "new.key"),
                Hint.of("then pass `--tls-key new.key`")));
  }

  private static Stream<MatchResult> readPemBlocks(Path file) {
    return ExceptionTranslator.read(
        file,
        () ->
            PEM_BLOCK_PATTERN
                .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                .results());
  }
}
