package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.index.auth.Keyring;
import org.asaman.host.index.http.CaCertificates;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.ResponseBodyStream;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.index.settings.PackageIndexSelector;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.FakeIndex.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests retries, timeouts, redirects, credentials and proxies over real HTTP connections.
class IndexHttpClientTest {
  private static final ProjectName FOO = ProjectName.of("foo");
  private static final String PAGE_PATH = "/simple/foo/";
  private static final Backoff FAST_BACKOFF =
      new Backoff(Duration.ofMillis(1), Duration.ofMillis(2));
  // Base64 of "me:secret"
  private static final String BASIC_AUTH_HEADER = "Basic bWU6c2VjcmV0";

  @TempDir Path folder;
  private final FakeIndex server = new FakeIndex().add("foo", "foo-1.tar.gz", new byte[] {1});
  private final FakeIndex otherServer = new FakeIndex().add("foo", "foo-1.tar.gz", new byte[] {1});

  @AfterEach
  void close() {
    server.close();
    otherServer.close();
  }

  private static PackageIndexClient createClient(URI url, Map<String, String> environment) {
    return createClient(IndexConfiguration.of(new IndexUrl(url)), environment);
  }

  private static PackageIndexClient createClient(
      IndexConfiguration configuration, Map<String, String> environment) {
    return new PackageIndexClient(
        IndexOptionsFixture.DEFAULT,
        () -> configuration,
        environment,
        FAST_BACKOFF,
        Optional.empty());
  }

  private static URI withCredentials(URI url) {
    return URI.create(url.toString().replace("://", "://me:secret@"));
  }

  private static Fault status(int status) {
    return new Fault.Status(status, Map.of());
  }

