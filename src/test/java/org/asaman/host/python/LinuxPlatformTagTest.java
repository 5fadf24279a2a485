package org.asaman.host.python;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.BestWheelSelector;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LinuxPlatformTagTest {
  private static WheelName wheel(String platforms) {
    return WheelName.parse("demo-1.0-py3-none-" + platforms + ".whl");
  }

  @ParameterizedTest
  @CsvSource({
    "manylinux2014, manylinux_2_17_x86_64, true",
    "manylinux2014, manylinux1_x86_64, true",
    "manylinux2014, manylinux_2_24_x86_64, false",
    "manylinux2014, manylinux_2_28_x86_64.manylinux2014_x86_64, true",
    "manylinux2014, musllinux_1_1_x86_64, false",
    "manylinux2014, macosx_11_0_x86_64, false",
    "manylinux2014, linux_x86_64, true",
    "manylinux2010, manylinux2014_x86_64, false",
    "manylinux1, any, true",
    "manylinux_2_28_aarch64, manylinux2014_aarch64, true",
    "manylinux_2_28_aarch64, manylinux2014_x86_64, false",
    "musllinux_1_1, musllinux_1_2_x86_64, false",
    "musllinux_1_2, musllinux_1_1_x86_64, true"
  })
  void installsWheelsForTheSameOrAnOlderLibc(String tag, String platforms, boolean expected) {
    assertThat(LinuxPlatformTag.parse(tag).canInstall(wheel(platforms))).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"auto", "manylinux", "manylinux_2", "manylinux10", "linux_x86_64"})
  void rejectsOtherText(String text) {
    assertThat(LinuxPlatformTag.tryParse(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "x86_64, auto, 17 28 34, 28",
    "x86_64, manylinux2014, 5 17 28 34, 17",
    "aarch64, manylinux_2_26, 17 24 28, 24",
    "aarch64, manylinux2014, 28,",
    "x86_64, auto, 34,",
    "x86_64, manylinux_2_34, 28 34, 28",
    "x86_64, manylinux_2_35, 31 34 39, 34"
  })
  void narrowsOrWidensTheChoiceOfABuildWithGlibc228(
      String machine, String tag, String publishedMinors, String expectedMinor) {
    List<WheelName> wheels =
        Stream.of(publishedMinors.split(" "))
            .flatMap(minor ->
                Stream.of("x86_64", "aarch64")
                    .map(name -> wheel("manylinux_2_" + minor + "_" + name)))
            .toList();
    BestWheelSelector selector =
        BestWheelSelector.forPlatform(
            SupportedWheelTags.ofCPython(PythonVersionName.of("3.14"), "linux-" + machine, "2.28"),
            LinuxPlatformTag.tryParse(tag));
    assertThat(selector.select(wheels, name -> name))
        .isEqualTo(
            Optional.ofNullable(expectedMinor)
                .map(minor -> wheel("manylinux_2_" + minor + "_" + machine)));
  }
}
