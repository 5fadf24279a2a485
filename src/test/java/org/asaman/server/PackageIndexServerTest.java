package org.asaman.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelFileOrigin;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.testing.FakeIndex;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests the package index of `asaman serve` over HTTP. Verification results are faked, so no build
/// runs.
final class PackageIndexServerTest {
  private static final String CLEAN_WHEEL = "tool-1.0-py3-none-any.whl";
  private static final String TAMPERED_WHEEL = "tool-2.0-py3-none-any.whl";
  private static final String SDIST = "tool-3.0.tar.gz";
  private static final byte[] CONTENT = "0123456789".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path tempDir;
  private final FakeIndex upstreamIndex = new FakeIndex();
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final List<Message> warnings = new CopyOnWriteArrayList<>();
  private WheelVerificationDatabase database;
  private PackageIndexServer server;
  private volatile Instant now = Instant.now();

  /// A fake executor that picks each verification result from the wheel's name, without running a
  /// build.
  private record FakeJobExecutor(PackageIndexClient index) implements BuildAndVerifyJobExecutor {
    @Override
    public Version pythonVersion() {
      return Version.parse("3.11");
    }

    @Override
    public List<DistributionFile> selectInstallableFiles(DependencyToVerify dependency) {
      ProjectName name = dependency.release().name();
      return index.findProject(name).stream()
          .flatMap(project -> project.files().stream())
          .filter(file -> file.version(name).equals(Optional.of(dependency.release().version())))
          .limit(1)
          .toList();
    }

    @Override
    public WheelVerificationResult verify(StoredWheelVerification wheel) {
      if (wheel.project().equals("foreign")) {
        return WheelVerificationResult.unknown(wheel.fileId(), "is for another system")
            .withQuickCheck(
                Optional.of(
                    new QuickVerificationResult(
                        wheel.version().equals("1.0")
                            ? List.of()
                            : List.of(
                                new VerificationFinding(
                                    FindingType.ADDED_FILE, "extra.py", true, false, List.of())),
                        List.of(
                            new WheelFileOrigin(
                                "fast.pyd", WheelFileOrigin.Kind.MACHINE_CODE, Optional.empty())),
                        false)));
      }
      boolean isTampered = wheel.filename().equals(TAMPERED_WHEEL);
      return WheelVerificationResult.of(
          wheel.fileId(),
          WheelToSdistComparisonResult.of(
              isTampered ? WheelMatchLevel.DIFFERS : WheelMatchLevel.MATCH,
              isTampered ? "installs <b>more</b>" : ""));
    }

    @Override
    public WheelVerificationResult checkQuickly(WheelName wheel, String sha256) {
      boolean isTampered = wheel.fileName().equals(TAMPERED_WHEEL);
      return WheelVerificationResult.of(
          DistributionFileId.of(wheel.release()),
          WheelToSdistComparisonResult.of(
              isTampered ? WheelMatchLevel.DIFFERS : WheelMatchLevel.MATCH,
              isTampered ? "has an added line" : ""));
    }

    @Override
    public Path build(StoredWheelVerification source, Path outputDir) {
      try {
        return Files.write(outputDir.resolve("tool-3.0-py3-none-any.whl"), CONTENT);
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }
  }

  private void startServer(UnverifiedWheelServingPolicy policy) {
    upstreamIndex.add("tool", CLEAN_WHEEL, CONTENT, Map.of("upload-time", "2024-03-01T00:00:00Z"));
    upstreamIndex.add("tool", TAMPERED_WHEEL, "other".getBytes(StandardCharsets.US_ASCII));
    upstreamIndex.add("tool", SDIST, new byte[] {3}, Map.of("requires-python", ">=3.8"));
    PackageIndexClient index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT,
            () -> IndexConfiguration.of(upstreamIndex.indexUrl()),
            Map.of());
    database = WheelVerificationDatabase.open(tempDir.resolve("asaman.db").toString(), false);
    server =
        new PackageIndexServer(
            new PackageIndexServer.ListenOptions(
                "127.0.0.1", 0, Optional.empty(), Optional.empty()),
            new VerificationPolicy(WheelMatchLevel.COMPILED, VerificationConfig.NONE),
            policy,
            new PackageIndexServer.Dependencies(
                database,
                new FakeJobExecutor(index),
                index,
                DiskCacheStore.open(tempDir.resolve("store")),
                tempDir.resolve("evidence"),
                "asaman 1",
                2,
                () -> now,
                log::add,
                warnings::add));
  }