  private boolean canFindProject() {
    return createClient(server.url("/simple/"), Map.of()).findProject(FOO).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 502, 503, 504, 429, 408})
  void retriesAfterTransientHttpStatus(int status) {
    server.injectFaults(PAGE_PATH, status(status), status(status));

    assertThat(canFindProject()).isTrue();
    assertThat(server.countRequests(PAGE_PATH)).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:///dev/zero", "file:///dev/null"})
  void refusesToDownloadDeviceFileLikeDevZero(String url) {
    assertThatThrownBy(() ->
            createClient(server.url("/simple/"), Map.of())
                .download(DistributionFile.of(URI.create(url)), List.of(), folder.resolve("file")))
        .hasMessageContaining("is not a regular file");
  }

  @Test
  void retriesAfterConnectionResetOrTruncatedBody() {
    server.injectFaults(
        PAGE_PATH, new Fault.Reset(), new Fault.TruncatedBody(20), new Fault.Reset());

    assertThat(canFindProject()).isTrue();
    assertThat(server.countRequests(PAGE_PATH)).isGreaterThanOrEqualTo(4);
  }

  /// A request with a negative time limit, so that every response counts as too slow.
  private record ExpiredRequest() implements IndexHttpClient.Request<byte[]> {
    @Override
    public ResponseBodyStream.TimeLimit timeLimit() {
      return new ResponseBodyStream.TimeLimit(Duration.ofMinutes(1), Duration.ofMinutes(-1));
    }

    @Override
    public byte[] read(HttpResponse response) throws IOException {
      return response.body().readAllBytes();
    }
  }

  @Test
  void abortsSlowResponseWithoutRetry() {
    IndexHttpClient httpClient =
        new IndexHttpClient(IndexConfiguration.of(), Map.of(), FAST_BACKOFF, Map.of());

    assertThatThrownBy(() -> httpClient.get(server.url(PAGE_PATH), new ExpiredRequest()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("the download is too slow");
    assertThatThrownBy(() -> httpClient.get(server.url(PAGE_PATH), new ExpiredRequest()))
        .hasMessageContaining("the download is too slow");
    assertThat(server.countRequests(PAGE_PATH)).as("one try for both callers").isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "60, 0, true",
    "121, 0, false",
    "3600, 1200, false",
    "3600, 2000000, true",
    "9000, 8000000, true"
  })
  void extendsDownloadTimeLimitAsBytesArrive(int seconds, long bytes, boolean isWithinLimit) {
    DistributionFile file = DistributionFile.of(server.url("demo-1.0.tar.gz"));
    ResponseBodyStream.TimeLimit timeLimit =
        new ResumableDownload(file, List.of(), Path.of("unused"), _ -> {}).timeLimit();
    assertThat(timeLimit.allows(Duration.ofSeconds(seconds), bytes)).isEqualTo(isWithinLimit);
  }

  @Test
  void limitsWaitRequestedByRetryAfterHeader() {
    server.injectFaults(PAGE_PATH, new Fault.Status(429, Map.of("Retry-After", "86400")));

    assertThat(canFindProject())
        .as("the back-off's longest wait bounds what a server may ask")
        .isTrue();
  }

  @Test
  void givesUpAfterFiveRetries() {
    server.injectFaults(
        PAGE_PATH, IntStream.range(0, 10).mapToObj(_ -> status(503)).toArray(Fault[]::new));

    assertThatThrownBy(this::canFindProject)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("(tried 6 times): the server returned HTTP status 503")
        .hasMessageContaining(server.url(PAGE_PATH).toString());
    assertThat(server.countRequests(PAGE_PATH)).isEqualTo(6);
  }

  @Test
  void timesOutOnStalledServer() {
    server.injectFaults(PAGE_PATH, new Fault.Stall(), new Fault.Stall());
    IndexConfiguration shortTimeout = configuration(Duration.ofMillis(300), 1);

    assertThatThrownBy(() -> createClient(shortTimeout, Map.of()).findProject(FOO))
        .isInstanceOf(AsamanException.class)
        .hasMessageContainingAll("timed out after", "without data")
        .hasMessageContaining("tried 2 times");
  }

  private IndexConfiguration configuration(Duration timeout, int retries) {
    return new IndexConfiguration(
        List.of(server.indexUrl()),
        CaCertificates.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        timeout,
        retries,
        /* noIndex= */ false,
        List.of(),
        List.of(),
        PackageIndexSelector.NONE,
        Keyring.NONE);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 405, 451})
  void doesNotRetryClientErrors(int status) {
    server.injectFaults(PAGE_PATH, status(status));

    assertThatThrownBy(this::canFindProject)
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.IndexFailed.class))
        .hasMessageContaining("status " + status);
    assertThat(server.countRequests(PAGE_PATH)).isOne();
  }

  @Test
  void reportsUnreachableHostAfterRetries() {
    URI url = server.url("/simple/");
    server.close();

    assertThatThrownBy(() -> createClient(url, Map.of()).findProject(FOO))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("(tried 6 times): the server cannot be reached");
  }

  @Test
  void hidesIndexUrlPasswordInErrorMessages() {
    server.requireAuthorization(BASIC_AUTH_HEADER);
    PackageIndexClient index = createClient(withCredentials(server.url("/simple/")), Map.of());

    DistributionFile file = index.findProject(FOO).orElseThrow().files().getFirst();
    index.download(file, List.of(), folder.resolve("file"));

    assertThat(index.findProject(FOO).orElseThrow().location()).doesNotContain("secret");
    server.injectFaults("/files/foo-1.tar.gz", status(401));
    assertThatThrownBy(() -> index.download(file, List.of(), folder.resolve("file")))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageNotContaining("secret")
        .hasMessageContaining("credentials");
  }

  @Test
  void sendsNetrcCredentials() throws IOException {
    server.requireAuthorization(BASIC_AUTH_HEADER);
    Files.writeString(folder.resolve(".netrc"), "machine 127.0.0.1 login me password secret");

    Map<String, String> environment = Map.of("HOME", folder.toString());
    assertThat(createClient(server.url("/simple/"), environment).findProject(FOO)).isPresent();
  }

  @Test
  void dropsCredentialsOnCrossOriginRedirect() {
    server.redirectOnce(PAGE_PATH, otherServer.url(PAGE_PATH).toString());

    assertThat(createClient(withCredentials(server.url("/simple/")), Map.of()).findProject(FOO))
        .isPresent();
    assertThat(server.requests().getFirst().header("authorization")).contains(BASIC_AUTH_HEADER);
    assertThat(otherServer.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void followsRedirectWhoseBodyNeverEnds() throws IOException {
    HttpServer redirector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    redirector.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Location", server.url(PAGE_PATH).toString());
          exchange.sendResponseHeaders(302, 0);
          exchange.getResponseBody().flush();
        });
    redirector.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + redirector.getAddress().getPort() + "/simple/");
      assertThat(createClient(url, Map.of()).findProject(FOO)).isPresent();
    } finally {
      redirector.stop(0);
    }
  }

  @Test
  void sendsNoNetrcOrUrlCredentialsToRedirectTarget() throws IOException {
    Path netrc = Files.writeString(folder.resolve("n"), "default login me password secret");
    server.redirectOnce(PAGE_PATH, withCredentials(otherServer.url(PAGE_PATH)).toString());

    Map<String, String> environment = Map.of("NETRC", netrc.toString());
    assertThat(createClient(server.url("/simple/"), environment).findProject(FOO)).isPresent();
    assertThat(otherServer.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void sendsNoCredentialsForFileOnOtherOrigin() {
    server.add(
        "bar",
        "foo-1.tar.gz",
        new byte[] {1},
        Map.of("url", otherServer.url("/f/foo-1.tar.gz").toString()));
    PackageIndexClient index = createClient(withCredentials(server.url("/simple/")), Map.of());

    DistributionFile file =
        index.findProject(ProjectName.of("bar")).orElseThrow().files().getFirst();
    index.download(file, List.of(), folder.resolve("file"));

    assertThat(otherServer.requests().getFirst().header("authorization")).isEmpty();
  }

  /// An index page can link to files on any server. Downloading them must not leak the user's netrc
  /// credentials to that server.
  @ParameterizedTest
  @ValueSource(strings = {"default", "machine 127.0.0.1"})
  void sendsNetrcCredentialsOnlyToIndexOrigin(String entry) throws IOException {
    Path netrc = Files.writeString(folder.resolve("n"), entry + " login me password secret");
    server
        .requireAuthorization(BASIC_AUTH_HEADER)
        .add(
            "bar",
            "foo-1.tar.gz",
            new byte[] {1},
            Map.of("url", otherServer.url("/f/foo-1.tar.gz").toString()));
    PackageIndexClient index =
        createClient(server.url("/simple/"), Map.of("NETRC", netrc.toString()));

    for (String project : List.of("foo", "bar")) {
      DistributionFile file =
          index.findProject(ProjectName.of(project)).orElseThrow().files().getFirst();
      index.download(file, List.of(), folder.resolve(project));
    }

    assertThat(server.countRequests("/files/foo-1.tar.gz")).isOne();
    assertThat(otherServer.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void stopsAfterTenRedirects() {
    for (int i = 0; i < 20; i++) {
      server.redirectOnce(PAGE_PATH, PAGE_PATH);
    }

    assertThatThrownBy(this::canFindProject)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("redirects more than 10 times");
    assertThat(server.countRequests(PAGE_PATH)).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:///etc/passwd",
        "ftp://h/",
        "http://",
        "http://[",
        "jar:x",
        "http://h:0/",
        "http://h:65536/"
      })
  void rejectsRedirectToInvalidOrNonHttpUrl(String location) {
    server.redirectOnce(PAGE_PATH, location);

    assertThatThrownBy(this::canFindProject)
        .isInstanceOf(AsamanException.class)
        .message()
        .containsAnyOf("redirects to an invalid URL", "redirect is not a valid http or https URL");
  }

  @Test
  void authenticatesToHttpProxy() {
    URI remoteUrl = URI.create("http://packages.example.invalid/simple/");
    String proxy = "http://me:secret@" + server.authority();

    IndexConfiguration configuration =
        IndexConfiguration.of(new IndexUrl(remoteUrl))
            .withOptions(
                new PackageIndexOptions(
                    Optional.empty(),
                    List.of(),
                    List.of("packages.example.invalid"),
                    /* noIndex= */ false,
                    List.of(),
                    List.of()));
    PackageIndexClient index = createClient(configuration, Map.of("http_proxy", proxy));

    assertThat(index.findProject(FOO)).isPresent();
    assertThat(server.requests().getFirst().header("proxy-authorization"))
        .contains(BASIC_AUTH_HEADER);
    assertThat(server.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void requiresTrustedHostForPlainHttpIndex() {
    URI remoteUrl = URI.create("http://me:secret@packages.example.invalid/simple/");
    String proxy = "http://" + server.authority();

    assertThatThrownBy(() -> createClient(remoteUrl, Map.of("http_proxy", proxy)).findProject(FOO))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("--trusted-host packages.example.invalid")
        .hasMessageNotContaining("secret");
    assertThat(server.requests()).isEmpty();
  }

  @Test
  void bypassesProxyForHostsInNoProxy() {
    Map<String, String> environment =
        Map.of(
            "http_proxy", "http://me:secret@" + otherServer.authority(), "no_proxy", "127.0.0.1");

    assertThat(createClient(server.url("/simple/"), environment).findProject(FOO)).isPresent();
    assertThat(otherServer.requests()).isEmpty();
    assertThat(server.requests().getFirst().header("proxy-authorization")).isEmpty();
  }

  @Test
  void cancelsStalledRequestOnInterrupt() throws Exception {
    server.injectFaults(PAGE_PATH, new Fault.Stall());
    FutureTask<?> request =
        new FutureTask<>(
            () -> createClient(configuration(Duration.ofDays(1), 0), Map.of()).findProject(FOO));
    Thread thread = Thread.ofPlatform().start(request);
    while (server.countRequests(PAGE_PATH) == 0) {
      Thread.sleep(10);
    }
    thread.interrupt();
    assertThatThrownBy(request::get).hasCauseInstanceOf(CancellationException.class);
  }
}
