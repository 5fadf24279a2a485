package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Simulates macOS by running asaman with a fake `os.name` and only `python3` on `PATH`.
class NonLinuxHostTest {
  @TempDir Path tempDir;

  private Path binDirectory;
  private Path sdist;

  @BeforeEach
  void setUpPythonAndSdist() throws IOException {
    binDirectory = Files.createDirectory(tempDir.resolve("programs"));
    Path python = PythonInterpreter.probe("python3", System.getenv()).binary();
    Files.createSymbolicLink(binDirectory.resolve("python3"), python);

    sdist = new SdistBuilder("demo", "1.0").write(tempDir);
  }

  private record ProcessResult(int exitCode, String output) {}

  private ProcessResult run(String osName, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dos.name=" + osName,
                "-Dasaman.uv=" + TestPrerequisites.findUv(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PATH", binDirectory.toString());
    builder.environment().put("HOME", tempDir.toString());
    builder.environment().remove("XDG_CACHE_HOME");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new ProcessResult(process.waitFor(), output);
  }

  @Test
  void requiresDisablingSandboxToBuildOnMacos() throws Exception {
    String outputDirectory = tempDir.resolve("wheels").toString();

    ProcessResult failedRun = run("Mac OS X", "-s", sdist.toString(), "-o", outputDirectory);
    assertThat(failedRun.exitCode()).as(failedRun.output()).isEqualTo(1);
    assertThat(failedRun.output())
        .containsOnlyOnce("builds cannot run in a sandbox on macOS")
        .containsOnlyOnce("pass `--sandbox none` to build without");

    ProcessResult unsandboxedRun =
        run("Mac OS X", "-s", sdist.toString(), "-o", outputDirectory, "--sandbox", "none");
    assertThat(unsandboxedRun.exitCode()).as(unsandboxedRun.output()).isZero();
    assertThat(tempDir.resolve("wheels/demo-1.0-py3-none-any.whl.build.json"))
        .content()
        .containsPattern("\"sandbox\" ?: ?\"none\"");
    assertThat(tempDir.resolve("Library/Caches/asaman/cas")).isDirectory();
  }

  @Test
  void comparesWheelWithSdistOnMacos() throws Exception {
    try (SinglePackageIndexFixture fixture = new SinglePackageIndexFixture(tempDir)) {
      fixture.publish(
          List.of(
              fixture.sdist,
              fixture.createWheel("1.0-py3-none-any", SinglePackageIndexFixture.CLEAN_MODULE)));
      ProcessResult result =
          run(
              "Mac OS X",
              "verify",
              "--quick",
              "tool==1.0",
              "--index-url",
              fixture.index.url("/simple/").toString());
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(result.output()).contains("traced");
    }
  }

  @Test
  void explainsOnMacosThatSyncRequiresLinux() throws Exception {
    Path requirements = Files.writeString(tempDir.resolve("requirements.txt"), sdist + "\n");
    ProcessResult failedRun =
        run("Mac OS X", "sync", requirements.toString(), "--no-hash", "--no-install");
    assertThat(failedRun.exitCode()).isEqualTo(2);
    assertThat(failedRun.output())
        .contains("need x86-64 Linux, but this is macOS", "#complete-a-pull-request")
        .doesNotContain("--sandbox", "--root");
  }
}
