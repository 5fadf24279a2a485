package org.asaman.rebuild.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.asaman.build.lock.file.ToolchainLockParsingTest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HermeticBuildDetectorTest {
  @ParameterizedTest
  @CsvSource({
    "cp311-cp311-manylinux_2_17_x86_64, true, true",
    "cp311-cp3011-linux_x86_64, true, true",
    "cp311-none-any, true, true",
    "py3-none-any, false, false",
    "cp312-cp312-linux_x86_64, true, false"
  })
  void usesLockedToolchainOnlyForCompatibleNativeWheels(
      String tag, boolean hasMachineCode, boolean isLockExpectedToApply) {
    TestPrerequisites.require(LinuxTargetPlatform.BUILD_HOST.isCurrent(), "x86-64 Linux");
    var builds =
        HermeticBuildDetector.findCandidateSettings(
            ToolchainLockParsingTest.read(ToolchainLockParsingTest.LOCK),
            WheelName.parse("demo-1-" + tag + ".whl"),
            hasMachineCode,
            Optional.empty());
    assertThat(!builds.isEmpty()).isEqualTo(isLockExpectedToApply);
  }
}
