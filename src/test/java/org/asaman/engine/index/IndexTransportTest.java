package org.asaman.engine.index;

import org.asaman.engine.index.auth.Keyring;
import org.asaman.engine.index.http.CaCertificates;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexRouter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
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
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.FakeIndex.Fault;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Faults, redirects, credentials and proxies, over real connections.
class IndexTransportTest {
  private static final ProjectName FOO = ProjectName.of("foo");
  private static final String PAGE = "/simple/foo/";
  private static final Backoff AT_ONCE = new Backoff(Duration.ofMillis(1), Duration.ofMillis(2));
  private static final String ME = "Basic bWU6c2VjcmV0"; // me:secret

  @TempDir Path folder;
  private final FakeIndex fake = new FakeIndex().add("foo", "foo-1.tar.gz", new byte[] {1});
  private final FakeIndex other = new FakeIndex().add("foo", "foo-1.tar.gz", new byte[] {1});

  @AfterEach
  void close() {
    fake.close();
    other.close();
  }

  private static IndexClient index(URI url, Map<String, String> environment) {
    return index(IndexConfiguration.of(new IndexUrl(url)), environment);
  }

  private static IndexClient index(
      IndexConfiguration configuration, Map<String, String> environment) {
    return new IndexClient(
        UsualIndex.OPTIONS, () -> configuration, environment, AT_ONCE, Optional.empty());
  }

  private static URI withLogin(URI url) {
    return URI.create(url.toString().replace("://", "://me:secret@"));
  }

  private static Fault status(int status) {
    return new Fault.Status(status, Map.of());
  }

