package org.asaman.host.index;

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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Who published a wheel or sdist and from which repository, according to its PEP 740 attestation.
/// This class does not verify signatures.
///
/// @param publisher the trusted publisher, such as `GitHub psf/requests`
/// @param repository the repository URL in the signing certificate, or else one derived from the
///   publisher
/// @param commit the commit that triggered the publishing workflow
/// @param workflow the file of that workflow, such as `release.yml`
public record PublisherAttestation(
    String publisher,
    Optional<String> repository,
    Optional<String> commit,
    Optional<String> workflow) {
  // The OIDs of Sigstore's certificate extensions "Source Repository URI" and "Source Repository
  // Digest".
  private static final String REPOSITORY_OID = "1.3.6.1.4.1.57264.1.12";

  private static final String COMMIT_OID = "1.3.6.1.4.1.57264.1.13";
  private static final int DER_OCTET_STRING = 4;
  private static final int DER_UTF8_STRING = 12;
  private static final Message INDEX_FAULT =
      Message.of("the index sent invalid data, which alone is no sign of tampering");

  /// Parses the first attestation in a file's provenance JSON.
  ///
  /// @throws AsamanException if the provenance is malformed or describes another file
  static PublisherAttestation parse(byte[] provenance, DistributionFile file) {
    try {
      JsonNode bundle = JsonMapper.shared().readTree(provenance).at("/attestation_bundles/0");
      if (!bundle.at("/publisher/kind").isString()) {
        throw invalidProvenance(file, "names no publisher", INDEX_FAULT);
      }
      JsonNode statement = bundle.at("/attestations/0/envelope/statement");
      if (!statement.isMissingNode() && !hasSubject(statement.asString(""), file)) {
        throw invalidProvenance(
            file,
            "is about another file",
            Message.of(
                "the index mixed up its records, or the file was replaced after it was signed",
                Hint.of("do not trust this file until the mismatch is explained")));
      }
      return parseBundle(bundle);
    } catch (JacksonException | IllegalArgumentException _) {
      throw invalidProvenance(file, "is malformed", INDEX_FAULT);
    }
  }

  private static AsamanException invalidProvenance(
      DistributionFile file, String reason, Message cause) {
    return AsamanException.badFile(
        file.filename(),
        Message.of(
                "its attestation on the index (PEP 740) " + reason,
                Hint.of("report this to the index's administrator"))
            .withCause(cause)
            .withDetail("without a valid attestation, asaman cannot tell who published the file"),
        Message.of("its provenance " + reason));
  }

  /// Returns true if `file` is the only file that an attestation covers.
  ///
  /// The file is identified by its SHA-256, or by its name if the index lists no SHA-256. The hash
  /// is safer, because an uploader could spell the name differently to make asaman overlook the
  /// attestation.
  ///
  /// @param statement the attestation's JSON payload, in Base64
  private static boolean hasSubject(String statement, DistributionFile file) {
    JsonNode subjects =
        JsonMapper.shared().readTree(Base64.getMimeDecoder().decode(statement)).path("subject");
    return subjects.size() == 1
        && file.sha256()
            .map(subjects.at("/0/digest/sha256").asString("")::equalsIgnoreCase)
            .orElseGet(() ->
                sortedNameParts(subjects.at("/0/name").asString(""))
                    .equals(sortedNameParts(file.filename())));
  }

  /// Splits a file name into sorted, lowercase parts, so that equivalent spellings compare equal.
  /// Attestation tools may rewrite `Foo-1-py3.py2-none-any.whl` as `foo-1-py2.py3-none-any.whl`.
  private static List<String> sortedNameParts(String filename) {
    return Stream.of(filename.toLowerCase(Locale.ROOT).split("[-_.]+")).sorted().toList();
  }

  private static PublisherAttestation parseBundle(JsonNode bundle) {
    String publisher =
        Stream.of("kind", "repository", "email")
            .map(field -> bundle.path("publisher").path(field).asString(""))
            .filter(text -> !text.isEmpty())
            .collect(Collectors.joining(" "));
    Optional<X509Certificate> certificate =
        parseCertificate(
            bundle.at("/attestations/0/verification_material/certificate").asString(""));
    Optional<String> certifiedRepository =
        certificate.flatMap(cert -> readExtension(cert, REPOSITORY_OID));
    return new PublisherAttestation(
        publisher,
        certifiedRepository.or(() ->
            Optional.of(publisher)
                .filter(name -> name.matches("Git(Hub|Lab) \\S+"))
                .map(name -> "https://" + name.replace(" ", ".com/"))),
        certifiedRepository
            .flatMap(_ -> readExtension(certificate.orElseThrow(), COMMIT_OID))
            .filter(commitId -> commitId.matches("[0-9a-f]{40}|[0-9a-f]{64}")),
        // `workflow` is GitHub's name for this field, and `workflow_filepath` is GitLab's.
        Stream.of("workflow", "workflow_filepath")
            .map(field -> bundle.path("publisher").path(field).asString(""))
            .filter(name -> !name.isEmpty())
            .findFirst());
  }

  private static Optional<X509Certificate> parseCertificate(String base64) {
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

  private static Optional<String> readExtension(X509Certificate certificate, String oid) {
    return Optional.ofNullable(certificate.getExtensionValue(oid))
        .flatMap(value -> unwrapDer(value, DER_OCTET_STRING))
        .flatMap(value -> unwrapDer(value, DER_UTF8_STRING))
        .map(bytes -> new String(bytes, UTF_8));
  }

  /// Strips the tag and the length bytes from a DER value. Returns empty if the value has another
  /// tag or is truncated.
  private static Optional<byte[]> unwrapDer(byte[] value, int tag) {
    if (value.length < 2 || value[0] != tag) {
      return Optional.empty();
    }
    int start = 2 + (value[1] < 0 ? value[1] & 0x7f : 0);
    return start > value.length
        ? Optional.empty()
        : Optional.of(Arrays.copyOfRange(value, start, value.length));
  }
}
