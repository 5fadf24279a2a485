package org.asaman.cli;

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
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.ScriptedSdist;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which index asaman queries for each package in a uv project that has both a public and a
/// private index.
class UvProjectPackageIndexesTest {
  private static final Map<String, Object> UPLOAD_METADATA =
      Map.of("upload-time", "2015-01-01T00:00:00Z", "core-metadata", false);

  @TempDir Path tempDir;
  private PublishedWheelFixture fixture;
  private FakeIndex privateIndex;
  private final FakeIndex publicIndex = new FakeIndex();

  @BeforeEach
  void setUp() {
    fixture = new PublishedWheelFixture(tempDir);
    privateIndex =
        fixture.index.add(
            "tool",
            PublishedWheelFixture.WHEEL_FILE_NAME,
            fixture.originalWheel(),
            UPLOAD_METADATA);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
    publicIndex.close();
  }

  @Test
  void usesIndexPinnedByWorkspaceMember() throws Exception {
    writePyproject(
        "",
        "'member'",
        "sources.member.workspace = true\nworkspace.members = ['libs/*']\n"
            + formatIndexSettings("explicit = true"));
    writePyproject("libs/member", "'tool'", "sources.tool = {index = 'own'}");
    String lock = runUvLock();
    assertVerifyReportsMatch(lock);
    assertVerifyReportsMatch(
        Files.writeString(tempDir.resolve("app/libs/member/requirements.txt"), "tool==1.0")
            .toString());
    assertThat(publicIndex.countRequests("/simple/tool/")).isZero();
    int initialRequestCount = privateIndex.requests().size();
    var _ = fixture.verify(lock, "-i", publicIndex.indexUrl().toString());
    assertThat(publicIndex.countRequests("/simple/tool/")).isPositive();
    assertThat(privateIndex.requests()).hasSize(initialRequestCount);
    assertVerifyReportsMatch(
        lock,
        "-i",
        publicIndex.indexUrl().toString(),
        "--extra-index-url",
        privateIndex.indexUrl().toString());
  }

  @Test
  void doesNotQueryPublicIndexForPrivatePackage() throws Exception {
    writePyproject("", "'tool'", formatIndexSettings("explicit = false"));
    assertVerifyReportsMatch(runUvLock());
    assertThat(publicIndex.countRequests("/simple/tool/")).isZero();
  }

  @Test
  void ignoresUvSourceWithMarkerForOtherPlatform() throws Exception {
    publishWheel(publicIndex, "tool", "9", "");
    writePyproject(
        "",
        "'tool'",
        "sources.tool = {index = 'open', marker = 'os_name == \"nt\"'}\n"
            + formatIndexSettings("explicit = false"));
    String lock = runUvLock();
    long initialRequestCount = publicIndex.countRequests("/simple/tool/");
    assertVerifyReportsMatch(lock);
    assertThat(publicIndex.countRequests("/simple/tool/")).isEqualTo(initialRequestCount);
  }

  @Test
  void supportsFlatIndexServedAsHtmlPage() throws Exception {
    String link = "<a href='/files/%1$s#sha256=%2$s'>%1$s</a>";
    Path sdist = tempDir.resolve("tool-1.0.tar.gz");
    privateIndex.addPage(
        "/all.html",
        "text/html",
        link.formatted(
                PublishedWheelFixture.WHEEL_FILE_NAME, FakeIndex.sha256(fixture.originalWheel()))
            + link.formatted(sdist.getFileName(), FakeIndex.sha256(Files.readAllBytes(sdist))));
    writePyproject(
        "",
        "'tool'",
        formatIndexSettings("format = 'flat'")
            .replace(privateIndex.indexUrl().toString(), privateIndex.url("/all.html").toString()));
    long initialRequestCount = privateIndex.countRequests("/simple/tool/");
    assertVerifyReportsMatch(runUvLock());
    assertThat(privateIndex.countRequests("/simple/tool/")).isEqualTo(initialRequestCount);
  }

