package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how commands behave on a machine where no build sandbox can be created.
final class SandboxUnavailableTest {
  @TempDir Path tempDir;

  /// Runs asaman in a subprocess in which the Linux sandboxing features (Landlock and user
  /// namespaces) are disabled. Other processes are not affected.
  private ChildProcess.ProcessResult runWithoutSandboxSupport(
      LockAndBuildCommandFixture fixture, String commandLine) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "/usr/bin/python3",
                Path.of("src/test/python/deny.py").toAbsolutePath().toString(),
                "landlock",
                "unshare",
                "-Ur",
                "sh",
                "-c",
                "echo 0 > /proc/sys/user/max_user_namespaces && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.util.logging.config.file=/dev/null",
                "-Dasaman.uv=" + TestPrerequisites.findUv(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(commandLine.split(" ")));
    Map<String, String> environment =
        Map.of(
            "PATH",
            "/usr/bin:/bin",
            "HOME",
            tempDir.toString(),
            "LC_ALL",
            "C.UTF-8",
            "PIP_CONFIG_FILE",
            "/dev/null",
            "PIP_INDEX_URL",
            fixture.index.indexUrl().url().toString());
    return new ChildProcess(command, environment, tempDir, "", Duration.ofMinutes(2)).run();
  }

  private static void assertFailsWithSandboxError(ChildProcess.ProcessResult result) {
    assertThat(result.stderr())
        .containsOnlyOnce("error:")
        .contains(
            "error: cannot start the sandbox",
            "cause: no sandbox works here",
            "user.max_user_namespaces=15000")
        .doesNotContain("install bubblewrap", "unbuildable");
    assertThat(result.stdout()).isEmpty();
    assertThat(result.exitCode()).isEqualTo(1);
  }

  @Tag("heavy")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "build requirements.txt",
        "build requirements.txt --root absent.tar",
        "verify requirements.txt",
        "stress requirements.txt",
        "lock requirements.txt",
        "evidence requirements.txt",
        "serve --port 0"
      })
  void reportsMissingSandboxBeforeContactingIndex(String commandLine) throws Exception {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeRequirements(
          fixture.publishSdist("first", "1.0"), fixture.publishSdist("second", "1.0"));
      assertFailsWithSandboxError(runWithoutSandboxSupport(fixture, commandLine));
      assertThat(fixture.index.requests()).isEmpty();
    }
  }

  @Test
  void buildsNothingWithoutSandbox() throws Exception {
    reportsMissingSandboxBeforeContactingIndex("build requirements.txt");
  }

  @Test
  void needsNoSandboxWhenRebuildsAreDisabled() throws Exception {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      for (String name : List.of("first", "second")) {
        fixture.publishSdist(name, "1.0");
        fixture.publishWheel(name, "1.0");
      }
      Files.createDirectory(tempDir.resolve("signed"));
      byte[] key =
          KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic().getEncoded();
      fixture.writeFile(
          "pyproject.toml",
          """
          [tool.asaman.trust]
          quorum = 1
          builder = [{ name = "lab", key = "%s", evidence = "signed" }]
          """
              .formatted(Base64.getEncoder().encodeToString(key)));
      assertFailsWithSandboxError(
          runWithoutSandboxSupport(fixture, "verify first==1.0 second==1.0"));
      ChildProcess.ProcessResult noRebuildResult =
          runWithoutSandboxSupport(fixture, "verify first==1.0 --no-rebuild");
      assertThat(noRebuildResult.stdout() + noRebuildResult.stderr())
          .contains("first 1.0")
          .doesNotContain("sandbox");
    }
  }
}
