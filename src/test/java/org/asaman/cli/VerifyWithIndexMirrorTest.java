package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.asaman.check.input.VerifyCommandArgumentParser;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.ScriptedSdist;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyWithIndexMirrorTest {
  private static final String WINDOWS_WHEEL = "tool-1.0-cp311-cp311-win_amd64.whl";
  private static final Map<String, Object> METADATA_WITHOUT_HASHES = Map.of("hashes", Map.of());
  private static final byte[] OTHER_CONTENT = {1};
  @TempDir Path tempDir;
  private PublishedWheelFixture fixture;

  @BeforeEach
  void setUp() {
    fixture = new PublishedWheelFixture(tempDir);
    fixture.index.add(
        "tool",
        PublishedWheelFixture.WHEEL_FILE_NAME,
        fixture.originalWheel(),
        METADATA_WITHOUT_HASHES);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  @Test
  void reportsPinnedHashMissingFromMirror() throws Exception {
    String requirement =
        "tool==1.0 --hash=" + sha512(fixture.originalWheel()) + " --hash=" + sha512(OTHER_CONTENT);
    assertThat(verify("requirements.txt", requirement))
        .containsExactlyInAnyOrder("match", "unknown");
    assertThat(fixture.readResults().toString())
        .contains(sha512(OTHER_CONTENT), "--extra-index-url", "a guess");
    fixture.index.add("tool", WINDOWS_WHEEL, OTHER_CONTENT, METADATA_WITHOUT_HASHES);
    assertThat(verify("requirements.txt", requirement)).containsExactly("match");
  }

  @Test
  void acceptsMirrorThatLacksWheelsForOtherPlatforms() throws IOException {
    assertThat(
            verifyLock(
                formatLockEntry(PublishedWheelFixture.WHEEL_FILE_NAME, fixture.originalWheel())
                    + ","
                    + formatLockEntry(WINDOWS_WHEEL, OTHER_CONTENT)))
        .containsExactly("match");
    assertThat(tempDir.resolve("result.json"))
        .content()
        .contains(WINDOWS_WHEEL)
        .doesNotContain("a guess");
  }

  @Test
  void reportsWheelFromUnconfiguredIndexAsUnverifiable() throws IOException {
    assertThat(verifyLock(formatLockEntry(PublishedWheelFixture.WHEEL_FILE_NAME, OTHER_CONTENT)))
        .containsExactly("unknown");
    assertThat(fixture.readFirstResult().path("summary").asString())
        .contains(
            PublishedWheelFixture.WHEEL_FILE_NAME,
            "https://team.invalid/simple",
            "--extra-index-url");
  }

  @Test
  void reportsWheelWithoutSdistAsUnverifiable() throws IOException {
    fixture.index.add(
        "tool", "tool-2.0+cpu-py3-none-any.whl", fixture.originalWheel(), METADATA_WITHOUT_HASHES);
    assertThat(verify("requirements.txt", "tool==2.0+cpu")).containsExactly("unknown");
    assertThat(fixture.readFirstResult().path("summary").asString())
        .contains("has no source distribution");
  }

  @Test
  void acceptsMirrorThatHasSubsetOfPinnedFiles() throws Exception {
    String requirementWithoutWheelHash =
        "tool==1.0 --hash="
            + sha512(Files.readAllBytes(tempDir.resolve("tool-1.0.tar.gz")))
            + " --hash="
            + sha512(OTHER_CONTENT);
    String requirement = requirementWithoutWheelHash + " --hash=" + sha512(fixture.originalWheel());
    var result =
        fixture.verify(Files.writeString(tempDir.resolve("r.txt"), requirement).toString());
    assertThat(result.exitCode()).as(result.out()).isZero();
    assertThat(result.err())
        .contains("hashes were not verified", "tool 1.0 " + sha512(OTHER_CONTENT));
    assertThat(result.out()).contains("skipped: 1 hash not in the index");
    assertThat(verify("r.txt", requirementWithoutWheelHash)).containsExactly("differs");
    fixture.index.add(
        "tool", "tool-1.0-1-py3-none-any.whl", new byte[] {2}, METADATA_WITHOUT_HASHES);
    assertThat(verify("r.txt", requirement)).containsExactlyInAnyOrder("match", "unknown");
  }

  @Test
  void findsBothLockFileAndWheelInProjectDirectory() throws IOException {
    Path project = fixture.writeLocalWheel(fixture.originalWheel()).getParent();
    Files.writeString(project.resolve("requirements.txt"), "tool\n");
    assertThat(VerifyCommandArgumentParser.findDependencyFiles(project)).isEmpty();
    Path lock = Files.writeString(project.resolve("uv.lock"), "version = 1\n");
    var targets =
        VerifyCommandArgumentParser.parse(
            List.of(project.toString()), InputStream.nullInputStream());
    assertThat(targets.dependencyFiles()).containsExactly(lock);
    assertThat(targets.wheelsAndRecipes()).hasSize(1);
  }

  @Test
  void readsSdistUploadDateFromLockFileWhenMirrorOmitsDates() throws IOException {
    byte[] sdist = Files.readAllBytes(new ScriptedSdist("app", "").write(tempDir));
    fixture.index.add("app", "app-1.0.tar.gz", sdist, METADATA_WITHOUT_HASHES);
    Files.writeString(
        tempDir.resolve("asaman.toml"), "[packages.app]\nextra-build-requires = ['tool']\n");
    String lock =
        Files.writeString(
                tempDir.resolve("pylock.toml"),
                "lock-version = '1.0'\n[[packages]]\nname = 'app'\nversion = '1.0'\nsdist = "
                    + formatLockEntry("app-1.0.tar.gz", sdist))
            .toString();
    String outputDir = tempDir.resolve("out").toString();
    var buildResult = fixture.run("-r", lock, "-o", outputDir);
    assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
    assertThat(buildResult.err())
        .contains("2026-11-02")
        .doesNotContain("upload date of its sdist is unknown");
    String findLinksDir = fixture.writeLocalWheel(fixture.originalWheel()).getParent().toString();
    assertThat(
            fixture
                .run(
                    "-r",
                    lock,
                    "-o",
                    outputDir,
                    "--find-links",
                    findLinksDir,
                    "--exclude-newer",
                    "2020-01-01")
                .err())
        .contains("does not apply to packages from `--find-links`", "build dependencies: tool 1.0");
  }

  private static String sha512(byte[] content) throws Exception {
    return "sha512:"
        + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-512").digest(content));
  }

  private static String formatLockEntry(String name, byte[] content) {
    return "{url='https://team.invalid/%s', upload-time=2026-11-02T00:00:00Z, hashes={sha256='%s'}}"
        .formatted(name, FakeIndex.sha256(content));
  }

  private List<String> verifyLock(String wheels) throws IOException {
    return verify(
        "pylock.toml",
        """
        lock-version = "1.0"
        created-by = "a test"
        [[packages]]
        name = "tool"
        version = "1.0"
        index = "https://team.invalid/simple"
        wheels = [%s]
        """
            .formatted(wheels));
  }

  private List<String> verify(String name, String text) throws IOException {
    var _ = fixture.verify(Files.writeString(tempDir.resolve(name), text).toString());
    return fixture
        .readResults()
        .valueStream()
        .map(wheel -> wheel.path("result").asString())
        .toList();
  }
}
