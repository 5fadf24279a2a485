package org.asaman.server;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.http.Urls;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A rendered page of the simple repository API, as HTML or JSON. The body is stored compressed,
/// because nearly all clients accept gzip.
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record SimpleIndexResponseBody(byte[] gzippedBody, String etag) {
  static final String JSON_CONTENT_TYPE = "application/vnd.pypi.simple.v1+json";
  static final String HTML_CONTENT_TYPE = "application/vnd.pypi.simple.v1+html";
  static final String LEGACY_HTML_CONTENT_TYPE = "text/html; charset=utf-8";

  private static final String API_VERSION = "1.4";

  private static SimpleIndexResponseBody ofText(String text) {
    byte[] uncompressedBody = text.getBytes(StandardCharsets.UTF_8);
    return new SimpleIndexResponseBody(
        compress(uncompressedBody),
        "\"" + Digest.of(uncompressedBody).hash().substring(0, 32) + "\"");
  }

  /// Renders the page that lists a project's files.
  ///
  /// @param yankReasons additional files to mark as yanked, each with the reason to show
  static SimpleIndexResponseBody renderProjectPage(
      IndexProjectPage project, Map<DistributionFile, String> yankReasons, String contentType) {
    return ofText(
        contentType.equals(JSON_CONTENT_TYPE)
            ? renderJson(project, yankReasons)
            : renderHtml(project, yankReasons));
  }

  /// Renders the index's root page, which lists the project names.
  static SimpleIndexResponseBody renderProjectList(List<String> projects, String contentType) {
    if (contentType.equals(JSON_CONTENT_TYPE)) {
      ObjectNode page = createJsonPage();
      ArrayNode projectsJson = page.putArray("projects");
      projects.forEach(name -> projectsJson.addObject().put("name", name));
      return ofText(page.toString());
    }
    return ofText(
        renderHtml(
            "Projects",
            "",
            projects.stream().map(name -> "<a href=\"%1$s/\">%1$s</a><br>\n".formatted(name))));
  }

  byte[] decompress() {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(gzippedBody))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] compress(byte[] uncompressedBody) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(uncompressedBody);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private static Optional<String> findYankReason(
      DistributionFile file, Map<DistributionFile, String> yankReasons) {
    return file.yanked().or(() -> Optional.ofNullable(yankReasons.get(file)));
  }

  private static ObjectNode createJsonPage() {
    ObjectNode page = JsonMapper.shared().createObjectNode();
    page.putObject("meta").put("api-version", API_VERSION);
    return page;
  }

  private static String renderJson(
      IndexProjectPage project, Map<DistributionFile, String> yankReasons) {
    ObjectNode page = createJsonPage();
    page.put("name", project.name().value());
    project
        .status()
        .ifPresent(status -> {
          ObjectNode statusJson = page.putObject("project-status").put("status", status.marker());
          if (!status.reason().isEmpty()) {
            statusJson.put("reason", status.reason());
          }
        });
    ArrayNode versions = page.putArray("versions");
    project.files().stream()
        .flatMap(file -> file.version(project.name()).stream())
        .distinct()
        .sorted()
        .map(Version::toString)
        .forEach(versions::add);
    ArrayNode files = page.putArray("files");
    for (DistributionFile file : project.files()) {
      ObjectNode entry = files.addObject().put("filename", file.filename());
      entry.put("url", buildDownloadUrl(project.name(), file));
      ObjectNode hashes = entry.putObject("hashes");
      file.hashes().forEach(hash -> hashes.put(hash.algorithm(), hash.hex()));
      file.size().ifPresent(size -> entry.put("size", size));
      file.uploadTime().ifPresent(time -> entry.put("upload-time", time.toString()));
      file.requiresPython()
          .ifPresent(requiresPython -> entry.put("requires-python", requiresPython));
      file.metadataHash()
          .ifPresent(hash -> entry.putObject("core-metadata").put(hash.algorithm(), hash.hex()));
      file.provenance()
          .flatMap(PackageIndexClient::publicUrl)
          .ifPresent(url -> entry.put("provenance", url.toString()));
      Optional<String> yankReason = findYankReason(file, yankReasons);
      if (yankReason.filter(text -> !text.isEmpty()).isPresent()) {
        entry.put("yanked", yankReason.get());
      } else {
        entry.put("yanked", yankReason.isPresent());
      }
    }
    return page.toString();
  }

  private static String renderHtml(
      IndexProjectPage project, Map<DistributionFile, String> yankReasons) {
    String status =
        project
            .status()
            .map(projectStatus ->
                renderMetaTag("project-status", projectStatus.marker())
                    + renderMetaTag("project-status-reason", projectStatus.reason()))
            .orElse("");
    return renderHtml(
        project.name().value(),
        status,
        project.files().stream().map(file -> renderFileLink(project, file, yankReasons)));
  }

  private static String renderHtml(String title, String metaTags, Stream<String> links) {
    StringBuilder page = new StringBuilder("<!doctype html>\n<html>\n<head>");
    page.append(renderMetaTag("repository-version", API_VERSION)).append(metaTags);
    page.append("<title>").append(escapeHtml(title)).append("</title></head>\n<body>\n");
    links.forEach(page::append);
    return page.append("</body>\n</html>\n").toString();
  }

  private static String renderMetaTag(String name, String content) {
    return content.isEmpty()
        ? ""
        : "<meta name=\"pypi:" + name + "\" content=\"" + escapeHtml(content) + "\">";
  }

  private static String renderFileLink(
      IndexProjectPage project, DistributionFile file, Map<DistributionFile, String> yankReasons) {
    String url = buildDownloadUrl(project.name(), file);
    String hashFragment =
        file.hashes().stream()
            .max(Comparator.comparing(fileHash -> fileHash.algorithm().equals("sha256")))
            .map(fileHash -> "#" + formatHash(fileHash))
            .orElse("");
    return "<a href=\""
        + url
        + hashFragment
        + "\""
        + renderAttribute("data-requires-python", file.requiresPython())
        + renderAttribute("data-yanked", findYankReason(file, yankReasons))
        + renderAttribute(
            "data-core-metadata", file.metadataHash().map(SimpleIndexResponseBody::formatHash))
        + renderAttribute(
            "data-provenance",
            file.provenance().flatMap(PackageIndexClient::publicUrl).map(URI::toString))
        + ">"
        + escapeHtml(file.filename())
        + "</a><br>\n";
  }

  private static String formatHash(Hash hash) {
    return hash.algorithm() + "=" + hash.hex();
  }

  private static String renderAttribute(String name, Optional<String> value) {
    return value.map(text -> " " + name + "=\"" + escapeHtml(text) + "\"").orElse("");
  }

  private static String buildDownloadUrl(ProjectName project, DistributionFile file) {
    return "../../files/" + project.value() + "/" + Urls.encode(file.filename());
  }

  /// Escapes text for use in HTML or XML, including inside double-quoted attributes.
  static String escapeHtml(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  /// Returns the supported content type that an `Accept` header prefers. Defaults to `text/html`.
  static String negotiateContentType(String acceptHeader) {
    return Stream.of(acceptHeader.split(","))
        .map(mediaRange -> mediaRange.strip().split(";", 2))
        .filter(mediaRange ->
            List.of(JSON_CONTENT_TYPE, HTML_CONTENT_TYPE, "text/html")
                .contains(mediaRange[0].strip()))
        .max(Comparator.comparingDouble(SimpleIndexResponseBody::parseQualityValue))
        .map(mediaRange -> mediaRange[0].strip())
        .filter(contentType -> !contentType.equals("text/html"))
        .orElse(LEGACY_HTML_CONTENT_TYPE);
  }

  private static double parseQualityValue(String[] mediaRange) {
    try {
      return mediaRange.length == 1
          ? 1
          : Double.parseDouble(
              mediaRange[1].replaceFirst(".*q=", "").replaceFirst(";.*", "").strip());
    } catch (NumberFormatException _) {
      return 0;
    }
  }
}
