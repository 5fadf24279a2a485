package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyMirrorTest {
  private static final String WINDOWS = "tool-1.0-cp311-cp311-win_amd64.whl";
  private static final Map<String, Object> BARE = Map.of("hashes", Map.of());
  private static final byte[] OTHER = {1};
  @TempDir Path folder;
  private HostedWorld world;

  @BeforeEach
  void open() {
    world = new HostedWorld(folder);
    world.index.add("tool", HostedWorld.WHEEL, world.honest(), BARE);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void aHashIsUnknownUntilADownloadExplainsIt() throws Exception {
    String line = "tool==1.0 --hash=" + sha512(world.honest()) + " --hash=" + sha512(OTHER);
    assertThat(verify("requirements.txt", line)).containsExactlyInAnyOrder("match", "unknown");
    assertThat(world.results().toString()).contains(sha512(OTHER), "--extra-index-url", "a guess");
    world.index.add("tool", WINDOWS, OTHER, BARE);
    assertThat(verify("requirements.txt", line)).containsExactly("match");
  }

  @Test
  void aMirrorMayLackTheLockedWheelsOfOtherPlatforms() throws IOException {
    assertThat(verifyLock(entry(HostedWorld.WHEEL, world.honest()) + "," + entry(WINDOWS, OTHER)))
        .containsExactly("match");
    assertThat(folder.resolve("result.json")).content().contains(WINDOWS).doesNotContain("a guess");
  }

  @Test
  void aFileOfAnotherIndexIsUnknown() throws IOException {
    assertThat(verifyLock(entry(HostedWorld.WHEEL, OTHER))).containsExactly("unknown");
    assertThat(world.result().path("summary").asString())
        .contains(HostedWorld.WHEEL, "https://team.invalid/simple", "--extra-index-url");
  }

  @Test
  void aLocalVersionWithoutHashOrSourceIsUnknown() throws IOException {
    world.index.add("tool", "tool-2.0+cpu-py3-none-any.whl", world.honest(), BARE);
    assertThat(verify("requirements.txt", "tool==2.0+cpu")).containsExactly("unknown");
    assertThat(world.result().path("summary").asString()).contains("has no source distribution");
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
    return world.results().findValuesAsString("result");
  }
}
