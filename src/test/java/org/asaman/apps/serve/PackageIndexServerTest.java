package org.asaman.apps.serve;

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
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexOptionsFixture;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelMemberSource;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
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

/// The index as clients see it. What builds would find out is stated by the tests.
final class PackageIndexServerTest {
  private static final String GOOD = "tool-1.0-py3-none-any.whl";
  private static final String BAD = "tool-2.0-py3-none-any.whl";
  private static final String SDIST = "tool-3.0.tar.gz";
  private static final byte[] CONTENT = "0123456789".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path folder;
  private final FakeIndex behind = new FakeIndex();
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private WheelVerificationDatabase wheels;
  private PackageIndexServer server;
  private volatile Instant now = Instant.now();

  /// Says of a wheel what its own name says.
  private record Stated(PackageIndexClient index) implements ServerJobExecutor {
    @Override
    public Version python() {
      return Version.parse("3.11");
    }

    @Override
    public List<DistributionFile> choose(DependencyToVerify listed) {
      ProjectName name = listed.release().name();
      return index.findProject(name).stream()
          .flatMap(project -> project.files().stream())
          .filter(file -> file.version(name).equals(Optional.of(listed.release().version())))
          .limit(1)
          .toList();
    }

    @Override
    public WheelVerificationResult verify(WheelVerificationRow wheel) {
      if (wheel.project().equals("foreign")) {
        return WheelVerificationResult.unknown(wheel.artifact(), "is for another system")
            .withScreening(
                Optional.of(
                    new QuickCheckResult(
                        wheel.version().equals("1.0")
                            ? List.of()
                            : List.of(
                                new VerificationFinding(
                                    FindingType.ADDED_FILE, "extra.py", true, false, List.of())),
                        List.of(
                            new WheelMemberSource(
                                "fast.pyd", WheelMemberSource.Kind.MACHINE_CODE, Optional.empty())),
                        false)));
      }
      boolean bad = wheel.filename().equals(BAD);
      return WheelVerificationResult.of(
          wheel.artifact(),
          WheelToSdistStageResult.of(
              bad ? WheelMatchLevel.DIFFERS : WheelMatchLevel.MATCH,
              bad ? "installs <b>more</b>" : ""));
    }

    @Override
    public Path build(WheelVerificationRow source, Path folder) {
      try {
        return Files.write(folder.resolve("tool-3.0-py3-none-any.whl"), CONTENT);
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      }
    }
  }

