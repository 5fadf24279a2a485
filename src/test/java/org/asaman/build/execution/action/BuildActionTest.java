package org.asaman.build.execution.action;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.asaman.build.execution.action.MerkleTreeDirectory.Node;
import org.asaman.formats.digest.Digest;
import org.junit.jupiter.api.Test;

/// Checks that the digests of sandboxed build steps never change. They serve as cache keys, so a
/// change would invalidate all cached results.
final class BuildActionTest {
  private static final Digest SAMPLE_DIGEST = Digest.ofUtf8("x");
  private static final Digest EMPTY_DIGEST = Digest.ofUtf8("");

  @Test
  void digestOfDirectoryMatchesGoldenValue() {
    MerkleTreeDirectory folder =
        new MerkleTreeDirectory(
            new TreeMap<>(
                Map.of(
                    "ü", new Node.File(SAMPLE_DIGEST, /* executable= */ true),
                    "a", new Node.File(EMPTY_DIGEST),
                    "z", new Node.Folder(EMPTY_DIGEST),
                    "b", new Node.Folder(SAMPLE_DIGEST),
                    "l", new Node.Link("../t"),
                    "k", new Node.Link(""))));
    assertThat(Digest.of(folder.toBytes()))
        .hasToString("10c718038e3ba8548cf97b05dda5c8833cf1162447b6527fc14f5bb2314d5aea/317");
  }

  @Test
  void digestOfCommandMatchesGoldenValue() {
    BuildActionCommand command =
        new BuildActionCommand(
            List.of("a", "", "c\n"),
            new TreeMap<>(Map.of("A", "", "B", "x y")),
            "tmp/w",
            List.of("out", "b"));
    assertThat(Digest.of(command.toBytes()))
        .hasToString("997f876c46d4ba5bab3ffb1d1c9fc932c3153ad2787ea2e9ba0ff871e22b17bf/41");
  }

  @Test
  void digestOfBuildActionMatchesGoldenValue() {
    BuildAction action =
        new BuildAction(
            SAMPLE_DIGEST,
            EMPTY_DIGEST,
            "salt\nü",
            SandboxExecutionSettings.DEFAULT,
            Duration.ofSeconds(4));
    assertThat(action.digest())
        .hasToString("d7168c09585fe52a14802578f1841751358aa8e256d93a1172b057944fcb2f6f/147");
    SandboxExecutionSettings settings =
        SandboxExecutionSettings.DEFAULT.with("network", "").with("x", "true");
    BuildAction actionWithSettings =
        new BuildAction(SAMPLE_DIGEST, SAMPLE_DIGEST, "", settings, Duration.ofSeconds(4));
    assertThat(actionWithSettings.digest())
        .hasToString("32ee5dfa4cbce715e70a7a5af0e5d31d6525f82a192ef08eea12c6c4e54f0518/166");
  }
}
