package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.asaman.testing.Suspect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands in projects that the real uv locked against a public and a private index.
class UvProjectPackageIndexesTest {
  private static final Map<String, Object> LISTED =
      Map.of("upload-time", "2015-01-01T00:00:00Z", "core-metadata", false);

  @TempDir Path folder;
  private PublishedWheelFixture world;
  private FakeIndex own;
  private final FakeIndex open = new FakeIndex();

  @BeforeEach
  void host() {
    world = new PublishedWheelFixture(folder);
    own = world.index.add("tool", PublishedWheelFixture.WHEEL, world.honest(), LISTED);
  }

  @AfterEach
  void close() {
    world.close();
    open.close();
  }

  @Test
  void aWorkspaceMemberPinsAPackageUnlessAnIndexIsGiven() throws Exception {
    project(
        "",
        "'member'",
        "sources.member.workspace = true\nworkspace.members = ['libs/*']\n"
            + indexes("explicit = true"));
    project("libs/member", "'tool'", "sources.tool = {index = 'own'}");
    String lock = lock();
    assertMatch(lock);
    assertMatch(
        Files.writeString(folder.resolve("app/libs/member/requirements.txt"), "tool==1.0")
            .toString());
    assertThat(open.requestsFor("/simple/tool/")).isZero();
    int asked = own.requests().size();
    var _ = world.verify(lock, "-i", open.index().toString());
    assertThat(open.requestsFor("/simple/tool/")).isPositive();
    assertThat(own.requests()).hasSize(asked);
    assertMatch(lock, "-i", open.index().toString(), "--extra-index-url", own.index().toString());
  }

  @Test
  void theLockKeepsANameFromThePublicIndex() throws Exception {
    project("", "'tool'", indexes("explicit = false"));
    assertMatch(lock());
    assertThat(open.requestsFor("/simple/tool/")).isZero();
  }

  @Test
  void aPinForAnotherPlatformDoesNotApply() throws Exception {
    wheel(open, "tool", "9", "");
    project(
        "",
        "'tool'",
        "sources.tool = {index = 'open', marker = 'os_name == \"nt\"'}\n"
            + indexes("explicit = false"));
    String lock = lock();
    long asked = open.requestsFor("/simple/tool/");
    assertMatch(lock);
    assertThat(open.requestsFor("/simple/tool/")).isEqualTo(asked);
  }

  @Test
  void aFlatIndexMayBeAPage() throws Exception {
    String link = "<a href='/files/%1$s#sha256=%2$s'>%1$s</a>";
    Path sdist = folder.resolve("tool-1.0.tar.gz");
    own.page(
        "/all.html",
        "text/html",
        link.formatted(PublishedWheelFixture.WHEEL, FakeIndex.sha256(world.honest()))
            + link.formatted(sdist.getFileName(), FakeIndex.sha256(Files.readAllBytes(sdist))));
    project(
        "",
        "'tool'",
        indexes("format = 'flat'")
            .replace(own.index().toString(), own.url("/all.html").toString()));
    long asked = own.requestsFor("/simple/tool/");
    assertMatch(lock());
    assertThat(own.requestsFor("/simple/tool/")).isEqualTo(asked);
  }

  @Test
  void anIndirectBuildToolFollowsItsPin() throws Exception {
    wheel(open, "back", "1", "Requires-Dist: low\n");
    wheel(open, "low", "9", "");
    wheel(own, "low", "1+own", "");
    project("", "", "sources.low = {index = 'own'}\n" + indexes("explicit = true"));
    Commands.Result built = build();
    assertThat(built.exitCode()).as(built.err()).isZero();
    assertThat(open.requestsFor("/simple/low/")).isZero();
    assertThat(own.requestsFor("/simple/back/")).isZero();
  }

  @Test
  void aBuildToolMayMeet403ButNot401() throws Exception {
    wheel(open, "back", "1", "");
    project("", "", indexes("explicit = false"));
    FakeIndex.Fault forbidden = new FakeIndex.Fault.Status(403, Map.of());
    own.failing(
        "/simple/back/", Collections.nCopies(20, forbidden).toArray(FakeIndex.Fault[]::new));
    try (FakeIndex closed = new FakeIndex().requiring("Basic bWU6c2VjcmV0")) {
      Commands.Result refused = build("--with-index", closed.index().toString());
      assertThat(refused.exitCode()).as(refused.err()).isEqualTo(2);
      assertThat(refused.err()).contains("needs a login (status 401)");
    }
    Commands.Result built = build();
    assertThat(built.exitCode()).as(built.err()).isZero();
  }

  /// Builds a package whose build requires `back`.
  private Commands.Result build(String... options) throws IOException {
    Path sdist = new Suspect("needy", "pass").requiring("back", folder);
    Path file = Files.writeString(folder.resolve("app/requirements.txt"), sdist.toString());
    return world.run(
        Stream.concat(
                Stream.of(
                    "build",
                    file.toString(),
                    "--no-hash",
                    "-o",
                    folder.resolve("wheels").toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private void assertMatch(String... arguments) {
    Commands.Result ended = world.verify(arguments);
    assertThat(ended.exitCode()).as(ended.toString()).isZero();
    assertThat(world.result().path("result").asString()).as(ended.toString()).isEqualTo("match");
  }

  private static void wheel(FakeIndex index, String name, String version, String more) {
    String info = name + "-" + version + ".dist-info/";
    index.add(
        name,
        name + "-" + version + "-py3-none-any.whl",
        PublishedWheelFixture.zip(
            Map.of(
                info + "METADATA",
                "Metadata-Version: 2.1\nName: %s\nVersion: %s\n%s"
                    .formatted(name, version, more)
                    .getBytes(UTF_8),
                info + "WHEEL",
                "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n".getBytes(UTF_8),
                info + "RECORD",
                new byte[0])),
        LISTED);
  }

  private String indexes(String option) {
    return "index = [{name = 'own', url = '%s', %s}, {name = 'open', url = '%s', default = true}]"
        .formatted(own.index(), option, open.index());
  }

  private void project(String path, String dependencies, String settings) throws IOException {
    Path place = Files.createDirectories(folder.resolve("app").resolve(path));
    Files.writeString(
        place.resolve("pyproject.toml"),
        "[project]\nname = '%s'\nversion = '1'\ndependencies = [%s]\n[tool.uv]\n%s"
            .formatted(place.getFileName(), dependencies, settings));
  }

  private String lock() throws Exception {
    ChildProcess.ProcessResult ended =
        new ChildProcess(
                List.of(
                    Needed.uv().toString(),
                    "lock",
                    "--no-cache",
                    "--python",
                    PublishedWheelFixture.python()),
                Map.of("PATH", System.getenv("PATH"), "HOME", folder.toString()),
                folder.resolve("app"),
                "",
                Duration.ofMinutes(2))
            .run();
    assertThat(ended.exitCode()).as(ended.stderr()).isZero();
    return folder.resolve("app/uv.lock").toString();
  }
}
