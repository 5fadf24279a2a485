package org.asaman.apps.cli;

import static org.asaman.apps.cli.SyncedProjectFixture.ends;
import static org.asaman.apps.cli.SyncedProjectFixture.pin;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A project whose wheels lie on a server that wants a token in the query.
final class PrivateWheelhouseTest {
  private static final String SECRET = "made-up";
  private static final String QUERY = "id=me@example.org&sig=" + SECRET + "%2B";
  private static final String DEMO = "demo-1.0-py3-none-any.whl";
  private static final String OTHER = "other-1.0-py3-none-any.whl";
  private static final String CLOSED = "closed-1.0-py3-none-any.whl";

  @TempDir Path folder;
  private SyncedProjectFixture world;
  private final FakeIndex server = new FakeIndex();
  private final FakeIndex elsewhere = new FakeIndex();
  private final String store = server.url("/store").toString();
  private final String address = store + "?" + QUERY;

  @BeforeEach
  void moveTheWheels() throws Exception {
    world = new SyncedProjectFixture(folder);
    world.shell("mkdir ../place; cp wheels/*.whl ../place; git rm -q wheels/*.whl*");
    world.commit();
  }

  @AfterEach
  void close() {
    world.close();
    server.close();
    elsewhere.close();
  }

  private void upload(FakeIndex to, String... wheels) {
    for (String wheel : wheels) {
      to.add("any", wheel, BuildLockFixture.bytes(folder.resolve("place").resolve(wheel)));
    }
  }

  /// Syncs with another cache than the one that built the wheels.
  private Commands.Result sync(String... options) {
    return world.files.runWithStore(
        "empty",
        Stream.concat(
                Stream.of("sync", world.app.toString(), "--no-install", "-v"), Stream.of(options))
            .toArray(String[]::new));
  }

  private static String link(Object address) {
    return "<a href='" + address + "'>wheel</a>";
  }

  @Test
  void eachRequestHasTheTokenAndNothingKeepsIt() throws Exception {
    upload(server, DEMO, OTHER, CLOSED);

    assertThat(ends(0, sync("--wheels-from", address), "3 fetched")).doesNotContain(SECRET);

    assertThat(server.requests()).allMatch(request -> QUERY.equals(request.query()));
    world.shell("test -d ../empty; ! grep -r " + SECRET + " . ../empty");
  }

  @Test
  void onlyLinksAndRedirectsBelowTheAddressGetTheToken() {
    upload(server, DEMO, OTHER, CLOSED);
    upload(elsewhere, OTHER);
    server
        .redirecting("/store/demo/", "/store/moved/demo/")
        .page("/store/moved/demo/", "text/html", link(DEMO + "#top"))
        .page("/store/other/", "text/html", link(OTHER + "?own"))
        .redirecting("/store/other/" + OTHER, elsewhere.url("/store/" + OTHER).toString())
        .page("/store/closed/", "text/html", link("../../store2/" + CLOSED));

    ends(0, sync("--no-build", "--wheels-from", address), "3 fetched");

    assertThat(server.requests())
        .map(request -> request.path() + "?" + request.query())
        .contains(
            "/store/moved/demo/?" + QUERY,
            "/store/moved/demo/" + DEMO + "?" + QUERY,
            "/store/other/" + OTHER + "?own",
            "/store2/" + CLOSED + "?");
    assertThat(elsewhere.requests()).map(FakeIndex.Request::query).containsExactly("");
  }

  @Test
  void aListedWheelThatLacksTheTokenIsNotCalledAbsent() {
    server.page("/store/demo/", "text/html", link("../../files/" + DEMO));

    ends(
        1,
        sync("--no-build", "--wheels-from", address),
        "demo==1.0: no answer from",
        "only files below this address get its token");
  }

  @Test
  void anAddressWithoutItsSchemeDoesNotShowABareToken() {
    assertThat(ends(2, sync("--wheels-from", "127.0.0.1/files/?" + SECRET), "is no web address"))
        .doesNotContain(SECRET);
  }

  @Test
  void theSettingTakesATokenAndNoReportShowsIt() throws Exception {
    upload(server, DEMO, OTHER, CLOSED);
    world.write("asaman.toml", "wheels-from = '" + address + "'\n" + world.read("asaman.toml"));
    Path json = folder.resolve("report.json");

    ends(0, sync("--no-build"), "3 fetched");
    assertThat(server.requests()).allMatch(request -> QUERY.equals(request.query()));

    // The action puts the Markdown into the summary of its job.
    for (String format : new String[] {"text", "markdown", "sarif"}) {
      Commands.Result result =
          world.files.run(
              "verify",
              world.app.resolve("requirements.txt").toString(),
              "--quick",
              "--since=HEAD",
              "-v",
              "--format=" + format,
              "--json=" + json);
      assertThat(ends(0, result) + Files.readString(json)).contains(store).doesNotContain(SECRET);
    }
    world.shell("! grep -r " + SECRET + " ../empty ../store");
  }

  @Test
  void noErrorShowsTheToken() throws Exception {
    String bare = address.replace("http://", "");
    Stream.of(
            sync("--wheel-from=" + address),
            sync(address),
            sync("--jobs", address),
            sync("--output", "--wheels-from=" + address),
            sync("--wheels-from", bare),
            sync("--wheels-from", "file:" + bare),
            sync("--wheels-from", "s3://" + bare),
            sync("--wheels-from", "https:/" + bare),
            sync("--wheels-from", "https://[" + bare),
            world.files.run("sync", address),
            world.files.run("verify", "--wheels-from=" + address))
        .forEach(result -> assertThat(ends(2, result)).hasLineCount(1).doesNotContain(SECRET));

    SdistBuilder broken = new SdistBuilder("third", "1.0").backend("raise SystemExit(1)\n");
    world.write(
        "requirements.txt",
        world.read("requirements.txt")
            + pin(
                "third",
                world.files.sdist(broken, "third", "1.0"),
                world.files.wheel("third", "1.0")));
    assertThat(ends(1, sync("--wheels-from", address), "to go on, run:", store + "?TOKEN"))
        .doesNotContain(SECRET);
  }

  @Test
  void theReportOfABugLacksTheToken() throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);

    new CommandLineRunner("asaman", new Console(Map.of(), stream, stream))
        .bug(new IllegalStateException(new IllegalArgumentException("at index 7: " + address)));

    Path report = Path.of(printed.toString(StandardCharsets.UTF_8).strip().split(" with ", 2)[1]);
    assertThat(report).content().contains(store).doesNotContain(SECRET);
    Files.delete(report);
  }

  @Test
  void aWheelIsAbsentOnlyFromAServerThatHasServedSomething() {
    String[] fetch = {"--no-build", "--wheels-from", address};
    assertThat(ends(1, sync(fetch), "other==1.0: missing from " + store + ", or hidden without a"))
        .doesNotContain("absent", SECRET);

    upload(server, OTHER);
    assertThat(ends(1, sync(fetch), "demo==1.0: absent from " + store)).doesNotContain("hidden");

    server.remove("any").page("/store", "text/html", "");
    assertThat(ends(1, sync(fetch), "demo==1.0: absent from " + store)).doesNotContain("hidden");
  }
}
