package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.SyncedProjectFixture.formatPinnedRequirement;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `--wheels-from` with a private wheel server whose URL has an access token in the query
/// string.
final class PrivateWheelhouseTest {
  private static final String SECRET = "made-up";
  private static final String TOKEN_QUERY = "id=me@example.org&sig=" + SECRET + "%2B";
  private static final String DEMO_WHEEL = "demo-1.0-py3-none-any.whl";
  private static final String OTHER_WHEEL = "other-1.0-py3-none-any.whl";
  private static final String CLOSED_SOURCE_WHEEL = "closed-1.0-py3-none-any.whl";
  private static final String SINGLE_ERROR_PATTERN =
      "error: .*\n(  cause: .*\n)?(hint: .*\n(  asaman .*\n)?)*";

  @TempDir Path tempDir;
  private SyncedProjectFixture fixture;
  private final FakeIndex server = new FakeIndex();
  private final FakeIndex otherServer = new FakeIndex();
  private final String wheelhouseUrl = server.url("/store").toString();
  private final String urlWithToken = wheelhouseUrl + "?" + TOKEN_QUERY;

  @BeforeEach
  void moveWheelsOutOfProject() throws Exception {
    fixture = new SyncedProjectFixture(tempDir);
    fixture.runShell("mkdir ../place; cp wheels/*.whl ../place; git rm -q wheels/*.whl*");
    fixture.commit();
  }

  @AfterEach
  void tearDown() {
    fixture.close();
    server.close();
    otherServer.close();
  }

  private void upload(FakeIndex targetServer, String... wheels) {
    for (String wheel : wheels) {
      targetServer.add(
          "any",
          wheel,
          LockAndBuildCommandFixture.readBytes(tempDir.resolve("place").resolve(wheel)));
    }
  }