  @Test
  void fetchesTransitiveBuildDependencyFromPinnedIndex() throws Exception {
    publishWheel(publicIndex, "back", "1", "Requires-Dist: low\n");
    publishWheel(publicIndex, "low", "9", "");
    publishWheel(privateIndex, "low", "1+own", "");
    writePyproject(
        "", "", "sources.low = {index = 'own'}\n" + formatIndexSettings("explicit = true"));
    CliTestRunner.Result buildResult = build();
    assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
    assertThat(publicIndex.countRequests("/simple/low/")).isZero();
    assertThat(privateIndex.countRequests("/simple/back/")).isZero();
  }

  @Test
  void triesNextIndexAfterHttp403() throws Exception {
    publishWheel(publicIndex, "back", "1", "");
    writePyproject("", "", formatIndexSettings("explicit = false"));
    FakeIndex.Fault forbidden = new FakeIndex.Fault.Status(403, Map.of());
    privateIndex.injectFaults(
        "/simple/back/", Collections.nCopies(20, forbidden).toArray(FakeIndex.Fault[]::new));
    try (FakeIndex authenticatedIndex =
        new FakeIndex().requireAuthorization("Basic bWU6c2VjcmV0")) {
      CliTestRunner.Result unauthorizedResult =
          build("--with-index", authenticatedIndex.indexUrl().toString());
      assertThat(unauthorizedResult.exitCode()).as(unauthorizedResult.err()).isEqualTo(2);
      assertThat(unauthorizedResult.err())
          .contains("requires credentials (status 401)", "check the credentials");
    }
    CliTestRunner.Result buildResult = build();
    assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
  }

  /// Runs `asaman build` on an sdist that has a package named `back` as its build requirement.
  private CliTestRunner.Result build(String... options) throws IOException {
    Path sdist = new ScriptedSdist("needy", "pass").writeWithBuildDependency("back", tempDir);
    Path file = Files.writeString(tempDir.resolve("app/requirements.txt"), sdist.toString());
    return fixture.run(
        Stream.concat(
                Stream.of(
                    "build",
                    file.toString(),
                    "--no-hash",
                    "-o",
                    tempDir.resolve("wheels").toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private void assertVerifyReportsMatch(String... arguments) {
    CliTestRunner.Result result = fixture.verify(arguments);
    assertThat(result.exitCode()).as(result.toString()).isZero();
    assertThat(fixture.readFirstResult().path("result").asString())
        .as(result.toString())
        .isEqualTo("match");
  }

  private static void publishWheel(
      FakeIndex index, String name, String version, String extraMetadata) {
    String distInfoDir = name + "-" + version + ".dist-info/";
    index.add(
        name,
        name + "-" + version + "-py3-none-any.whl",
        PublishedWheelFixture.zip(
            Map.of(
                distInfoDir + "METADATA",
                "Metadata-Version: 2.1\nName: %s\nVersion: %s\n%s"
                    .formatted(name, version, extraMetadata)
                    .getBytes(UTF_8),
                distInfoDir + "WHEEL",
                "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n".getBytes(UTF_8),
                distInfoDir + "RECORD",
                new byte[0])),
        UPLOAD_METADATA);
  }

  private String formatIndexSettings(String option) {
    return "index = [{name = 'own', url = '%s', %s}, {name = 'open', url = '%s', default = true}]"
        .formatted(privateIndex.indexUrl(), option, publicIndex.indexUrl());
  }

  private void writePyproject(String path, String dependencies, String settings)
      throws IOException {
    Path projectDir = Files.createDirectories(tempDir.resolve("app").resolve(path));
    Files.writeString(
        projectDir.resolve("pyproject.toml"),
        "[project]\nname = '%s'\nversion = '1'\ndependencies = [%s]\n[tool.uv]\n%s"
            .formatted(projectDir.getFileName(), dependencies, settings));
  }

  private String runUvLock() throws Exception {
    ChildProcess.ProcessResult result =
        new ChildProcess(
                List.of(
                    TestPrerequisites.findUv().toString(),
                    "lock",
                    "--no-cache",
                    "--python",
                    PublishedWheelFixture.findPython()),
                Map.of("PATH", System.getenv("PATH"), "HOME", tempDir.toString()),
                tempDir.resolve("app"),
                "",
                Duration.ofMinutes(2))
            .run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return tempDir.resolve("app/uv.lock").toString();
  }
}
