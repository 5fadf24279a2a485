package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that each hook of a build backend gets a fresh process, as with pip and uv.
final class BackendHookIsolationTest {
  @TempDir Path tempDir;

  @Test
  void secondHookSeesFilesOfFirstHookButNotItsState() throws IOException {
    String backend =
        """
        import atexit, tempfile
        WAS_GENERATED = os.path.exists("generated.txt")
        calls, plain_build_wheel = [], build_wheel
        def get_requires_for_build_wheel(config_settings=None):
            global unclosed
            calls.append("requires")
            os.environ["LEAKED"] = "1"
            os.rmdir(tempfile.mkdtemp())
            unclosed = open("generated.txt", "w")
            unclosed.write("flushed")
            atexit.register(os.mkdir, os.path.abspath("cleaned"))
            os.chdir("backend")
            return []
        def build_wheel(folder, config_settings=None, metadata_directory=None):
            facts = [calls, os.environ.get("LEAKED"), WAS_GENERATED, open("generated.txt").read(), os.path.isdir("cleaned")]
            with open("module.py", "w") as module:
                module.write(repr(facts + [os.path.basename(tempfile.mkdtemp())]))
            return plain_build_wheel(folder)
        """;
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      assertThat(build(fixture, backend).exitCode()).isZero();
    }
    try (ZipFile wheel =
        new ZipFile(tempDir.resolve("wheels/demo-1.0-py3-none-any.whl").toFile())) {
      assertThat(wheel.getInputStream(wheel.getEntry("demo.py")))
          .hasContent("[[], None, True, 'flushed', True, 'tmp00000002']");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          raise SystemExit(7)     | exit code 7
          os.kill(os.getpid(), 9) | killed by signal 9
          raise SystemExit(0)     | produced no wheel
          """)
  void reportsHowFirstHookEnded(String statement, String expectedError) {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      CliTestRunner.Result result =
          build(fixture, "def get_requires_for_build_wheel(settings): " + statement);
      assertThat(result.exitCode()).isOne();
      assertThat(result.err()).contains(expectedError);
    }
  }

  private static CliTestRunner.Result build(LockAndBuildCommandFixture fixture, String backend) {
    fixture.writeRequirements(
        fixture.publishSdist(
            new SdistBuilder("demo", "1.0").appendToBackend(backend), "demo", "1.0"));
    return fixture.build();
  }
}