  private boolean finds() {
    return index(fake.url("/simple/"), Map.of()).project(FOO).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 502, 503, 504, 429, 408})
  void triesAgainAfterAFaultThatMayPass(int status) {
    fake.failing(PAGE, status(status), status(status));

    assertThat(finds()).isTrue();
    assertThat(fake.requestsFor(PAGE)).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:///dev/zero", "file:///dev/null"})
  void readsRegularFilesOnly(String address) {
    assertThatThrownBy(() ->
            index(fake.url("/simple/"), Map.of())
                .download(
                    DistributionFile.of(URI.create(address)), List.of(), folder.resolve("file")))
        .hasMessageContaining("is not a regular file");
  }

  @Test
  void triesAgainAfterABrokenConnectionOrBody() {
    fake.failing(PAGE, new Fault.Reset(), new Fault.ShortBody(20), new Fault.Reset());

    assertThat(finds()).isTrue();
    assertThat(fake.requestsFor(PAGE)).isGreaterThanOrEqualTo(4);
  }

  /// Any answer is too slow for one that should have begun before it was asked for.
  private record Impatient() implements IndexTransport.Exchange<byte[]> {
    @Override
    public ResponseBodyStream.TimeLimit pace() {
      return new ResponseBodyStream.TimeLimit(Duration.ofMinutes(-1), Long.MAX_VALUE);
    }

    @Override
    public byte[] read(HttpResponse answer) throws IOException {
      return answer.body().readAllBytes();
    }
  }

  @Test
  void givesUpWhatComesTooSlowly() {
    IndexTransport transport = new IndexTransport(IndexConfiguration.of(), Map.of(), AT_ONCE, Map.of());

    assertThatThrownBy(() -> transport.get(fake.url(PAGE), new Impatient()))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("sends too slowly");
    assertThat(fake.requestsFor(PAGE)).as("one try").isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "60, 0, true",
    "121, 0, false",
    "3600, 1200, false",
    "3600, 2000000, true",
    "9000, 8000000, true"
  })
  void aSlowLineIsFastEnoughForAFile(int seconds, long bytes, boolean kept) {
    DistributionFile file = DistributionFile.of(fake.url("demo-1.0.tar.gz"));
    ResponseBodyStream.TimeLimit pace = new ResumableDownload(file, List.of(), Path.of("unused"), _ -> {}).pace();
    assertThat(pace.allows(Duration.ofSeconds(seconds), bytes)).isEqualTo(kept);
  }

  @Test
  void waitsAsTheServerAsks() {
    fake.failing(PAGE, new Fault.Status(429, Map.of("Retry-After", "86400")));

    assertThat(finds()).as("the back-off's longest wait bounds what a server may ask").isTrue();
  }

  @Test
  void givesUpAfterFiveRetries() {
    fake.failing(PAGE, IntStream.range(0, 10).mapToObj(_ -> status(503)).toArray(Fault[]::new));

    assertThatThrownBy(this::finds)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("status 503 (tried 6 times)")
        .hasMessageContaining(fake.url(PAGE).toString());
    assertThat(fake.requestsFor(PAGE)).isEqualTo(6);
  }

  @Test
  void givesUpOnAServerThatStalls() {
    fake.failing(PAGE, new Fault.Stall(), new Fault.Stall());
    IndexConfiguration impatient = configuration(Duration.ofMillis(300), 1);

    assertThatThrownBy(() -> index(impatient, Map.of()).project(FOO))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("sends nothing for")
        .hasMessageContaining("tried 2 times");
  }

  private IndexConfiguration configuration(Duration timeout, int retries) {
    return new IndexConfiguration(
        List.of(fake.index()),
        CaCertificates.DEFAULT,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        timeout,
        retries,
        /* noIndex= */ false,
        List.of(),
        List.of(),
        IndexRouter.NONE,
        Keyring.NONE);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 403, 405, 451})
  void aRefusalIsNotTriedAgain(int status) {
    fake.failing(PAGE, status(status));

    assertThatThrownBy(this::finds)
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(e.problem()).isInstanceOf(Problem.IndexFailed.class))
        .hasMessageContaining("status " + status);
    assertThat(fake.requestsFor(PAGE)).isOne();
  }

  @Test
  void aHostThatCannotBeReachedIsOneLine() {
    URI url = fake.url("/simple/");
    fake.close();

    assertThatThrownBy(() -> index(url, Map.of()).project(FOO))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("cannot be reached (tried 6 times)");
  }

  @Test
  void credentialsOfTheIndexAreSentButNeverShown() {
    fake.requiring(ME);
    IndexClient index = index(withLogin(fake.url("/simple/")), Map.of());

    DistributionFile file = index.project(FOO).orElseThrow().files().getFirst();
    index.download(file, List.of(), folder.resolve("file"));

    assertThat(index.project(FOO).orElseThrow().from()).doesNotContain("secret");
    fake.failing("/files/foo-1.tar.gz", status(401));
    assertThatThrownBy(() -> index.download(file, List.of(), folder.resolve("file")))
        .isInstanceOf(SetupException.class)
        .hasMessageNotContaining("secret")
        .hasMessageContaining("credentials");
  }

  @Test
  void credentialsOfTheNetrcFileAreSent() throws IOException {
    fake.requiring(ME);
    Files.writeString(folder.resolve(".netrc"), "machine 127.0.0.1 login me password secret");

    Map<String, String> environment = Map.of("HOME", folder.toString());
    assertThat(index(fake.url("/simple/"), environment).project(FOO)).isPresent();
  }

  @Test
  void noOtherHostGetsTheCredentials() {
    fake.redirecting(PAGE, other.url(PAGE).toString());

    assertThat(index(withLogin(fake.url("/simple/")), Map.of()).project(FOO)).isPresent();
    assertThat(fake.requests().getFirst().header("authorization")).contains(ME);
    assertThat(other.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void aRedirectChoosesNoCredentials() throws IOException {
    Path netrc = Files.writeString(folder.resolve("n"), "default login me password secret");
    fake.redirecting(PAGE, withLogin(other.url(PAGE)).toString());

    Map<String, String> environment = Map.of("NETRC", netrc.toString());
    assertThat(index(fake.url("/simple/"), environment).project(FOO)).isPresent();
    assertThat(other.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void aFileOnAnotherHostGetsNoCredentials() {
    fake.add(
        "bar",
        "foo-1.tar.gz",
        new byte[] {1},
        Map.of("url", other.url("/f/foo-1.tar.gz").toString()));
    IndexClient index = index(withLogin(fake.url("/simple/")), Map.of());

    DistributionFile file = index.project(ProjectName.of("bar")).orElseThrow().files().getFirst();
    index.download(file, List.of(), folder.resolve("file"));

    assertThat(other.requests().getFirst().header("authorization")).isEmpty();
  }

  /// A page may link to any host, so its links choose nobody who gets a login.
  @ParameterizedTest
  @ValueSource(strings = {"default", "machine 127.0.0.1"})
  void theNetrcFilesLoginIsForTheIndexAndNotForWhatItLinksTo(String entry) throws IOException {
    Path netrc = Files.writeString(folder.resolve("n"), entry + " login me password secret");
    fake.requiring(ME)
        .add(
            "bar",
            "foo-1.tar.gz",
            new byte[] {1},
            Map.of("url", other.url("/f/foo-1.tar.gz").toString()));
    IndexClient index = index(fake.url("/simple/"), Map.of("NETRC", netrc.toString()));

    for (String project : List.of("foo", "bar")) {
      DistributionFile file =
          index.project(ProjectName.of(project)).orElseThrow().files().getFirst();
      index.download(file, List.of(), folder.resolve(project));
    }

    assertThat(fake.requestsFor("/files/foo-1.tar.gz")).isOne();
    assertThat(other.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void redirectsEnd() {
    for (int i = 0; i < 20; i++) {
      fake.redirecting(PAGE, PAGE);
    }

    assertThatThrownBy(this::finds)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("redirects more than 10 times");
    assertThat(fake.requestsFor(PAGE)).isEqualTo(11);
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
  void redirectsLeadToTheWebOnly(String location) {
    fake.redirecting(PAGE, location);

    assertThatThrownBy(this::finds)
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("redirects to something");
  }

  @Test
  void goesThroughTheProxyWithItsCredentials() {
    URI elsewhere = URI.create("http://packages.example.invalid/simple/");
    String proxy = "http://me:secret@" + fake.authority();

    IndexConfiguration trusting =
        IndexConfiguration.of(new IndexUrl(elsewhere))
            .with(
                new IndexOptions(
                    Optional.empty(),
                    List.of(),
                    List.of("packages.example.invalid"),
                    /* noIndex= */ false,
                    List.of(),
                    List.of()));
    IndexClient index = index(trusting, Map.of("http_proxy", proxy));

    assertThat(index.project(FOO)).isPresent();
    assertThat(fake.requests().getFirst().header("proxy-authorization")).contains(ME);
    assertThat(fake.requests().getFirst().header("authorization")).isEmpty();
  }

  @Test
  void anIndexWithoutTlsMustBeTrusted() {
    URI elsewhere = URI.create("http://me:secret@packages.example.invalid/simple/");
    String proxy = "http://" + fake.authority();

    assertThatThrownBy(() -> index(elsewhere, Map.of("http_proxy", proxy)).project(FOO))
        .isInstanceOf(AsamanException.class)
        .hasMessageContaining("--trusted-host packages.example.invalid")
        .hasMessageNotContaining("secret");
    assertThat(fake.requests()).isEmpty();
  }

  @Test
  void exceptionsGoDirectlyAndWithoutTheProxysCredentials() {
    Map<String, String> environment =
        Map.of("http_proxy", "http://me:secret@" + other.authority(), "no_proxy", "127.0.0.1");

    assertThat(index(fake.url("/simple/"), environment).project(FOO)).isPresent();
    assertThat(other.requests()).isEmpty();
    assertThat(fake.requests().getFirst().header("proxy-authorization")).isEmpty();
  }

  @Test
  void anInterruptEndsTheWaitForAServer() throws Exception {
    fake.failing(PAGE, new Fault.Stall());
    FutureTask<?> asking =
        new FutureTask<>(() -> index(configuration(Duration.ofDays(1), 0), Map.of()).project(FOO));
    Thread thread = Thread.ofPlatform().start(asking);
    while (fake.requestsFor(PAGE) == 0) {
      Thread.sleep(10);
    }
    thread.interrupt();
    assertThatThrownBy(asking::get).hasCauseInstanceOf(CancellationException.class);
  }
}
