package org.asaman.build.lock.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LockedInterpreterTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          cp314-cp314-linux_x86_64,      3.14
          cp314-cp314t-linux_x86_64,     3.14t
          cp310-abi3-linux_x86_64,       3.14 3.15
          cp315-abi3t-linux_x86_64,      3.15t
          cp315-abi3.abi3t-linux_x86_64, 3.15 3.15t
          py3-none-any,                  3.14 3.14t 3.15 3.15t
          """)
  void distinguishesFreeThreadedWheelsByTag(String tags, String expectedPythons) {
    WheelName wheel = WheelName.parse("demo-1.0-" + tags + ".whl");

    assertThat(
            Stream.of("3.14", "3.14t", "3.15", "3.15t")
                .filter(python ->
                    LockedInterpreter.hermetic(
                            new PythonBuildTarget(python, LinuxTargetPlatform.BUILD_HOST))
                        .canInstall(wheel)))
        .containsExactly(expectedPythons.split(" "));
  }

  @Test
  void lockFileForRegularPythonAcceptsFreeThreadedButNotViceVersa() {
    LockedInterpreter standard =
        new LockedInterpreter("cpython", "3.14.2", "linux-x86_64", /* freeThreaded= */ false);
    LockedInterpreter freeThreaded =
        new LockedInterpreter("cpython", "3.14.2", "linux-x86_64", /* freeThreaded= */ true);

    assertThat(
            new BuildLock(standard, /* fromSource= */ false, new TreeMap<>(), new TreeMap<>())
                .isFor(freeThreaded))
        .isTrue();
    assertThat(
            new BuildLock(freeThreaded, /* fromSource= */ false, new TreeMap<>(), new TreeMap<>())
                .isFor(standard))
        .isFalse();
  }

  @Test
  void listsAddedPythonVersionsSortedAfterExistingOnes() {
    assertThat(
            BuildLockOptions.DEFAULT
                .withPythons(List.of("3.15"))
                .withMinorVersions(List.of("3.14t", "3.15", "3.14", "3.9"))
                .pythons())
        .containsExactly("3.15", "3.9", "3.14", "3.14t");
  }
}
