package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The whole program where it believes to run on another system, without the programs that only
/// Linux has.
class NonLinuxHostTest {
  @TempDir Path folder;

  private Path programs;
  private Path sdist;

  @BeforeEach
  void linkWhatEverySystemHas() throws IOException {
    programs = Files.createDirectory(folder.resolve("programs"));
    Path python = PythonInterpreter.probe("python3", System.getenv()).binary();
    Files.createSymbolicLink(programs.resolve("python3"), python);

    sdist = new SdistBuilder("demo", "1.0").write(folder);
  }

  private record Ended(int exitCode, String said) {}

  private Ended run(String system, String... arguments) throws Exception {
    List<String> line =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dos.name=" + system,
                "-Dasaman.uv=" + Needed.uv(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    builder.environment().put("PATH", programs.toString());
    builder.environment().put("HOME", folder.toString());
    builder.environment().remove("XDG_CACHE_HOME");
    Process process = builder.start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), said);
  }

  @Test
  void onMacosABuildWithoutASandboxHasToBeAskedFor() throws Exception {
    String output = folder.resolve("wheels").toString();

    Ended refused = run("Mac OS X", "-s", sdist.toString(), "-o", output);
    assertThat(refused.exitCode()).as(refused.said()).isEqualTo(1);
    assertThat(refused.said())
        .containsOnlyOnce("there is no sandbox on macOS; pass --sandbox none to build without");

    Ended built = run("Mac OS X", "-s", sdist.toString(), "-o", output, "--sandbox", "none");
    assertThat(built.exitCode()).as(built.said()).isZero();
    assertThat(folder.resolve("wheels/demo-1.0-py3-none-any.whl.build.json"))
        .content()
        .containsPattern("\"sandbox\" ?: ?\"none\"");
    assertThat(folder.resolve("Library/Caches/asaman/cas")).isDirectory();
  }

  @Test
  void onMacosAQuickVerificationNeedsNoSandbox() throws Exception {
    try (RepublishableReleaseFixture world = new RepublishableReleaseFixture(folder)) {
      world.publish(
          List.of(
              world.sdist, world.wheel("1.0-py3-none-any", RepublishableReleaseFixture.HONEST)));
      Ended ended =
          run(
              "Mac OS X",
              "verify",
              "--quick",
              "tool==1.0",
              "--index-url",
              world.index.url("/simple/").toString());
      assertThat(ended.exitCode()).as(ended.said()).isZero();
      assertThat(ended.said()).contains("traced");
    }
  }

  @Test
  void onMacosASyncPointsToCi() throws Exception {
    Path requirements = Files.writeString(folder.resolve("requirements.txt"), sdist + "\n");
    Ended refused = run("Mac OS X", "sync", requirements.toString(), "--no-hash", "--no-install");
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.said())
        .contains("need x86-64 Linux, and this is macOS", "#complete-a-pull-request")
        .doesNotContain("--sandbox", "--root");
  }
}
