package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.asaman.testing.Commands.Result;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a build backend answers that wants to do harm.
final class HostileBuildBackendTest {
  @TempDir Path folder;

  private BuildLockFixture world;

  @BeforeEach
  void open() {
    world = new BuildLockFixture(folder);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void demo(String asked) {
    world.requirements(
        world.sdist(
            new SdistBuilder("demo", "1.0")
                .backend("def get_requires_for_build_wheel(config_settings=None):\n" + asked),
            "demo",
            "1.0"));
  }

  @Test
  void buildsThoughOnlyAskedForItsRequirements() {
    demo(
        """
            out = os.environ["PWD"] + "/out/"
            open(out + "demo-1.0-py3-none-any.whl", "w").close()
            with open(out + "result.json", "w") as result:
                result.write('{"wheel": "demo-1.0-py3-none-any.whl"}')
            return []
        """);
    Result result = world.lock();
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .contains("demo 1.0: its build backend built where it was only asked what it requires")
        .doesNotContain("Exception");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'?' * 300_000", "'x' * 300_000", "'x>=1.' + '0' * 300_000"})
  void asksForMoreThanALineHolds(String asked) {
    demo("    return [" + asked + "]\n");
    Result result = world.build();
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("demo 1.0: ").doesNotContain("Exception");
    assertThat(result.err().lines()).allMatch(line -> line.length() < 1000);
  }
}
