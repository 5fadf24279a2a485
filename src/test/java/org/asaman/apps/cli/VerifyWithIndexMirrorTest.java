package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.asaman.proof.input.VerifyTargetsParser;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Suspect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyWithIndexMirrorTest {
  private static final String WINDOWS = "tool-1.0-cp311-cp311-win_amd64.whl";
  private static final Map<String, Object> BARE = Map.of("hashes", Map.of());
  private static final byte[] OTHER = {1};
  @TempDir Path folder;
  private PublishedWheelFixture world;

  @BeforeEach
  void open() {
    world = new PublishedWheelFixture(folder);
    world.index.add("tool", PublishedWheelFixture.WHEEL, world.honest(), BARE);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aHashIsUnknownWhileItMayBeThatOfAReplacedSource() throws Exception {
    String line = "tool==1.0 --hash=" + sha512(world.honest()) + " --hash=" + sha512(OTHER);
    assertThat(verify("requirements.txt", line)).containsExactlyInAnyOrder("match", "unknown");
    assertThat(world.results().toString()).contains(sha512(OTHER), "--extra-index-url", "a guess");
    world.index.add("tool", WINDOWS, OTHER, BARE);
    assertThat(verify("requirements.txt", line)).containsExactly("match");
  }

  @Test
  void aMirrorMayLackTheLockedWheelsOfOtherPlatforms() throws IOException {
    assertThat(
            verifyLock(
                entry(PublishedWheelFixture.WHEEL, world.honest()) + "," + entry(WINDOWS, OTHER)))
        .containsExactly("match");
    assertThat(folder.resolve("result.json")).content().contains(WINDOWS).doesNotContain("a guess");
  }

  @Test
  void aFileOfAnotherIndexIsUnknown() throws IOException {
    assertThat(verifyLock(entry(PublishedWheelFixture.WHEEL, OTHER))).containsExactly("unknown");
    assertThat(world.result().path("summary").asString())
        .contains(PublishedWheelFixture.WHEEL, "https://team.invalid/simple", "--extra-index-url");
  }

  @Test
  void aLocalVersionWithoutHashOrSourceIsUnknown() throws IOException {
    world.index.add("tool", "tool-2.0+cpu-py3-none-any.whl", world.honest(), BARE);
    assertThat(verify("requirements.txt", "tool==2.0+cpu")).containsExactly("unknown");
    assertThat(world.result().path("summary").asString()).contains("has no source distribution");
  }

  @Test
  void aSpareHashIsAWarningOnlyIfAllOfferedFilesAreListed() throws Exception {
    String noWheel =
        "tool==1.0 --hash="
            + sha512(Files.readAllBytes(folder.resolve("tool-1.0.tar.gz")))
            + " --hash="
            + sha512(OTHER);
    String line = noWheel + " --hash=" + sha512(world.honest());
    var run = world.verify(Files.writeString(folder.resolve("r.txt"), line).toString());
    assertThat(run.exitCode()).as(run.out()).isZero();
    assertThat(run.err()).contains("not verified: tool 1.0 " + sha512(OTHER));
    assertThat(run.out()).contains("left out: 1 hash not in the index");
    assertThat(verify("r.txt", noWheel)).containsExactly("differs");
    world.index.add("tool", "tool-1.0-1-py3-none-any.whl", new byte[] {2}, BARE);
    assertThat(verify("r.txt", line)).containsExactlyInAnyOrder("match", "unknown");
  }

  @Test
  void aStrayWheelDoesNotHideTheLock() throws IOException {
    Path project = world.file(world.honest()).getParent();
    Files.writeString(project.resolve("requirements.txt"), "tool\n");
    assertThat(VerifyTargetsParser.filesOf(project)).isEmpty();
    Path lock = Files.writeString(project.resolve("uv.lock"), "version = 1\n");
    var targets =
        VerifyTargetsParser.parse(List.of(project.toString()), InputStream.nullInputStream());
    assertThat(targets.files()).containsExactly(lock);
    assertThat(targets.originals()).hasSize(1);
  }

  @Test
  void aBuildTakesTheDateOfTheLockAndWarnsOfLinkedTools() throws IOException {
    byte[] sdist = Files.readAllBytes(new Suspect("app", "").write(folder));
    world.index.add("app", "app-1.0.tar.gz", sdist, BARE);
    Files.writeString(
        folder.resolve("asaman.toml"), "[packages.app]\nextra-build-requires = ['tool']\n");
    String lock =
        Files.writeString(
                folder.resolve("pylock.toml"),
                "lock-version = '1.0'\n[[packages]]\nname = 'app'\nversion = '1.0'\nsdist = "
                    + entry("app-1.0.tar.gz", sdist))
            .toString();
    String out = folder.resolve("out").toString();
    var dated = world.run("-r", lock, "-o", out);
    assertThat(dated.exitCode()).as(dated.err()).isZero();
    assertThat(dated.err()).contains("2025-01-02").doesNotContain("upload date is not known");
    String links = world.file(world.honest()).getParent().toString();
    assertThat(
            world
                .run("-r", lock, "-o", out, "--find-links", links, "--exclude-newer", "2020-01-01")
                .err())
        .contains("does not apply to build tools from --find-links: tool 1.0");
  }

  private static String sha512(byte[] content) throws Exception {
    return "sha512:"
        + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-512").digest(content));
  }

  private static String entry(String name, byte[] content) {
    return "{url='https://team.invalid/%s', upload-time=2025-01-02T00:00:00Z, hashes={sha256='%s'}}"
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
    var _ = world.verify(Files.writeString(folder.resolve(name), text).toString());
    return world.results().valueStream().map(wheel -> wheel.path("result").asString()).toList();
  }
}
