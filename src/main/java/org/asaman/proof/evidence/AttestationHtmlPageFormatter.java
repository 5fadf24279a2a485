package org.asaman.proof.evidence;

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

/// The page of a folder of evidence: what is there, how to use it with asaman, and the commands
/// that check it without.
///
/// @param folder with the files
/// @param parts of its path below the top
/// @param key of who makes the page
record AttestationHtmlPageFormatter(Path folder, List<String> parts, Optional<VerifyingKey> key) {
  static final String INDEX = "index.html";
  private static final String SUMMARY = SlsaVerificationSummary.WORD + "-";
  private static final String BUILD = SlsaProvenance.Kind.BUILD.word + "-";

  /// @param names of what is in the folder; folders end in a slash
  String of(List<String> names) {
    String title = parts.isEmpty() ? "Rebuilt Python wheels" : String.join(" / ", parts);
    String links =
        names.stream()
            .filter(name -> !name.equals(AttestationFolder.KEYS + "/"))
            .map(name ->
                "<li><a href=\"%s\">%s</a>%s</li>\n"
                    .formatted(
                        escaped(name.endsWith("/") ? name + INDEX : name),
                        escaped(name),
                        what(name)))
            .collect(Collectors.joining());
    String more =
        parts.isEmpty()
            ? key.map(AttestationHtmlPageFormatter::settings).orElse("")
            : names.stream()
                .filter(name -> name.endsWith(InTotoStatement.SUFFIX))
                .map(this::check)
                .collect(Collectors.joining());
    return ClasspathResources.text("proof/evidence/evidence.html")
        .formatted(
            escaped(title),
            SharedHtmlStylesheet.css(),
            "../".repeat(parts.size()) + INDEX,
            parts.isEmpty() ? "" : "<nav><a href=\"../" + INDEX + "\">Parent folder</a></nav>\n",
            escaped(parts.size() == 3 ? parts.getLast() : title),
            links,
            more);
  }

  /// What a statement says, in a few words.
  private String what(String name) {
    if (!name.endsWith(InTotoStatement.SUFFIX)) {
      return "";
    }
    try {
      JsonNode predicate =
          InTotoStatement.readUnverified(Files.readAllBytes(folder.resolve(name))).predicate();
      String result =
          InTotoStatement.stringAt(predicate, "/runDetails/byproducts/0/annotations/result");
      String repository =
          InTotoStatement.stringAt(
              predicate, "/runDetails/byproducts/0/annotations/repository/result");
      return "<br>"
          + (name.startsWith(SUMMARY)
              ? "The published wheel matches its source distribution"
              : name.startsWith(BUILD)
                  ? "How the wheel was built"
                  : "How the wheel was rebuilt. Result: <b>" + escaped(result) + "</b>")
          + (repository.isEmpty() ? "" : ". Repository: <b>" + escaped(repository) + "</b>")
          + (isOwn(name) ? "" : " (signed by another builder)");
    } catch (IOException | AttestationRejectedException _) {
      return "<br>cannot be read";
    }
  }

  private boolean isOwn(String name) {
    return key.filter(own -> name.endsWith("-" + own.shortId() + InTotoStatement.SUFFIX))
        .isPresent();
  }

  private static String settings(VerifyingKey key) {
    return """
    <h3>Use these results</h3>
    <p>If you trust who signed them, add this to your <code>pyproject.toml</code>. asaman then rebuilds only what is missing.</p>
    <pre>[tool.asaman.trust]
    quorum = 1

    [[tool.asaman.trust.builder]]
    name = "..."
    key = "%s"
    evidence = "the address of this page"</pre>
    """
        .formatted(key);
  }

  /// How to check one statement, called `KIND-KEY.sigstore.json`, with cosign.
  private String check(String name) {
    String start = name.replaceFirst("-.*", "-");
    if (!isOwn(name)) {
      return ""; // others publish their keys themselves
    }
    String pem = name.substring(start.length()).replace(InTotoStatement.SUFFIX, ".pem");
    String file =
        start.equals(SUMMARY)
            ? parts.getLast()
            : start.equals(BUILD)
                ? name.replace(InTotoStatement.SUFFIX, AttestationFolder.WHEEL)
                : "--check-claims=false"; // nobody else has the rebuilt wheel
    return """
    <h3>Check %1$s</h3>
    <p>Save these files in a new folder and run the command there: <a href="%1$s" download>statement</a>, <a href="../../../%2$s/%3$s" download>key</a>%4$s.</p>
    <pre>cosign verify-blob-attestation --insecure-ignore-tlog --key %3$s \\
      --type %5$s \\
      --bundle %1$s \\
      %6$s</pre>
    """
        .formatted(
            escaped(name),
            AttestationFolder.KEYS,
            escaped(pem),
            file.startsWith("-")
                ? ""
                : start.equals(SUMMARY)
                    ? ", and the wheel as pip downloads it"
                    : ", and the wheel above",
            start.equals(SUMMARY) ? SlsaVerificationSummary.TYPE : SlsaProvenance.TYPE,
            escaped(file));
  }

  private static String escaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }
}
