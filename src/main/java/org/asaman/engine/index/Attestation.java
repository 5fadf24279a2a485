package org.asaman.engine.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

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

  /// @throws AsamanException if the provenance is malformed, or about another file
  static Attestation of(byte[] provenance, DistributionFile file) {
    try {
      JsonNode bundle = JsonMapper.shared().readTree(provenance).at("/attestation_bundles/0");
      if (!bundle.at("/publisher/kind").isString()) {
        throw unusable(file, "names no publisher");
      }
      JsonNode statement = bundle.at("/attestations/0/envelope/statement");
      if (!statement.isMissingNode() && !isAbout(statement.asString(""), file)) {
        throw unusable(file, "is about another file");
      }
      return ofBundle(bundle);
    } catch (JacksonException | IllegalArgumentException _) {
      throw unusable(file, "is malformed");
    }
  }

  private static AsamanException unusable(DistributionFile file, String why) {
    return AsamanException.badFile(file.filename(), "its provenance " + why, "");
  }

  /// The digest decides, or an uploader could shed an attestation by the spelling of a name.
  private static boolean isAbout(String statement, DistributionFile file) {
    JsonNode subjects =
        JsonMapper.shared().readTree(Base64.getMimeDecoder().decode(statement)).path("subject");
    return subjects.size() == 1
        && file.sha256()
            .map(subjects.at("/0/digest/sha256").asString("")::equalsIgnoreCase)
            .orElseGet(
                () -> words(subjects.at("/0/name").asString("")).equals(words(file.filename())));
  }

  /// Signers normalise the project's name, and sort the tags of a wheel.
  private static List<String> words(String filename) {
    return Stream.of(filename.toLowerCase(Locale.ROOT).split("[-_.]+")).sorted().toList();
  }

  private static Attestation ofBundle(JsonNode bundle) {
    String publisher =
        Stream.of("kind", "repository", "email")
            .map(name -> bundle.path("publisher").path(name).asString(""))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(" "));
    Optional<X509Certificate> certificate =
        certificate(bundle.at("/attestations/0/verification_material/certificate").asString(""));
    Optional<String> certified = certificate.flatMap(one -> extension(one, REPOSITORY));
    return new Attestation(
        publisher,
        certified.or(() ->
            Optional.of(publisher)
                .filter(name -> name.matches("Git(Hub|Lab) \\S+"))
                .map(name -> "https://" + name.replace(" ", ".com/"))),
        certified
            .flatMap(_ -> extension(certificate.orElseThrow(), COMMIT))
            .filter(id -> id.matches("[0-9a-f]{40}|[0-9a-f]{64}")));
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
