package org.asaman.host.git;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.testing.CliTestRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Only asks git where it would connect, so that a failing test contacts no host either.
class CodeHostBlockerTest {
  @TempDir Path folder;

  @Test
  void sendsEveryDefaultHostToLoopbackInCommandTests() {
    var _ =
        new CliTestRunner(
                folder,
                Optional.empty(),
                (environment, _, _, _) -> {
                  assertBlocksDefaultHosts(environment);
                  return 0;
                })
            .runWithoutCacheOption();
  }

  private void assertBlocksDefaultHosts(Map<String, String> environment) {
    environment.putAll(Map.of("GIT_CONFIG_GLOBAL", "/dev/null", "GIT_CONFIG_NOSYSTEM", "1"));
    GitRunner git = new GitRunner(folder, environment, Duration.ofMinutes(1), 1 << 20);
    String resolvedNames = git.run("config", "--get-all", "http.curloptResolve");
    for (String host : GitHostAllowlist.defaultHosts()) {
      assertThat(git.run("config", "--get-urlmatch", "http.proxy", "https://" + host + "/o/r"))
          .isEqualTo("http://127.0.0.1:9");
      assertThat(resolvedNames.lines()).contains(host + ":443:127.0.0.1");
      for (String url : List.of("git@" + host + ":o/r", "ssh://git@" + host + "/o/r")) {
        assertThat(git.run("ls-remote", "--get-url", url)).isEqualTo("http://127.0.0.1:9/o/r");
      }
    }
    assertThat(git.run("config", "--get-urlmatch", "http.proxy", "https://api.github.com/repos"))
        .isEqualTo("http://127.0.0.1:9");
  }
}
