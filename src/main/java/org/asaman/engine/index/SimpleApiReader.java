package org.asaman.engine.index;

import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.Urls;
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
import org.asaman.formats.requirements.Hash;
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

/// Gets a page of the simple repository API: JSON (PEP 691, 592, 700, 740 and 792), else HTML (PEP
/// 503, 592, 629), as which any page of links to archives is read. Empty: not found.
///
/// What an entry holds beside that is ignored; an entry without a name or address is left out.
record SimpleApiReader(ReleaseFilter wanted, Map<String, String> conditions, int mostBytes)
    implements IndexTransport.Exchange<Optional<SimpleApiReader.Listing>> {
  /// What a page lists.
  ///
  /// @param validators the headers that ask whether it has changed since
  /// @param unchanged whether the server says only that it has not
  record Listing(
      List<DistributionFile> files,
      Optional<IndexProjectListing.Status> status,
      Map<String, String> validators,
      boolean unchanged) {
    Listing(List<DistributionFile> files, Optional<IndexProjectListing.Status> status) {
      this(files, status, Map.of(), /* unchanged= */ false);
    }
  }

  static final int MOST_BYTES = 64 << 20;
  private static final String ACCEPT =
      "application/vnd.pypi.simple.v1+json, application/vnd.pypi.simple.v1+html;q=0.2,"
          + " text/html;q=0.01";
  private static final Pattern SIMPLE =
      Pattern.compile("application/vnd\\.pypi\\.simple\\.v(\\d+)\\+(json|html)");

  private static final Pattern WHEEL_PATH = Pattern.compile("\\.whl/*+$");
  private static final Pattern CHARSET = Pattern.compile("charset\\s*=\\s*\"?([^\\s\";]+)");

  private static final ObjectReader PART =
      JsonMapper.shared().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  SimpleApiReader(ReleaseFilter wanted, Map<String, String> conditions) {
    this(wanted, conditions, MOST_BYTES);
  }

  @Override
  public boolean takes(int status) {
    return status == 304 && !conditions.isEmpty();
  }

  private static Listing validated(Listing listing, HttpResponse answer) {
    Map<String, String> validators = new HashMap<>();
    Map.of("ETag", "If-None-Match", "Last-Modified", "If-Modified-Since")
        .forEach((stated, asked) ->
            answer
                .header(stated)
                .filter(value -> value.matches("[ -~]{1,200}"))
                .ifPresent(value -> validators.put(asked, value)));
    return new Listing(listing.files(), listing.status(), validators, /* unchanged= */ false);
  }

  @Override
  public Map<String, String> requestHeaders() {
    Map<String, String> headers = new HashMap<>(conditions);
    headers.putAll(
        Map.of("Accept", ACCEPT, "Accept-Encoding", "gzip", "Cache-Control", "max-age=0"));
    return headers;
  }

  @Override
  public Optional<Listing> read(HttpResponse answer) throws IOException {
    if (answer.isNotFound()) {
      return Optional.empty();
    }
    if (takes(answer.status())) {
      return Optional.of(
          new Listing(List.of(), Optional.empty(), conditions, /* unchanged= */ true));
    }
    byte[] body = decoded(answer).readNBytes(mostBytes + 1);
    if (body.length > mostBytes) {
      throw NetworkErrors.requestError(
          answer.url(), "the page is larger than " + (mostBytes >> 20) + " MiB", "");
    }
    try {
      String header = answer.header("Content-Type").orElse("text/html");
      String type = header.replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
      Matcher simple = SIMPLE.matcher(type);
      if (simple.matches()) {
        checkVersion(simple.group(1));
      } else if (!type.equals("text/html")) {
        throw new IllegalArgumentException("its content type is '" + type + "'");
      }
      Listing listing = listing(answer.url(), body, type, header, wanted);
      return Optional.of(
          validated(
              wanted.isMetBy(listing.files())
                  ? listing
                  : listing(answer.url(), body, type, header, ReleaseFilter.ALL),
              answer));
    } catch (IllegalArgumentException | JacksonException e) {
      String why = e instanceof JacksonException ? "not JSON" : e.getMessage();
      throw NetworkErrors.requestError(
          answer.url(), "is not a page of a package index: " + why, "check the index url");
    }
  }

  private static Listing listing(
      URI page, byte[] body, String type, String header, ReleaseFilter wanted) throws IOException {
    return type.endsWith("json")
        ? json(page, body, wanted)
        : html(page, body, charset(header), wanted);
  }

  private static InputStream decoded(HttpResponse answer) throws IOException {
    String coding = answer.header("Content-Encoding").orElse("identity");
    return switch (coding.toLowerCase(Locale.ROOT)) {
      case "gzip", "x-gzip" -> new GZIPInputStream(answer.body());
      case "identity", "" -> answer.body();
      default ->
          throw NetworkErrors.requestError(answer.url(), "sends an unknown encoding '" + coding + "'", "");
    };
  }

  /// PEP 629: another major version may mean anything.
  private static void checkVersion(String version) {
    String major = version.replaceFirst("\\..*", "");
    if (!major.equals("1")) {
      throw new IllegalArgumentException(
          "it is of version " + major + " of the repository API; version 1 is understood");
    }
  }

  private static Listing html(URI page, byte[] body, @Nullable String charset, ReleaseFilter wanted)
      throws IOException {
    Document document = Jsoup.parse(new ByteArrayInputStream(body), charset, "");
    Element version = document.selectFirst("meta[name=pypi:repository-version]");
    if (version != null) {
      checkVersion(version.attr("content"));
    }
    Element base = document.selectFirst("base[href]");
    URI start = base == null ? page : Urls.resolveLink(page, base.attr("href")).orElse(page);
    return new Listing(
        document.select("a[href]").stream()
            .filter(
                link -> !wanted.skips(ReleaseFilter.filename(link.attr("href")), link.attr("href")))
            .flatMap(link -> file(start, link))
            .toList(),
        status(
            document.select("meta[name=pypi:project-status]").attr("content"),
            document.select("meta[name=pypi:project-status-reason]").attr("content")));
  }

  /// Null: as the page itself says.
  private static @Nullable String charset(String contentType) {
    Matcher matcher = CHARSET.matcher(contentType);
    try {
      return matcher.find() && Charset.isSupported(matcher.group(1)) ? matcher.group(1) : null;
    } catch (IllegalCharsetNameException _) {
      return null;
    }
  }

  private static Stream<DistributionFile> file(URI base, Element link) {
    return address(base, link.attr("href"))
        .filter(url -> DistributionFile.isFileName(Urls.fileName(url)))
        .map(DistributionFile::of)
        .map(file ->
            new DistributionFile(
                file.filename(),
                file.url(),
                file.hashes(),
                attribute(link, "data-upload-time").flatMap(SimpleApiReader::instant),
                file.size(),
                attribute(link, "data-requires-python").filter(text -> !text.isBlank()),
                attribute(link, "data-yanked"),
                attribute(link, "data-provenance").flatMap(href -> Urls.resolveLink(base, href)),
                attribute(link, "data-core-metadata")
                    .or(() -> attribute(link, "data-dist-info-metadata"))
                    .map(text -> text.split("=", 2))
                    .filter(parts -> parts.length == 2)
                    .flatMap(parts -> DistributionFile.hash(parts[0], parts[1]))))
        .stream();
  }

  private static Optional<URI> address(URI base, String href) {
    Optional<URI> url = Urls.resolveLink(base, href);
    if (url.map(Urls::fileName).filter(DistributionFile::isFileName).isEmpty()) {
      refuseWheel(href);
    }
    return url;
  }

  /// A wheel is never left out silently: installers follow more kinds of link than asaman does.
  private static void refuseWheel(String href) {
    String path = href.strip().split("[?#]", 2)[0].replaceAll("[\t\r\n]", "");
    if (WHEEL_PATH.matcher(Urls.decode(path.replaceAll("%(?!\\p{XDigit}{2})", "%25"))).find()) {
      throw new IllegalArgumentException("it links to a wheel by an invalid name or address");
    }
  }

  private static Optional<String> attribute(Element link, String name) {
    return link.hasAttr(name) ? Optional.of(link.attr(name)) : Optional.empty();
  }

  /// Reads one entry at a time, so that those of other releases never fill memory.
  private static JsonNode tree(byte[] body, ReleaseFilter wanted) {
    ObjectNode page = JsonMapper.shared().createObjectNode();
    try (JsonParser parser = PART.createParser(body)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return JsonMapper.shared().readTree(body);
      }
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        if (parser.nextToken() != JsonToken.START_ARRAY || !name.equals("files")) {
          page.set(name, PART.readTree(parser));
          continue;
        }
        ArrayNode files = page.putArray(name);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          JsonNode entry = PART.readTree(parser);
          if (!wanted.skips(text(entry, "filename").orElse(""), text(entry, "url").orElse(""))) {
            files.add(entry);
          }
        }
      }
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("not JSON");
      }
    }
    return page;
  }

  private static Listing json(URI page, byte[] body, ReleaseFilter wanted) {
    JsonNode json = tree(body, wanted);
    checkVersion(json.path("meta").path("api-version").asString("1.0"));
    if (!json.path("files").isArray()) {
      throw new IllegalArgumentException("it lists no files");
    }
    return new Listing(
        json.path("files").valueStream().flatMap(entry -> file(page, entry)).toList(),
        status(
            json.at("/project-status/status").asString(""),
            json.at("/project-status/reason").asString("")));
  }

  private static Optional<IndexProjectListing.Status> status(String word, String reason) {
    return word.isEmpty() ? Optional.empty() : Optional.of(new IndexProjectListing.Status(word, reason));
  }

  private static Stream<DistributionFile> file(URI page, JsonNode entry) {
    Optional<String> name = text(entry, "filename").filter(DistributionFile::isFileName);
    Optional<URI> url = text(entry, "url").flatMap(href -> address(page, href));
    if (name.isEmpty() || url.isEmpty()) {
      if (entry.has("url")) {
        refuseWheel(name.orElse(""));
        refuseWheel(text(entry, "url").orElse(""));
      }
      return Stream.empty();
    }
    if (!Urls.fileName(url.get()).equals(name.get())) {
      // pip goes by the address, uv by the name.
      throw new IllegalArgumentException("it lists " + name.get() + " at " + Urls.redact(url.get()));
    }
    return Stream.of(
        new DistributionFile(
            name.get(),
            Urls.withoutFragment(url.get()),
            hashes(entry.path("hashes")),
            text(entry, "upload-time").flatMap(SimpleApiReader::instant),
            size(entry.path("size")),
            text(entry, "requires-python"),
            yanked(entry.path("yanked")),
            text(entry, "provenance").flatMap(href -> Urls.resolveLink(page, href)),
            hashes(entry.path("core-metadata")).stream().findFirst()));
  }

  private static Optional<String> text(JsonNode entry, String name) {
    return entry.path(name).stringValueOpt().filter(text -> !text.isBlank());
  }

  private static List<Hash> hashes(JsonNode hashes) {
    List<Hash> found = new ArrayList<>();
    for (var entry : hashes.properties()) {
      entry
          .getValue()
          .stringValueOpt()
          .flatMap(hex -> DistributionFile.hash(entry.getKey(), hex))
          .ifPresent(found::add);
    }
    Collections.sort(found);
    return List.copyOf(found);
  }

  private static Optional<Instant> instant(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private static OptionalLong size(JsonNode size) {
    return size.canConvertToLong() && size.isIntegralNumber() && size.longValue() >= 0
        ? OptionalLong.of(size.longValue())
        : OptionalLong.empty();
  }

  private static Optional<String> yanked(JsonNode yanked) {
    return yanked.isBoolean() && yanked.booleanValue()
        ? Optional.of("")
        : yanked.stringValueOpt().filter(reason -> !reason.isEmpty());
  }
}
