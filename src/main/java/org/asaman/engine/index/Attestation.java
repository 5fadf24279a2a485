package org.asaman.engine.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// What the index states of how a file was published (PEP 740). No signature is checked here.
///
/// @param publisher such as `GitHub psf/requests`
/// @param repository the address in the certificate, or else that of the publisher
/// @param commit the one that started the workflow
public record Attestation(String publisher, Optional<String> repository, Optional<String> commit) {
  /// Sigstore's extensions "Source Repository URI" and "Source Repository Digest".
  private static final String REPOSITORY = "1.3.6.1.4.1.57264.1.12";

  private static final String COMMIT = "1.3.6.1.4.1.57264.1.13";
  private static final int OCTETS = 4;
  private static final int TEXT = 12;

  static Optional<Attestation> of(JsonNode provenance) {
    JsonNode bundle = provenance.at("/attestation_bundles/0");
    if (!bundle.at("/publisher/kind").isString()) {
      return Optional.empty();
    }
    String publisher =
        Stream.of("kind", "repository", "email")
            .map(name -> bundle.path("publisher").path(name).asString(""))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(" "));
    Optional<X509Certificate> certificate =
        certificate(bundle.at("/attestations/0/verification_material/certificate").asString(""));
    Optional<String> certified = certificate.flatMap(one -> extension(one, REPOSITORY));
    return Optional.of(
        new Attestation(
            publisher,
            certified.or(() ->
                Optional.of(publisher)
                    .filter(name -> name.matches("Git(Hub|Lab) \\S+"))
                    .map(name -> "https://" + name.replace(" ", ".com/"))),
            certified
                .flatMap(_ -> extension(certificate.orElseThrow(), COMMIT))
                .filter(id -> id.matches("[0-9a-f]{40}|[0-9a-f]{64}"))));
  }

  private static Optional<X509Certificate> certificate(String base64) {
    try {
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(
                      new ByteArrayInputStream(Base64.getDecoder().decode(base64))));
    } catch (CertificateException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> extension(X509Certificate certificate, String id) {
    return Optional.ofNullable(certificate.getExtensionValue(id))
        .flatMap(value -> inside(value, OCTETS))
        .flatMap(value -> inside(value, TEXT))
        .map(text -> new String(text, UTF_8));
  }

  /// The content of one DER value: a tag, a length of one or more bytes, and the rest.
  private static Optional<byte[]> inside(byte[] value, int tag) {
    if (value.length < 2 || value[0] != tag) {
      return Optional.empty();
    }
    int start = 2 + (value[1] < 0 ? value[1] & 0x7f : 0);
    return start > value.length
        ? Optional.empty()
        : Optional.of(Arrays.copyOfRange(value, start, value.length));
  }
}