  /// Runs `asaman sync` with a separate cache, so that the wheels built during setup cannot be
  /// reused.
  private CliTestRunner.Result sync(String... options) {
    return fixture.buildFixture.runWithCache(
        "empty",
        Stream.concat(
                Stream.of("sync", fixture.projectDir.toString(), "--no-install", "-v"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private static String formatHtmlLink(Object url) {
    return "<a href='" + url + "'>wheel</a>";
  }

  @Test
  void doesNotWriteAccessTokenToDisk() throws Exception {
    upload(server, DEMO_WHEEL, OTHER_WHEEL, CLOSED_SOURCE_WHEEL);

    assertThat(assertExitCode(0, sync("--wheels-from", urlWithToken), "3 fetched"))
        .doesNotContain(SECRET);

    assertThat(server.requests()).allMatch(request -> TOKEN_QUERY.equals(request.query()));
    fixture.runShell("test -d ../empty; ! grep -r " + SECRET + " . ../empty");
  }

  @Test
  void doesNotSendAccessTokenToUnrelatedUrls() {
    upload(server, DEMO_WHEEL, OTHER_WHEEL, CLOSED_SOURCE_WHEEL);
    upload(otherServer, OTHER_WHEEL);
    server
        .redirectOnce("/store/demo/", "/store/moved/demo/")
        .addPage("/store/moved/demo/", "text/html", formatHtmlLink(DEMO_WHEEL + "#top"))
        .addPage("/store/other/", "text/html", formatHtmlLink(OTHER_WHEEL + "?own"))
        .redirectOnce(
            "/store/other/" + OTHER_WHEEL, otherServer.url("/store/" + OTHER_WHEEL).toString())
        .addPage(
            "/store/closed/", "text/html", formatHtmlLink("../../store2/" + CLOSED_SOURCE_WHEEL));

    assertExitCode(0, sync("--no-build", "--wheels-from", urlWithToken), "3 fetched");

    assertThat(server.requests())
        .map(request -> request.path() + "?" + request.query())
        .contains(
            "/store/moved/demo/?" + TOKEN_QUERY,
            "/store/moved/demo/" + DEMO_WHEEL + "?" + TOKEN_QUERY,
            "/store/other/" + OTHER_WHEEL + "?own",
            "/store2/" + CLOSED_SOURCE_WHEEL + "?");
    assertThat(otherServer.requests()).map(FakeIndex.Request::query).containsExactly("");
  }

  @Test
  void explainsThatTokenIsNotSentOutsideWheelhouseUrl() {
    server.addPage("/store/demo/", "text/html", formatHtmlLink("../../files/" + DEMO_WHEEL));

    assertExitCode(
        1,
        sync("--no-build", "--wheels-from", urlWithToken),
        "demo==1.0: failed to download from",
        "the token is sent only below this URL");
  }

  @Test
  void redactsTokenInUrlWithoutScheme() {
    assertThat(
            assertExitCode(
                2, sync("--wheels-from", "127.0.0.1/files/?" + SECRET), "is not an HTTP URL"))
        .doesNotContain(SECRET);
  }

  @Test
  void redactsConfiguredTokenInEveryReportFormat() throws Exception {
    upload(server, DEMO_WHEEL, OTHER_WHEEL, CLOSED_SOURCE_WHEEL);
    fixture.write(
        "asaman.toml", "wheels-from = '" + urlWithToken + "'\n" + fixture.read("asaman.toml"));
    Path json = tempDir.resolve("report.json");

    assertExitCode(0, sync("--no-build"), "3 fetched");
    assertThat(server.requests()).allMatch(request -> TOKEN_QUERY.equals(request.query()));

    // Markdown must hide the token too, because the GitHub Action publishes that report as the job
    // summary.
    for (String format : new String[] {"text", "markdown", "sarif"}) {
      CliTestRunner.Result result =
          fixture.buildFixture.run(
              "verify",
              fixture.projectDir.resolve("requirements.txt").toString(),
              "--quick",
              "--since=HEAD",
              "-v",
              "--format=" + format,
              "--json=" + json);
      assertThat(assertExitCode(0, result) + Files.readString(json))
          .contains(wheelhouseUrl)
          .doesNotContain(SECRET);
    }
    fixture.runShell("! grep -r " + SECRET + " ../empty ../store");
  }

  @Test
  void redactsTokenInErrorMessages() throws Exception {
    String urlWithoutScheme = urlWithToken.replace("http://", "");
    Stream.of(
            sync("--wheel-from=" + urlWithToken),
            sync(urlWithToken),
            sync("--jobs", urlWithToken),
            sync("--output", "--wheels-from=" + urlWithToken),
            sync("--wheels-from", urlWithoutScheme),
            sync("--wheels-from", "file:" + urlWithoutScheme),
            sync("--wheels-from", "s3://" + urlWithoutScheme),
            sync("--wheels-from", "https:/" + urlWithoutScheme),
            sync("--wheels-from", "https://[" + urlWithoutScheme),
            fixture.buildFixture.run("sync", urlWithToken),
            fixture.buildFixture.run("verify", "--wheels-from=" + urlWithToken))
        .forEach(result ->
            assertThat(assertExitCode(2, result))
                .matches(SINGLE_ERROR_PATTERN)
                .doesNotContain(SECRET));

    SdistBuilder failingSdist =
        new SdistBuilder("third", "1.0").appendToBackend("raise SystemExit(1)\n");
    fixture.write(
        "requirements.txt",
        fixture.read("requirements.txt")
            + formatPinnedRequirement(
                "third",
                fixture.buildFixture.publishSdist(failingSdist, "third", "1.0"),
                fixture.buildFixture.publishWheel("third", "1.0")));
    assertThat(
            assertExitCode(
                1,
                sync("--wheels-from", urlWithToken),
                "to use the published wheel instead, run:",
                wheelhouseUrl + "?TOKEN"))
        .doesNotContain(SECRET);
  }

  @Test
  void redactsTokenInCrashReport() throws Exception {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);

    new CommandLineRunner("asaman", new Console(Map.of(), stream, stream))
        .reportBug(
            new IllegalStateException(new IllegalArgumentException("at index 7: " + urlWithToken)));

    Path report = Path.of(output.toString(StandardCharsets.UTF_8).strip().split(" attach ", 2)[1]);
    assertThat(report).content().contains(wheelhouseUrl).doesNotContain(SECRET);
    Files.delete(report);
  }

  @Test
  void distinguishesMissingWheelFromPossibleAuthFailure() {
    String[] fetchOptions = {"--no-build", "--wheels-from", urlWithToken};
    String notFound = "not found in " + wheelhouseUrl;
    assertThat(
            assertExitCode(
                1,
                sync(fetchOptions),
                "other==1.0: " + notFound + " (status 404)",
                "whether it needs credentials"))
        .doesNotContain(notFound + "\n", SECRET);

    upload(server, OTHER_WHEEL);
    assertThat(assertExitCode(1, sync(fetchOptions), "demo==1.0: " + notFound))
        .doesNotContain("status 404", "credentials");

    server.remove("any").addPage("/store", "text/html", "");
    assertThat(assertExitCode(1, sync(fetchOptions), "demo==1.0: " + notFound))
        .doesNotContain("status 404", "credentials");
  }
}
