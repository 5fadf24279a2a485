package org.asaman.build.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.python.PythonInterpreter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PythonDiscoveryTest {
  @ParameterizedTest
  @CsvSource({
    "HOME, .local/share/uv/python/cpython-3.11.7-linux-x86_64-gnu",
    "XDG_DATA_HOME, uv/python/cpython-3.11.7-linux-x86_64-gnu",
    "UV_PYTHON_INSTALL_DIR, cpython-3.11.7-linux-x86_64-gnu",
    "RUNNER_TOOL_CACHE, Python/3.11.7/x64",
    "AGENT_TOOLSDIRECTORY, Python/3.11.7/arm64"
  })
  void findsPythonsInstalledByUvAndGitHubActions(
      String variable, String installPath, @TempDir Path folder) throws IOException {
    Path python = PythonInterpreter.probe("python3", System.getenv()).binary();
    Files.createSymbolicLink(
        Files.createDirectories(folder.resolve(installPath).resolve("bin")).resolve("python3"),
        python);
    Map<String, String> environment = Map.of("PATH", "/nowhere", variable, folder.toString());
    assertThat(
            new PythonDiscovery(environment, FileDependentResultCache.disabled(), Optional.empty())
                .findOnePerMinor())
        .map(PythonInterpreter::binary)
        .containsExactly(python);
  }

  @Test
  void ignoresRelativePathInHomeVariable(@TempDir Path folder) throws IOException {
    Files.createSymbolicLink(
        Files.createDirectories(folder.resolve(".pyenv/versions/3.11.7/bin")).resolve("python3"),
        PythonInterpreter.probe("python3", System.getenv()).binary());
    String home = Path.of("").toAbsolutePath().relativize(folder).toString();
    Map<String, String> environment = Map.of("PATH", "/nowhere", "HOME", home);

    assertThat(
            new PythonDiscovery(environment, FileDependentResultCache.disabled(), Optional.empty())
                .findAll())
        .isEmpty();
  }
}
