package org.asaman.apps.serve;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// A page of the simple repository API, in one of its two forms.
///
/// @param packed what nearly everybody takes, as gzip has it
/// @param tag tells whether a client has it already
@SuppressWarnings("ArrayRecordComponent") // never compared
record SimpleIndexResponseBody(byte[] packed, String tag) {
  static final String JSON = "application/vnd.pypi.simple.v1+json";
  static final String HTML = "application/vnd.pypi.simple.v1+html";
  static final String OLD_HTML = "text/html; charset=utf-8";

  private static final String VERSION = "1.4";

  private static SimpleIndexResponseBody ofText(String text) {
    byte[] plain = text.getBytes(StandardCharsets.UTF_8);
    return new SimpleIndexResponseBody(
        packed(plain), "\"" + Digest.of(plain).hash().substring(0, 32) + "\"");
  }

  /// @param yanked why files shall be left alone
  static SimpleIndexResponseBody of(
      IndexProjectPage project, Map<DistributionFile, String> yanked, String type) {
    return ofText(type.equals(JSON) ? json(project, yanked) : html(project, yanked));
  }

  /// The page that lists projects.
  static SimpleIndexResponseBody ofAll(List<String> projects, String type) {
    if (type.equals(JSON)) {
      ObjectNode page = page();
      ArrayNode all = page.putArray("projects");
      projects.forEach(name -> all.addObject().put("name", name));
      return ofText(page.toString());
    }
    return ofText(
        html(
            "Projects",
            "",
            projects.stream().map(name -> "<a href=\"%1$s/\">%1$s</a><br>\n".formatted(name))));
  }

  byte[] plain() {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] packed(byte[] plain) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
      gzip.write(plain);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private static Optional<String> yanked(
      DistributionFile file, Map<DistributionFile, String> yanked) {
    return file.yanked().or(() -> Optional.ofNullable(yanked.get(file)));
  }

  private static ObjectNode page() {
    ObjectNode page = JsonMapper.shared().createObjectNode();
    page.putObject("meta").put("api-version", VERSION);
    return page;
  }

  private static String json(IndexProjectPage project, Map<DistributionFile, String> yanked) {
    ObjectNode page = page();
    page.put("name", project.name().value());
    project
        .status()
        .ifPresent(status -> {
          ObjectNode told = page.putObject("project-status").put("status", status.marker());
          if (!status.reason().isEmpty()) {
            told.put("reason", status.reason());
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
      entry.put("url", url(project.name(), file));
      ObjectNode hashes = entry.putObject("hashes");
      file.hashes().forEach(hash -> hashes.put(hash.algorithm(), hash.hex()));
      file.size().ifPresent(size -> entry.put("size", size));
      file.uploadTime().ifPresent(time -> entry.put("upload-time", time.toString()));
      file.requiresPython().ifPresent(pythons -> entry.put("requires-python", pythons));
      file.metadataHash()
          .ifPresent(hash -> entry.putObject("core-metadata").put(hash.algorithm(), hash.hex()));
      file.provenance()
          .flatMap(PackageIndexClient::publicUrl)
          .ifPresent(url -> entry.put("provenance", url.toString()));
      Optional<String> why = yanked(file, yanked);
      if (why.filter(text -> !text.isEmpty()).isPresent()) {
        entry.put("yanked", why.get());
      } else {
        entry.put("yanked", why.isPresent());
      }
    }
    return page.toString();
  }

  private static String html(IndexProjectPage project, Map<DistributionFile, String> yanked) {
    String status =
        project
            .status()
            .map(told ->
                meta("project-status", told.marker())
                    + meta("project-status-reason", told.reason()))
            .orElse("");
    return html(
        project.name().value(),
        status,
        project.files().stream().map(file -> link(project, file, yanked)));
  }

  private static String html(String title, String meta, Stream<String> links) {
    StringBuilder page = new StringBuilder("<!doctype html>\n<html>\n<head>");
    page.append(meta("repository-version", VERSION)).append(meta);
    page.append("<title>").append(escaped(title)).append("</title></head>\n<body>\n");
    links.forEach(page::append);
    return page.append("</body>\n</html>\n").toString();
  }

  private static String meta(String name, String content) {
    return content.isEmpty()
        ? ""
        : "<meta name=\"pypi:" + name + "\" content=\"" + escaped(content) + "\">";
  }

  private static String link(
      IndexProjectPage project, DistributionFile file, Map<DistributionFile, String> yanked) {
    String url = url(project.name(), file);
    String hash =
        file.hashes().stream()
            .max(Comparator.comparing(one -> one.algorithm().equals("sha256")))
            .map(one -> "#" + one.algorithm() + "=" + one.hex())
            .orElse("");
    return "<a href=\""
        + url
        + hash
        + "\""
        + attribute("data-requires-python", file.requiresPython())
        + attribute("data-yanked", yanked(file, yanked))
        + attribute("data-core-metadata", file.metadataHash().map(SimpleIndexResponseBody::pair))
        + attribute(
            "data-provenance",
            file.provenance().flatMap(PackageIndexClient::publicUrl).map(URI::toString))
        + ">"
        + escaped(file.filename())
        + "</a><br>\n";
  }

  private static String pair(Hash hash) {
    return hash.algorithm() + "=" + hash.hex();
  }

  private static String attribute(String name, Optional<String> value) {
    return value.map(text -> " " + name + "=\"" + escaped(text) + "\"").orElse("");
  }

  private static String url(ProjectName project, DistributionFile file) {
    String name = URLEncoder.encode(file.filename(), StandardCharsets.UTF_8).replace("+", "%20");
    return "../../files/" + project.value() + "/" + name;
  }

  /// A text as HTML and XML have it, also within quotes.
  static String escaped(String text) {
    return text.replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }

  /// The form that a client wants most; without a word of the new ones the old one.
  static String type(String accept) {
    return Stream.of(accept.split(","))
        .map(wanted -> wanted.strip().split(";", 2))
        .filter(wanted -> List.of(JSON, HTML, "text/html").contains(wanted[0].strip()))
        .max(Comparator.comparingDouble(SimpleIndexResponseBody::weight))
        .map(wanted -> wanted[0].strip())
        .filter(type -> !type.equals("text/html"))
        .orElse(OLD_HTML);
  }

  private static double weight(String[] wanted) {
    try {
      return wanted.length == 1
          ? 1
          : Double.parseDouble(wanted[1].replaceFirst(".*q=", "").replaceFirst(";.*", "").strip());
    } catch (NumberFormatException _) {
      return 0;
    }
  }
}
