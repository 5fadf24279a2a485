package org.asaman.host.index;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.io.function.IOFunction;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Requests and parses a project's page on a package index (the Simple Repository API). The result
/// is empty if the page does not exist. Supported formats:
/// - JSON (PEP 691), with the fields added by PEPs 592, 700, 740 and 792
/// - HTML (PEPs 503 and 629)
/// - plain `--find-links` pages
///
/// Unknown fields are ignored, and entries without a file name or URL are skipped.
record IndexPageReader(
    IndexPageVersionFilter versionFilter, Map<String, String> conditionalHeaders, int maxBytes)
    implements IndexHttpClient.Request<Optional<IndexPageReader.Listing>> {
  /// The files and project status on one index page.
  ///
  /// @param revalidationHeaders headers such as `If-None-Match`, for a later conditional request
  /// @param notModified true if the server responded with 304, in which case `files` is empty
  record Listing(
      List<DistributionFile> files,
      Optional<IndexProjectPage.Status> status,
      Map<String, String> revalidationHeaders,
      boolean notModified) {
    Listing(List<DistributionFile> files, Optional<IndexProjectPage.Status> status) {
      this(files, status, Map.of(), /* notModified= */ false);
    }
  }

  static final int MAX_PAGE_BYTES = 64 << 20;
  private static final String ACCEPT =
      "application/vnd.pypi.simple.v1+json, application/vnd.pypi.simple.v1+html;q=0.2,"
          + " text/html;q=0.01";
  private static final Pattern MEDIA_TYPE_PATTERN =
      Pattern.compile("application/vnd\\.pypi\\.simple\\.v(\\d+)\\+(json|html)");

  private static final Pattern WHEEL_PATH_PATTERN = Pattern.compile("\\.whl/*+$");
  private static final Pattern CHARSET_PATTERN = Pattern.compile("charset\\s*=\\s*\"?([^\\s\";]+)");

  private static final ObjectReader SUBTREE_READER =
      JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  IndexPageReader(IndexPageVersionFilter versionFilter, Map<String, String> conditionalHeaders) {
    this(versionFilter, conditionalHeaders, MAX_PAGE_BYTES);
  }

  @Override
  public boolean handlesStatus(int status) {
    return status == 304 && !conditionalHeaders.isEmpty();
  }

  @Override
  public Map<String, String> requestHeaders() {
    Map<String, String> headers = new HashMap<>(conditionalHeaders);
    headers.putAll(
        Map.of("Accept", ACCEPT, "Accept-Encoding", "gzip", "Cache-Control", "max-age=0"));
    return headers;
  }

  @Override
  public Optional<Listing> read(HttpResponse response) throws IOException {
    if (response.isNotFound()) {
      return Optional.empty();
    }
    if (handlesStatus(response.status())) {
      return Optional.of(
          new Listing(List.of(), Optional.empty(), conditionalHeaders, /* notModified= */ true));
    }
    byte[] body = decompressBody(response).readNBytes(maxBytes + 1);
    if (body.length > maxBytes) {
      throw NetworkErrorClassifier.responseError(
          response.url(),
          ReasonCode.PAGE_TOO_LARGE.with(maxBytes >> 20),
          Message.of("the page is larger than " + (maxBytes >> 20) + " MiB")
              .withDetail("that is asaman's limit for one page of a package index"));
    }
    try {
      String contentType = response.header("Content-Type").orElse("text/html");
      String mediaType = contentType.replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
      Matcher matcher = MEDIA_TYPE_PATTERN.matcher(mediaType);
      if (matcher.matches()) {
        requireSupportedVersion(matcher.group(1));
      } else if (!mediaType.equals("text/html")) {
        throw new InvalidPageException(
            ReasonCode.CONTENT_TYPE.with(mediaType), "unexpected content type '" + mediaType + "'");
      }
      IOFunction<IndexPageVersionFilter, Listing> parser =
          filter ->
              mediaType.endsWith("json")
                  ? parseJson(response.url(), body, filter)
                  : parseHtml(response.url(), body, parseCharset(contentType), filter);
      Listing listing = parser.apply(versionFilter);
      if (!versionFilter.matchesAny(listing.files())) {
        listing = parser.apply(IndexPageVersionFilter.ALL);
      }
      Map<String, String> headers = response.revalidationHeaders(/* maxLength= */ 200);
      return Optional.of(
          new Listing(listing.files(), listing.status(), headers, /* notModified= */ false));
    } catch (IllegalArgumentException | JacksonException e) {
      RuntimeException defect = e instanceof JacksonException ? invalidJson() : e;
      String description = String.valueOf(defect.getMessage());
      throw NetworkErrorClassifier.requestError(
          response.url(),
          ReasonCode.INVALID_PAGE.with(
              defect instanceof InvalidPageException known
                  ? known.reason
                  : new CodedReason.Quote(description)),
          Message.of(
                  "the response is not a valid package index page",
                  Hint.of("check the index URL, which usually ends in `/simple`"))
              .withCause(description));
    }
  }

  private static final class InvalidPageException extends IllegalArgumentException {
    final transient CodedReason reason;

    InvalidPageException(CodedReason reason, String message) {
      super(message);
      this.reason = reason;
    }
  }

  private static InvalidPageException invalidJson() {
    return new InvalidPageException(ReasonCode.INVALID_JSON.with(), "invalid JSON");
  }

  private static InputStream decompressBody(HttpResponse response) throws IOException {
    String encoding = response.header("Content-Encoding").orElse("identity");
    return switch (encoding.toLowerCase(Locale.ROOT)) {
      case "gzip", "x-gzip" -> new GZIPInputStream(response.body());
      case "identity", "" -> response.body();
      default ->
          throw NetworkErrorClassifier.responseError(
              response.url(),
              ReasonCode.CONTENT_ENCODING.with(encoding),
              Message.of("the response has an unsupported content encoding '" + encoding + "'")
                  .withDetail("expected a gzip or uncompressed page from the package index"));
    };
  }

  /// Throws unless the API's major version is 1, since another major version may be incompatible
  /// (PEP 629).
  private static void requireSupportedVersion(String version) {
    String major = version.replaceFirst("\\..*", "");
    if (!major.equals("1")) {
      throw new InvalidPageException(
          ReasonCode.API_VERSION.with(major),
          "unsupported version " + major + " of the simple repository API, expected version 1");
    }
  }

  private static Listing parseHtml(
      URI pageUrl, byte[] body, @Nullable String charset, IndexPageVersionFilter versionFilter)
      throws IOException {
    Document document = Jsoup.parse(new ByteArrayInputStream(body), charset, "");
    Element version = document.selectFirst("meta[name=pypi:repository-version]");
    if (version != null) {
      requireSupportedVersion(version.attr("content"));
    }
    Element base = document.selectFirst("base[href]");
    URI baseUrl =
        base == null ? pageUrl : Urls.resolveLink(pageUrl, base.attr("href")).orElse(pageUrl);
    return new Listing(
        document.select("a[href]").stream()
            .filter(link ->
                !versionFilter.skips(
                    IndexPageVersionFilter.filenameFromUrl(link.attr("href")), link.attr("href")))
            .flatMap(link -> parseHtmlLink(baseUrl, link))
            .toList(),
        parseStatus(
            document.select("meta[name=pypi:project-status]").attr("content"),
            document.select("meta[name=pypi:project-status-reason]").attr("content")));
  }

  /// Returns the charset in a `Content-Type` header, or null to let jsoup detect it from the page.
  private static @Nullable String parseCharset(String contentType) {
    Matcher matcher = CHARSET_PATTERN.matcher(contentType);
    try {
      return matcher.find() && Charset.isSupported(matcher.group(1)) ? matcher.group(1) : null;
    } catch (IllegalCharsetNameException _) {
      return null;
    }
  }

  private static Stream<DistributionFile> parseHtmlLink(URI base, Element link) {
    return resolveLink(base, link.attr("href"))
        .filter(url -> DistributionFile.isValidFileName(Urls.fileName(url)))
        .map(DistributionFile::of)
        .map(file ->
            new DistributionFile(
                file.filename(),
                file.url(),
                file.hashes(),
                attribute(link, "data-upload-time").flatMap(IndexPageReader::parseInstant),
                file.size(),
                attribute(link, "data-requires-python").filter(text -> !text.isBlank()),
                attribute(link, "data-yanked"),
                attribute(link, "data-provenance").flatMap(href -> Urls.resolveLink(base, href)),
                attribute(link, "data-core-metadata")
                    .or(() -> attribute(link, "data-dist-info-metadata"))
                    .map(text -> text.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .flatMap(parts -> DistributionFile.tryParseHash(parts[0], parts[1]))))
        .stream();
  }

  private static Optional<URI> resolveLink(URI base, String href) {
    Optional<URI> url = Urls.resolveLink(base, href);
    if (url.map(Urls::fileName).filter(DistributionFile::isValidFileName).isEmpty()) {
      throwIfWheel(href);
    }
    return url;
  }

  /// Throws if a link that could not be parsed appears to point to a wheel. pip or uv might still
  /// accept the link, so skipping it could hide a wheel that users install.
  private static void throwIfWheel(String href) {
    String path = href.strip().split("[?#]", 2)[0].replaceAll("[\t\r\n]", "");
    if (WHEEL_PATH_PATTERN.matcher(UrlOrPathRequirement.percentDecode(path)).find()) {
      throw new InvalidPageException(
          ReasonCode.INVALID_WHEEL_LINK.with(),
          "it links to a wheel with an invalid file name or URL");
    }
  }

  private static Optional<String> attribute(Element link, String name) {
    return link.hasAttr(name) ? Optional.of(link.attr(name)) : Optional.empty();
  }

  /// Parses a JSON index page, dropping the files of unneeded versions while reading. This keeps
  /// memory use low for projects with thousands of files.
  private static JsonNode readFilteredTree(byte[] body, IndexPageVersionFilter versionFilter) {
    ObjectNode page = JsonMapper.shared().createObjectNode();
    try (JsonParser parser = SUBTREE_READER.createParser(body)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return JsonMapper.shared().readTree(body);
      }
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        if (parser.nextToken() != JsonToken.START_ARRAY || !name.equals("files")) {
          page.set(name, SUBTREE_READER.readTree(parser));
          continue;
        }
        ArrayNode files = page.putArray(name);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          JsonNode entry = SUBTREE_READER.readTree(parser);
          if (!versionFilter.skips(
              stringField(entry, "filename").orElse(""), stringField(entry, "url").orElse(""))) {
            files.add(entry);
          }
        }
      }
      if (parser.nextToken() != null) {
        throw invalidJson();
      }
    }
    return page;
  }

  private static Listing parseJson(URI pageUrl, byte[] body, IndexPageVersionFilter versionFilter) {
    JsonNode json = readFilteredTree(body, versionFilter);
    requireSupportedVersion(json.path("meta").path("api-version").asString("1.0"));
    if (!json.path("files").isArray()) {
      throw new InvalidPageException(ReasonCode.NO_FILE_LIST.with(), "the `files` list is missing");
    }
    return new Listing(
        json.path("files").valueStream().flatMap(entry -> parseJsonEntry(pageUrl, entry)).toList(),
        parseStatus(
            json.at("/project-status/status").asString(""),
            json.at("/project-status/reason").asString("")));
  }

  private static Optional<IndexProjectPage.Status> parseStatus(String marker, String reason) {
    return marker.isEmpty()
        ? Optional.empty()
        : Optional.of(new IndexProjectPage.Status(marker, reason));
  }

  private static Stream<DistributionFile> parseJsonEntry(URI pageUrl, JsonNode entry) {
    Optional<String> name =
        stringField(entry, "filename").filter(DistributionFile::isValidFileName);
    Optional<URI> url = stringField(entry, "url").flatMap(href -> resolveLink(pageUrl, href));
    if (name.isEmpty() || url.isEmpty()) {
      if (entry.has("url")) {
        throwIfWheel(name.orElse(""));
        throwIfWheel(stringField(entry, "url").orElse(""));
      }
      return Stream.empty();
    }
    if (!Urls.fileName(url.get()).equals(name.get())) {
      // pip takes the file name from the entry's "url" field, but uv takes it from the "filename"
      // field. Reject the whole page if the two names differ.
      throw new InvalidPageException(
          ReasonCode.OTHER_FILE_NAME.with(name.get(), Urls.redact(url.get())),
          "the file name " + name.get() + " does not match its URL " + Urls.redact(url.get()));
    }
    return Stream.of(
        new DistributionFile(
            name.get(),
            Urls.withoutFragment(url.get()),
            parseHashes(entry.path("hashes")),
            stringField(entry, "upload-time").flatMap(IndexPageReader::parseInstant),
            parseSize(entry.path("size")),
            stringField(entry, "requires-python"),
            parseYanked(entry.path("yanked")),
            stringField(entry, "provenance").flatMap(href -> Urls.resolveLink(pageUrl, href)),
            parseHashes(entry.path("core-metadata")).stream().findFirst()));
  }

  private static Optional<String> stringField(JsonNode entry, String name) {
    return entry.path(name).stringValueOpt().filter(text -> !text.isBlank());
  }

  private static List<Hash> parseHashes(JsonNode node) {
    List<Hash> hashes = new ArrayList<>();
    for (var entry : node.properties()) {
      entry
          .getValue()
          .stringValueOpt()
          .flatMap(hex -> DistributionFile.tryParseHash(entry.getKey(), hex))
          .ifPresent(hashes::add);
    }
    Collections.sort(hashes);
    return List.copyOf(hashes);
  }

  private static Optional<Instant> parseInstant(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private static OptionalLong parseSize(JsonNode size) {
    return size.canConvertToLong() && size.isIntegralNumber() && size.longValue() >= 0
        ? OptionalLong.of(size.longValue())
        : OptionalLong.empty();
  }

  private static Optional<String> parseYanked(JsonNode yanked) {
    return yanked.isBoolean() && yanked.booleanValue()
        ? Optional.of("")
        : yanked.stringValueOpt().filter(reason -> !reason.isEmpty());
  }
}