  private void start(UnverifiedWheelServingPolicy policy) {
    behind.add("tool", GOOD, CONTENT, Map.of("upload-time", "2024-03-01T00:00:00Z"));
    behind.add("tool", BAD, "other".getBytes(StandardCharsets.US_ASCII));
    behind.add("tool", SDIST, new byte[] {3}, Map.of("requires-python", ">=3.8"));
    PackageIndexClient index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT, () -> IndexConfiguration.of(behind.index()), Map.of());
    wheels = WheelVerificationDatabase.open(folder.resolve("asaman.db").toString());
    server =
        new PackageIndexServer(
            new PackageIndexServer.Place("127.0.0.1", 0, Optional.empty(), Optional.empty()),
            new PackageIndexServer.Rules(policy, WheelMatchLevel.COMPILED, VerificationConfig.NONE),
            new PackageIndexServer.Parts(
                wheels,
                new Stated(index),
                index,
                DiskCacheStore.open(folder.resolve("store")),
                folder.resolve("evidence"),
                "asaman 1",
                2,
                () -> now,
                log::add));
  }

  /// Has all three releases verified.
  private void verified() throws Exception {
    for (String version : List.of("1.0", "2.0", "3.0")) {
      List<String> asked =
          server.ask(org.asaman.formats.requirements.Requirement.parse("tool==" + version), 1);
      for (int i = 0; i < 600 && wheels.isWaiting(asked.getFirst()); i++) {
        Thread.sleep(50);
      }
    }
    now = now.plusSeconds(10); // results count on pages
  }

  @AfterEach
  void close() {
    server.close();
    wheels.close();
    behind.close();
    client.close();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path));
  }

  private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private HttpResponse<byte[]> get(String path, String... headers) throws Exception {
    return send(headers.length == 0 ? request(path) : request(path).headers(headers));
  }

  private static String text(HttpResponse<byte[]> answer) {
    return new String(answer.body(), StandardCharsets.UTF_8);
  }

  private JsonNode page() throws Exception {
    return JsonMapper.shared()
        .readTree(get("/simple/tool/", "Accept", "application/vnd.pypi.simple.v1+json").body());
  }

  private SortedMap<String, String> yanked() throws Exception {
    SortedMap<String, String> yanked = new TreeMap<>();
    page()
        .path("files")
        .forEach(
            file -> yanked.put(file.path("filename").asString(), file.path("yanked").asString("")));
    return yanked;
  }

  @Test
  void passesOnWhatTheIndexHas() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    JsonNode file = page().path("files").path(0);
    assertThat(file.path("filename").asString()).isEqualTo(GOOD);
    assertThat(file.at("/hashes/sha256").asString()).isEqualTo(Digest.of(CONTENT).hash());
    assertThat(file.path("upload-time").asString()).isEqualTo("2024-03-01T00:00:00Z");
    assertThat(page().at("/meta/api-version").asString()).isEqualTo("1.4");
    assertThat(page().path("versions").valueStream().map(JsonNode::asString))
        .containsExactly("1.0", "2.0", "3.0");
    for (int time = 0; time < 2; time++) { // the second one comes from the store
      assertThat(get("/files/tool/" + GOOD).body()).isEqualTo(CONTENT);
    }
    assertThat(behind.requests().stream().filter(one -> one.path().endsWith(GOOD))).hasSize(1);
  }

  @Test
  void sendsOnlyWhatIsNew() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    for (String path : List.of("/simple/tool/", "/files/tool/" + GOOD)) {
      String tag = get(path).headers().firstValue("ETag").orElseThrow();
      assertThat(get(path, "If-None-Match", tag).statusCode()).isEqualTo(304);
      assertThat(get(path, "If-None-Match", "\"x\"").statusCode()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"bytes=2-4 | 234", "bytes=7- | 789", "bytes=-2 | 89", "bytes=5-99 | 56789"})
  void sendsAPartOfAFile(String rangeAndPart) throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    var _ = get("/files/tool/" + GOOD);
    String[] parts = rangeAndPart.split(" \\| ");
    HttpResponse<byte[]> answer = get("/files/tool/" + GOOD, "Range", parts[0]);
    assertThat(answer.statusCode()).isEqualTo(206);
    assertThat(text(answer)).isEqualTo(parts[1]);
    assertThat(get("/files/tool/" + GOOD, "Range", "bytes=10-").statusCode()).isEqualTo(416);
  }

  @Test
  void warnServesEverythingAndSaysSo() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    verified();
    assertThat(yanked().values()).containsOnly("false");
    assertThat(get("/files/tool/" + BAD).statusCode()).isEqualTo(200);
    assertThat(log).anySatisfy(line -> assertThat(line).contains("unproven", BAD, "installs"));
    assertThat(text(get("/"))).contains("installs &lt;b&gt;more").doesNotContain("<b>more");
  }

  @Test
  void avoidYanksWhatIsNotProvenWithAReasonAndALink() throws Exception {
    start(UnverifiedWheelServingPolicy.AVOID);
    assertThat(yanked().get(GOOD)).startsWith("not verified yet");
    verified();
    assertThat(yanked())
        .containsEntry(GOOD, "false")
        .containsEntry(
            BAD,
            "differs: installs <b>more</b> (http://127.0.0.1:" + server.port() + "/project/tool)");
  }

  @Test
  void strictRefusesWithTheReasonInTheStatusLine() throws Exception {
    start(UnverifiedWheelServingPolicy.STRICT);
    verified();
    assertThat(get("/files/tool/" + GOOD).statusCode()).isEqualTo(200);
    HttpResponse<byte[]> refused = get("/files/tool/" + BAD);
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(text(refused)).startsWith("differs: installs");
    try (java.net.Socket socket = new java.net.Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write(
              ("GET /files/tool/"
                      + BAD
                      + " HTTP/1.1\r\nHost: localhost:8080\r\nConnection: close\r\n\r\n")
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 403 asaman: differs: installs <b>more</b>");
    }
  }

  @Test
  void offersABuiltWheelOnlyWhereTheIndexHasNone() throws Exception {
    start(UnverifiedWheelServingPolicy.STRICT);
    verified();
    String built = "tool-3.0-py3-none-any.whl";
    JsonNode listed = page().path("files").path(3);
    assertThat(listed.path("filename").asString()).isEqualTo(built);
    assertThat(listed.path("requires-python").asString()).isEqualTo(">=3.8");
    assertThat(get("/files/tool/" + built).body()).isEqualTo(CONTENT);
    assertThat(wheels.queue(9)).isEmpty();
  }

  @Test
  void headHasNoBodyThatWouldBeTakenForTheNextAnswer() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    for (String path : List.of("/simple/tool/", "/files/tool/" + GOOD, "/none")) {
      HttpResponse<byte[]> head = send(request(path).HEAD());
      assertThat(head.body()).isEmpty();
      assertThat(get(path).statusCode()).isEqualTo(head.statusCode());
    }
  }

  @Test
  void aFileThatTheIndexHasNoMoreIsNotSentAsAnything() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    behind.failing("/files/" + GOOD, new FakeIndex.Fault.Status(404, Map.of()));
    HttpResponse<byte[]> answer = get("/files/tool/" + GOOD);
    assertThat(answer.statusCode()).isEqualTo(502);
    assertThat(text(answer)).contains("does not have it");
  }

  @Test
  void goesOnWhileTheIndexBehindIsDown() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    assertThat(get("/simple/tool/").statusCode()).isEqualTo(200);
    FakeIndex.Fault down = new FakeIndex.Fault.Status(403, Map.of());
    behind.failing("/simple/tool/", down).failing("/simple/other/", down);
    now = now.plusSeconds(3600);
    assertThat(text(get("/simple/tool/"))).contains(GOOD, BAD);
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
  void hostilePathsLeadNowhere(String path) throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    HttpResponse<byte[]> answer = get(path);
    assertThat(text(answer)).doesNotContain("SQLite format", "<script>");
    assertThat(answer.statusCode()).isIn(200, 400, 404);
  }

  /// As a page does that has its name lead to this machine.
  @Test
  void aForeignNameIsRefused() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    try (java.net.Socket socket = new java.net.Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write(
              "GET /simple/tool/ HTTP/1.1\r\nHost: evil.example\r\nConnection: close\r\n\r\n"
                  .getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .startsWith("HTTP/1.1 421 ")
          .doesNotContain(GOOD);
    }
  }

  @Test
  void onlyTheTokenChangesTheQueue() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    wheels.setToken(Digest.ofUtf8("secret").hash());
    HttpRequest.BodyPublisher body =
        HttpRequest.BodyPublishers.ofString("{\"release\": \"tool==2.0\"}");
    assertThat(send(request("/api/queue").POST(body)).statusCode()).isEqualTo(401);
    assertThat(
            send(request("/api/queue").header("Authorization", "Bearer x").POST(body)).statusCode())
        .isEqualTo(401);
    assertThat(
            send(request("/api/queue").header("Authorization", "Bearer secret").POST(body))
                .statusCode())
        .isEqualTo(202);
  }

  /// What has broken other servers: 2,000 versions with 150,000 files, many clients at once, and
  /// one that reads a large file very slowly.
  @Test
  void manyClientsOfAHugeProjectAreServedBesideASlowOne() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    behind.add("wide", "wide-1.0-py3-none-any.whl", new byte[64 << 20]);
    String files =
        IntStream.range(0, 150_000)
            .mapToObj(number -> "huge-1.%d-%d-py3-none-any.whl".formatted(number / 75, number % 75))
            .map(name ->
                "{\"filename\":\"%1$s\",\"url\":\"/files/%1$s\",\"hashes\":{}}".formatted(name))
            .collect(Collectors.joining(","));
    behind.page(
        "/simple/huge/",
        "application/vnd.pypi.simple.v1+json",
        "{\"meta\":{\"api-version\":\"1.0\"},\"files\":[" + files + "]}");
    HttpResponse<InputStream> slow =
        client.send(
            request("/files/wide/wide-1.0-py3-none-any.whl").build(),
            HttpResponse.BodyHandlers.ofInputStream());
    try (InputStream body = slow.body();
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
  void unknownProjectsAndFilesAreNotFound() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    for (String path : new TreeSet<>(List.of("/simple/none/", "/files/tool/none.whl", "/x"))) {
      assertThat(get(path).statusCode()).isEqualTo(404);
    }
    assertThat(get("/simple/Tool").headers().firstValue("Location")).contains("/simple/tool/");
  }

  private Document overviewWhenIdle() throws Exception {
    for (int i = 0; i < 600 && wheels.waiting() > 0; i++) {
      Thread.sleep(50);
    }
    now = now.plusSeconds(10);
    return Jsoup.parse(text(get("/")));
  }

  @Test
  void aNewerReleaseCountsOnceSomebodyInstallsIt() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    wheels.ask(Digest.ofUtf8("other").hash(), "tool", "2.0", BAD, 0);
    var _ = get("/files/tool/" + GOOD);
    Document before = overviewWhenIdle();
    assertThat(before.select(".headline").text()).isEqualTo("1 of 1 wheel matches its source");
    assertThat(before.select("#newer .of").eachText()).containsExactly("2.0", "3.0");

    var _ = get("/files/tool/" + BAD);
    var _ = get("/files/tool/tool-3.0-py3-none-any.whl");
    Document after = overviewWhenIdle();
    assertThat(after.select(".headline").text()).isEqualTo("1 of 2 wheels needs a look");
    assertThat(after.select("#newer")).isEmpty();
  }

  @Test
  void showsTheQuickResultOfWhatItCannotRebuild() throws Exception {
    start(UnverifiedWheelServingPolicy.WARN);
    for (String version : List.of("1.0", "2.0")) {
      wheels.ask(
          Digest.ofUtf8(version).hash(),
          "foreign",
          version,
          "foreign-" + version + "-py3-none-win_amd64.whl",
          5);
    }
    Document page = overviewWhenIdle();
    assertThat(page.select(".headline").text()).isEqualTo("1 of 2 wheels needs a look");
    assertThat(page.select("td.is").eachText()).containsOnly("unknown");
    assertThat(page.select("td.why").first().text()).contains("quick check: unexplained: extra.py");
    assertThat(page.select("td.why").last().text()).endsWith("traced, machine code not checked");
  }
}
