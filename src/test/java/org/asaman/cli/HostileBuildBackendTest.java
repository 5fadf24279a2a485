package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how asaman handles a build backend with a malicious `get_requires_for_build_wheel` hook.
final class HostileBuildBackendTest {
  @TempDir Path tempDir;

  private LockAndBuildCommandFixture fixture;

  @BeforeEach
  void setUp() {
    fixture = new LockAndBuildCommandFixture(tempDir);
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private void publishSdistWithRequiresHook(String hookBody) {
    fixture.writeRequirements(
        fixture.publishSdist(
            new SdistBuilder("demo", "1.0")
                .appendToBackend(
                    "def get_requires_for_build_wheel(config_settings=None):\n" + hookBody),
            "demo",
            "1.0"));
  }

  @Test
  void rejectsBackendThatBuildsWheelInGetRequiresHook() {
    publishSdistWithRequiresHook(
        """
            out = os.environ["PWD"] + "/out/"
            open(out + "demo-1.0-py3-none-any.whl", "w").close()
            with open(out + "result.json", "w") as result:
                result.write('{"wheel": "demo-1.0-py3-none-any.whl"}')
            return []
        """);
    Result result = fixture.lock();
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .contains("cannot build demo 1.0", "built a wheel when asked only for its requirements")
        .doesNotContain("Exception");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'?' * 300_000", "'x' * 300_000", "'x>=1.' + '0' * 300_000"})
  void truncatesOversizedRequirementInErrorMessage(String requirementExpression) {
    publishSdistWithRequiresHook("    return [" + requirementExpression + "]\n");
    Result result = fixture.build();
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).containsPattern("error: .* demo 1\\.0\n").doesNotContain("Exception");
    assertThat(result.err().lines()).allMatch(line -> line.length() < 1000);
  }
}