  /// Queues versions 1.0, 2.0 and 3.0 of `tool` for verification, and waits for the server to
  /// process them.
  private void verifyAllReleases() throws Exception {
    for (String version : List.of("1.0", "2.0", "3.0")) {
      List<String> queuedHashes =
          server.enqueue(org.asaman.formats.requirements.Requirement.parse("tool==" + version), 1);
      for (int i = 0; i < 600 && database.isRunningOrDue(queuedHashes.getFirst()); i++) {
        Thread.sleep(50);
      }
    }
    now = now.plusSeconds(10); // Advance the clock so that cached pages show the new results.
  }

  @AfterEach
  void tearDown() {
    server.close();
    database.close();
    upstreamIndex.close();
    client.close();
  }

  private HttpRequest.Builder newRequest(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path));
  }

  private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private HttpResponse<byte[]> get(String path, String... headers) throws Exception {
    return send(headers.length == 0 ? newRequest(path) : newRequest(path).headers(headers));
  }

  private static String readBody(HttpResponse<byte[]> response) {
    return new String(response.body(), StandardCharsets.UTF_8);
  }

  private JsonNode fetchProjectPage() throws Exception {
    return JsonMapper.shared()
        .readTree(get("/simple/tool/", "Accept", "application/vnd.pypi.simple.v1+json").body());
  }

  private SortedMap<String, String> fetchYankReasons() throws Exception {
    SortedMap<String, String> reasonsByFileName = new TreeMap<>();
    fetchProjectPage()
        .path("files")
        .forEach(file ->
            reasonsByFileName.put(
                file.path("filename").asString(), file.path("yanked").asString("")));
    return reasonsByFileName;
  }

  @Test
  void proxiesPagesAndFilesFromUpstreamIndex() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    JsonNode file = fetchProjectPage().path("files").path(0);
    assertThat(file.path("filename").asString()).isEqualTo(CLEAN_WHEEL);
    assertThat(file.at("/hashes/sha256").asString()).isEqualTo(Digest.of(CONTENT).hash());
    assertThat(file.path("upload-time").asString()).isEqualTo("2024-03-01T00:00:00Z");
    assertThat(fetchProjectPage().at("/meta/api-version").asString()).isEqualTo("1.4");
    assertThat(fetchProjectPage().path("versions").valueStream().map(JsonNode::asString))
        .containsExactly("1.0", "2.0", "3.0");
    for (int attempt = 0; attempt < 2; attempt++) { // The second download is served from the cache.
      assertThat(get("/files/tool/" + CLEAN_WHEEL).body()).isEqualTo(CONTENT);
    }
    assertThat(
            upstreamIndex.requests().stream()
                .filter(request -> request.path().endsWith(CLEAN_WHEEL)))
        .hasSize(1);
  }

  @Test
  void returns304WhenEtagMatches() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    for (String path : List.of("/simple/tool/", "/files/tool/" + CLEAN_WHEEL)) {
      String etag = get(path).headers().firstValue("ETag").orElseThrow();
      assertThat(get(path, "If-None-Match", etag).statusCode()).isEqualTo(304);
      assertThat(get(path, "If-None-Match", "\"x\"").statusCode()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"bytes=2-4 | 234", "bytes=7- | 789", "bytes=-2 | 89", "bytes=5-99 | 56789"})
  void supportsHttpRangeRequests(String rangeAndPart) throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    var _ = get("/files/tool/" + CLEAN_WHEEL);
    String[] parts = rangeAndPart.split(" \\| ");
    HttpResponse<byte[]> response = get("/files/tool/" + CLEAN_WHEEL, "Range", parts[0]);
    assertThat(response.statusCode()).isEqualTo(206);
    assertThat(readBody(response)).isEqualTo(parts[1]);
    assertThat(get("/files/tool/" + CLEAN_WHEEL, "Range", "bytes=10-").statusCode()).isEqualTo(416);
  }

  @Test
  void servesAndLogsTamperedWheelInWarnMode() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    verifyAllReleases();
    assertThat(fetchYankReasons().values()).containsOnly("false");
    assertThat(get("/files/tool/" + TAMPERED_WHEEL).statusCode()).isEqualTo(200);
    assertThat(log)
        .anySatisfy(line -> assertThat(line).contains("unproven", TAMPERED_WHEEL, "installs"));
    assertThat(readBody(get("/"))).contains("installs &lt;b&gt;more").doesNotContain("<b>more");
  }

  @Test
  void firstDownloadWaitsForTheQuickCheckByDefault() throws Exception {
    startServer(UnverifiedWheelServingPolicy.BLOCK);
    HttpResponse<byte[]> refused = get("/files/tool/" + TAMPERED_WHEEL);
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(readBody(refused)).startsWith("differs: ");
    assertThat(get("/files/tool/" + CLEAN_WHEEL).body()).isEqualTo(CONTENT);
  }

  @Test
  void refusesOnlyWhatIsKnownToDifferByDefault() throws Exception {
    startServer(UnverifiedWheelServingPolicy.BLOCK);
    upstreamIndex.add("tool", "tool-1.0.tar.gz", new byte[] {1});
    upstreamIndex.add("tool", "tool-2.0.tar.gz", new byte[] {2});
    upstreamIndex.add("tool", "tool-0.9-py3-none-any.whl", new byte[] {9});
    verifyAllReleases();
    for (String version : List.of("1.0", "2.0")) {
      String name = "foreign-" + version + "-py3-none-win_amd64.whl";
      upstreamIndex.add("foreign", name, version.getBytes(StandardCharsets.UTF_8));
      database.enqueue(Digest.ofUtf8(version).hash(), "foreign", version, name, 5);
    }
    Document _ = fetchOverviewWhenIdle();

    assertThat(fetchYankReasons().values()).containsOnly("false");
    for (String file :
        List.of(
            "tool/" + CLEAN_WHEEL,
            "tool/tool-1.0.tar.gz",
            "tool/tool-0.9-py3-none-any.whl",
            "foreign/foreign-1.0-py3-none-win_amd64.whl")) {
      assertThat(get("/files/" + file).statusCode()).as(file).isEqualTo(200);
    }
    for (String file :
        List.of(
            "tool/" + TAMPERED_WHEEL,
            "tool/tool-2.0.tar.gz",
            "foreign/foreign-2.0-py3-none-win_amd64.whl")) {
      assertThat(get("/files/" + file).statusCode()).as(file).isEqualTo(403);
    }
  }

  @Test
  void marksUnverifiedWheelsAsYankedWhenConfigured() throws Exception {
    startServer(UnverifiedWheelServingPolicy.AVOID);
    assertThat(fetchYankReasons().get(CLEAN_WHEEL)).startsWith("not verified yet");
    verifyAllReleases();
    assertThat(fetchYankReasons())
        .containsEntry(CLEAN_WHEEL, "false")
        .containsEntry(
            TAMPERED_WHEEL,
            "differs: installs <b>more</b> (http://127.0.0.1:" + server.port() + "/project/tool)");
  }

  /// An installer that finds no usable wheel would otherwise build the sdist.
  @Test
  void yanksSdistOnlyIfItsVersionHasNoVerifiedWheel() throws Exception {
    startServer(UnverifiedWheelServingPolicy.AVOID);
    upstreamIndex.add("tool", "tool-1.0.tar.gz", new byte[] {1});
    upstreamIndex.add("tool", "tool-2.0.tar.gz", new byte[] {2});
    assertThat(fetchYankReasons().get(SDIST)).startsWith("this version has no verified wheel");
    verifyAllReleases();
    assertThat(fetchYankReasons()).containsEntry("tool-1.0.tar.gz", "false");
    assertThat(fetchYankReasons().get("tool-2.0.tar.gz")).startsWith("differs: installs");
  }

  @Test
  void servesMetadataFileOnlyIfItHasListedHash() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    String metadata = "Name: tool\n";
    Map<String, Object> listedHash =
        Map.of(
            "core-metadata",
            Map.of("sha256", FakeIndex.sha256(metadata.getBytes(StandardCharsets.UTF_8))));
    upstreamIndex.add("tool", CLEAN_WHEEL, CONTENT, listedHash);
    upstreamIndex.add("tool", TAMPERED_WHEEL, new byte[] {2}, listedHash);
    upstreamIndex.addPage("/files/" + CLEAN_WHEEL + ".metadata", "text/plain", metadata);
    upstreamIndex.addPage(
        "/files/" + TAMPERED_WHEEL + ".metadata",
        "text/plain",
        metadata + "Requires-Dist: marker\n");
    assertThat(readBody(get("/files/tool/" + CLEAN_WHEEL + ".metadata"))).isEqualTo(metadata);
    assertThat(get("/files/tool/" + TAMPERED_WHEEL + ".metadata").statusCode()).isEqualTo(404);
  }

  @Test
  void returns403WithReasonForTamperedWheelInStrictMode() throws Exception {
    startServer(UnverifiedWheelServingPolicy.STRICT);
    verifyAllReleases();
    assertThat(get("/files/tool/" + CLEAN_WHEEL).statusCode()).isEqualTo(200);
    HttpResponse<byte[]> forbiddenResponse = get("/files/tool/" + TAMPERED_WHEEL);
    assertThat(forbiddenResponse.statusCode()).isEqualTo(403);
    assertThat(readBody(forbiddenResponse)).startsWith("differs: installs");
    try (java.net.Socket socket = new java.net.Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write(
              ("GET /files/tool/"
                      + TAMPERED_WHEEL
                      + " HTTP/1.1\r\nHost: localhost:8080\r\nConnection: close\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 403 asaman: differs: installs <b>more</b>");
    }
  }

  @Test
  void servesLocallyBuiltWheelForSdistOnlyRelease() throws Exception {
    startServer(UnverifiedWheelServingPolicy.STRICT);
    verifyAllReleases();
    String builtWheelName = "tool-3.0-py3-none-any.whl";
    JsonNode fileEntry = fetchProjectPage().path("files").path(3);
    assertThat(fileEntry.path("filename").asString()).isEqualTo(builtWheelName);
    assertThat(fileEntry.path("requires-python").asString()).isEqualTo(">=3.8");
    assertThat(get("/files/tool/" + builtWheelName).body()).isEqualTo(CONTENT);
    assertThat(database.findPending(9)).isEmpty();
  }

  @Test
  void sendsNoBodyForHeadRequest() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    for (String path : List.of("/simple/tool/", "/files/tool/" + CLEAN_WHEEL, "/none")) {
      HttpResponse<byte[]> head = send(newRequest(path).HEAD());
      assertThat(head.body()).isEmpty();
      assertThat(get(path).statusCode()).isEqualTo(head.statusCode());
    }
  }

  @Test
  void returns502WhenUpstreamFileIsMissing() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    upstreamIndex.injectFaults("/files/" + CLEAN_WHEEL, new FakeIndex.Fault.Status(404, Map.of()));
    HttpResponse<byte[]> response = get("/files/tool/" + CLEAN_WHEEL);
    assertThat(response.statusCode()).isEqualTo(502);
    assertThat(readBody(response)).contains("does not have it");
  }

  @Test
  void doesNotCacheUpstreamErrors() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    upstreamIndex.injectFaults("/simple/tool/", new FakeIndex.Fault.Status(403, Map.of()));
    assertThat(get("/simple/tool/").statusCode()).isEqualTo(502);
    assertThat(server).extracting("catalog.cacheEntries").isEqualTo(Map.of());
    assertThat(get("/simple/tool/").statusCode()).isEqualTo(200);
  }

  @Test
  void servesCachedPageWhenUpstreamIndexFails() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    assertThat(get("/simple/tool/").statusCode()).isEqualTo(200);
    FakeIndex.Fault upstreamError = new FakeIndex.Fault.Status(403, Map.of());
    upstreamIndex
        .injectFaults("/simple/tool/", upstreamError)
        .injectFaults("/simple/other/", upstreamError);
    now = now.plusSeconds(3600);
    assertThat(readBody(get("/simple/tool/"))).contains(CLEAN_WHEEL, TAMPERED_WHEEL);
    assertThat(get("/simple/other/").statusCode()).isEqualTo(502);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/evidence/../asaman.db",
        "/evidence/%2e%2e/asaman.db",
        "/evidence/%00",
        "/evidence/..%2fasaman.db",
        "/logs/%2e%2e/%2e%2e/asaman.db",
        "/files/tool/..%2f..%2fasaman.db",
        "/files/tool/%00",
        "/simple/%3Cscript%3E/",
        "/project/%3Cscript%3E",
        "/wheel/'%20or%201=1",
        "/badge/%3Cscript%3E.svg",
      })
  void resistsPathTraversalAndInjectionInUrls(String path) throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    HttpResponse<byte[]> response = get(path);
    assertThat(readBody(response)).doesNotContain("SQLite format", "<script>");
    assertThat(response.statusCode()).isIn(200, 400, 404);
  }

  /// Guards against DNS rebinding, in which a malicious web page points its own host name at this
  /// server.
  @Test
  void returns421ForUnknownHostHeader() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    for (String host : List.of("evil.example", "127.evil.example", "127.0.0.1.evil.example:80")) {
      assertThat(getWithHostHeader(host))
          .as(host)
          .startsWith("HTTP/1.1 421 ")
          .doesNotContain(CLEAN_WHEEL);
    }
    for (String host : List.of("localhost", "127.0.0.2:80", "[::1]:80")) {
      assertThat(getWithHostHeader(host)).as(host).startsWith("HTTP/1.1 200 ");
    }
  }

  private String getWithHostHeader(String host) throws IOException {
    String request =
        "GET /simple/tool/ HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
    try (java.net.Socket socket = new java.net.Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void requiresBearerTokenToSubmitVerificationJob() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    database.setTokenHash(Digest.ofUtf8("secret").hash());
    HttpRequest.BodyPublisher body =
        HttpRequest.BodyPublishers.ofString("{\"release\": \"tool==2.0\"}");
    assertThat(send(newRequest("/api/queue").POST(body)).statusCode()).isEqualTo(401);
    assertThat(
            send(newRequest("/api/queue").header("Authorization", "Bearer x").POST(body))
                .statusCode())
        .isEqualTo(401);
    assertThat(
            send(newRequest("/api/queue").header("Authorization", "Bearer secret").POST(body))
                .statusCode())
        .isEqualTo(202);
  }

  @Test
  void answersWithErrorIfUpstreamLeadsBackToServer() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    upstreamIndex.redirectOnce(
        "/simple/tool/", "http://127.0.0.1:" + server.port() + "/simple/tool/");

    assertThat(get("/simple/tool/").statusCode()).isEqualTo(502);
    assertThat(warnings).singleElement().asString().contains("leads back to this server");
    assertThat(get("/simple/tool/").statusCode()).isEqualTo(200);
  }

  /// Simulates a load that has broken other index servers: 100 concurrent requests for a project
  /// with 150,000 files, while one client stalls on a large download.
  @Test
  void keepsServingLargeIndexPagesWhileOneDownloadStalls() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    upstreamIndex.add("wide", "wide-1.0-py3-none-any.whl", new byte[64 << 20]);
    String files =
        IntStream.range(0, 150_000)
            .mapToObj(number -> "huge-1.%d-%d-py3-none-any.whl".formatted(number / 75, number % 75))
            .map(name ->
                "{\"filename\":\"%1$s\",\"url\":\"/files/%1$s\",\"hashes\":{}}".formatted(name))
            .collect(Collectors.joining(","));
    upstreamIndex.addPage(
        "/simple/huge/",
        "application/vnd.pypi.simple.v1+json",
        "{\"meta\":{\"api-version\":\"1.0\"},\"files\":[" + files + "]}");
    HttpResponse<InputStream> slowDownload =
        client.send(
            newRequest("/files/wide/wide-1.0-py3-none-any.whl").build(),
            HttpResponse.BodyHandlers.ofInputStream());
    try (InputStream body = slowDownload.body();
        ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(body.read()).isZero();
      List<Callable<Integer>> requests =
          Collections.nCopies(
              100,
              () -> {
                HttpResponse<byte[]> page = get("/simple/huge/", "Accept-Encoding", "gzip");
                return page.statusCode() == 200 ? page.body().length : 0;
              });
      Set<Integer> sizes = new HashSet<>();
      for (Future<Integer> size : clients.invokeAll(requests)) {
        sizes.add(size.get());
      }
      assertThat(sizes).singleElement().satisfies(size -> assertThat(size).isGreaterThan(100_000));
      assertThat(get("/health").statusCode()).isEqualTo(200);
      assertThat(body.readAllBytes()).hasSize((64 << 20) - 1);
    }
  }

  @Test
  void returns404ForUnknownProjectsAndFiles() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    for (String path : new TreeSet<>(List.of("/simple/none/", "/files/tool/none.whl", "/x"))) {
      assertThat(get(path).statusCode()).isEqualTo(404);
    }
    assertThat(get("/simple/Tool").headers().firstValue("Location")).contains("/simple/tool/");
  }

  private Document fetchOverviewWhenIdle() throws Exception {
    for (int i = 0; i < 600 && database.countPending() > 0; i++) {
      Thread.sleep(50);
    }
    now = now.plusSeconds(10);
    return Jsoup.parse(readBody(get("/")));
  }

  @Test
  void countsOnlyDownloadedWheelsOnOverviewPage() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    database.enqueue(Digest.ofUtf8("other").hash(), "tool", "2.0", TAMPERED_WHEEL, 0);
    var _ = get("/files/tool/" + CLEAN_WHEEL);
    Document pageBeforeDownload = fetchOverviewWhenIdle();
    assertThat(pageBeforeDownload.select(".headline").text())
        .isEqualTo("1 of 1 wheel matches its source");
    assertThat(pageBeforeDownload.select("#newer .of").eachText()).containsExactly("2.0", "3.0");

    var _ = get("/files/tool/" + TAMPERED_WHEEL);
    var _ = get("/files/tool/tool-3.0-py3-none-any.whl");
    Document pageAfterDownload = fetchOverviewWhenIdle();
    assertThat(pageAfterDownload.select(".headline").text())
        .isEqualTo("1 of 2 wheels needs a look");
    assertThat(pageAfterDownload.select("#newer")).isEmpty();
  }

  @Test
  void showsSdistComparisonForWheelThatCannotBeRebuilt() throws Exception {
    startServer(UnverifiedWheelServingPolicy.WARN);
    for (String version : List.of("1.0", "2.0")) {
      database.enqueue(
          Digest.ofUtf8(version).hash(),
          "foreign",
          version,
          "foreign-" + version + "-py3-none-win_amd64.whl",
          5);
    }
    Document page = fetchOverviewWhenIdle();
    assertThat(page.select(".headline").text()).isEqualTo("1 of 2 wheels needs a look");
    assertThat(page.select("td.is").eachText()).containsOnly("unknown");
    assertThat(page.select("td.why").first().text()).contains("quick check: unexplained: extra.py");
    assertThat(page.select("td.why").last().text()).endsWith("traced, machine code not checked");
  }
}
