package org.asaman.evidence;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.resource.ClasspathResources;
import tools.jackson.databind.JsonNode;

/// Renders the `index.html` of an attestation directory: a file list, plus instructions for using
/// the attestations with asaman or cosign.
///
/// @param pathSegments the path of `directory` relative to the attestation root
/// @param authorKey the public key of the builder that publishes the page
record AttestationHtmlPageFormatter(
    Path directory, List<String> pathSegments, Optional<VerifyingKey> authorKey) {
  static final String INDEX_FILE_NAME = "index.html";
  private static final String SUMMARY_PREFIX = SlsaVerificationSummary.FILE_NAME_LABEL + "-";
  private static final String BUILD_PREFIX = SlsaProvenance.BuildType.BUILD.label + "-";

  /// Returns the HTML of the index page.
  ///
  /// @param fileNames the entries to list; directory names end with a slash
  String formatPage(List<String> fileNames) {
    String title =
        pathSegments.isEmpty() ? "Rebuilt Python wheels" : String.join(" / ", pathSegments);
    String links =
        fileNames.stream()
            .filter(fileName -> !fileName.equals(AttestationDirectory.KEYS_DIRECTORY + "/"))
            .map(fileName ->
                "<li><a href=\"%s\">%s</a>%s</li>\n"
                    .formatted(
                        escapeHtml(fileName.endsWith("/") ? fileName + INDEX_FILE_NAME : fileName),
                        escapeHtml(fileName),
                        describeAttestation(fileName)))
            .collect(Collectors.joining());
    String instructionsHtml =
        pathSegments.isEmpty()
            ? authorKey.map(AttestationHtmlPageFormatter::formatTrustInstructions).orElse("")
            : fileNames.stream()
                .filter(fileName -> fileName.endsWith(InTotoStatement.SUFFIX))
                .map(this::formatCosignInstructions)
                .collect(Collectors.joining());
    return ClasspathResources.text("evidence/evidence.html")
        .formatted(
            escapeHtml(title),
            ClasspathResources.text("evidence/base.css"),
            "../".repeat(pathSegments.size()) + INDEX_FILE_NAME,
            pathSegments.isEmpty()
                ? ""
                : "<nav><a href=\"../" + INDEX_FILE_NAME + "\">Parent folder</a></nav>\n",
            escapeHtml(pathSegments.size() == 3 ? pathSegments.getLast() : title),
            links,
            instructionsHtml);
  }

  /// Returns a short HTML description of an attestation file, or an empty string for any other
  /// file.
  private String describeAttestation(String fileName) {
    if (!fileName.endsWith(InTotoStatement.SUFFIX)) {
      return "";
    }
    try {
      JsonNode predicate =
          InTotoStatement.readUnverified(Files.readAllBytes(directory.resolve(fileName)))
              .predicate();
      String result =
          InTotoStatement.stringAt(predicate, "/runDetails/byproducts/0/annotations/result");
      String repositoryResult =
          InTotoStatement.stringAt(
              predicate, "/runDetails/byproducts/0/annotations/repository/result");
      return "<br>"
          + (fileName.startsWith(SUMMARY_PREFIX)
              ? "The published wheel matches its source distribution"
              : fileName.startsWith(BUILD_PREFIX)
                  ? "How the wheel was built"
                  : "How the wheel was rebuilt. Result: <b>" + escapeHtml(result) + "</b>")
          + (repositoryResult.isEmpty()
              ? ""
              : ". Repository: <b>" + escapeHtml(repositoryResult) + "</b>")
          + (hasAuthorKeyId(fileName) ? "" : " (signed by another builder)");
    } catch (IOException | AttestationRejectedException _) {
      return "<br>cannot be read";
    }
  }

  private boolean hasAuthorKeyId(String fileName) {
    return authorKey
        .filter(key -> fileName.endsWith("-" + key.shortId() + InTotoStatement.SUFFIX))
        .isPresent();
  }

  private static String formatTrustInstructions(VerifyingKey authorKey) {
    return """
    <h3>Use these results</h3>
    <p>If you trust who signed them, add this to your <code>pyproject.toml</code>. asaman then rebuilds only what is missing.</p>
    <pre>[tool.asaman.trust]
    quorum = 1

    [[tool.asaman.trust.builder]]
    name = "..."
    key = "%s"
    evidence = "the URL of this page"</pre>
    """
        .formatted(authorKey);
  }

  /// Returns HTML instructions for verifying an attestation with cosign. `fileName` has the form
  /// `KIND-KEYID.sigstore.json`.
  private String formatCosignInstructions(String fileName) {
    String kindPrefix = fileName.replaceFirst("-.*", "-");
    if (!hasAuthorKeyId(fileName)) {
      return ""; // Other builders publish their own public keys.
    }
    String keyFileName =
        fileName.substring(kindPrefix.length()).replace(InTotoStatement.SUFFIX, ".pem");
    String subjectArgument =
        kindPrefix.equals(SUMMARY_PREFIX)
            ? pathSegments.getLast()
            : kindPrefix.equals(BUILD_PREFIX)
                ? fileName.replace(InTotoStatement.SUFFIX, AttestationDirectory.WHEEL_SUFFIX)
                // The rebuilt wheel is not published, so cosign cannot check its hash.
                : "--check-claims=false";
    return """
    <h3>Check %1$s</h3>
    <p>Save these files in a new folder and run the command there: <a href="%1$s" download>statement</a>, <a href="../../../%2$s/%3$s" download>key</a>%4$s.</p>
    <pre>cosign verify-blob-attestation --insecure-ignore-tlog --key %3$s \\
      --type %5$s \\
      --bundle %1$s \\
      %6$s</pre>
    """
        .formatted(
            escapeHtml(fileName),
            AttestationDirectory.KEYS_DIRECTORY,
            escapeHtml(keyFileName),
            subjectArgument.startsWith("-")
                ? ""
                : kindPrefix.equals(SUMMARY_PREFIX)
                    ? ", and the wheel as pip downloads it"
                    : ", and the wheel above",
            kindPrefix.equals(SUMMARY_PREFIX)
                ? SlsaVerificationSummary.PREDICATE_TYPE
                : SlsaProvenance.PREDICATE_TYPE,
            escapeHtml(subjectArgument));
  }

  private static String escapeHtml(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
