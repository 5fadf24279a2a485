package org.asaman.formats.wheel;

import static org.asaman.formats.wheel.TestWheelBuilder.DIST_INFO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.problem.AsamanException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the tags of native wheels: version-specific, abi3 and free-threaded.
final class NativeWheelTagTest {
  @TempDir Path folder;

  private static String wheelMetadata(String extraFields) {
    return "Wheel-Version: 1.0\nGenerator: test\nRoot-Is-Purelib: false\n" + extraFields;
  }

  private ValidatedWheel open(String tags, String buildTagPrefix, String extraFields) {
    return ValidatedWheel.open(
        new TestWheelBuilder()
            .named("demo-1.0-" + buildTagPrefix + tags + ".whl")
            .file(DIST_INFO + "WHEEL", wheelMetadata(extraFields))
            .writeTo(folder),
        ArchiveLimits.DEFAULT);
  }

  @ParameterizedTest
  @CsvSource({
    "cp39-abi3-linux_x86_64",
    "cp311-cp311-linux_aarch64",
    "cp313-cp313t-linux_x86_64",
    "cp314-cp314t-manylinux_2_28_x86_64",
    "pp310-pypy310_pp73-linux_x86_64",
    "cp310-abi3-musllinux_1_2_x86_64"
  })
  void acceptsWheelsWithCommonPlatformSpecificTags(String tag) {
    try (ValidatedWheel wheel = open(tag, "", "Tag: " + tag + "\n")) {
      assertThat(wheel.isPure()).isFalse();
      assertThat(wheel.name().tags()).extracting(WheelTag::toString).containsExactly(tag);
    }
  }

  @Test
  void rejectsDifferentAbiTagsInFileNameAndMetadata() {
    assertThatThrownBy(
            () -> open("cp313-cp313t-linux_x86_64", "", "Tag: cp313-cp313-linux_x86_64\n").close())
        .isInstanceOf(AsamanException.class);
  }

  @Test
  void requiresSameBuildTagInFileNameAndMetadata() {
    String tag = "cp39-abi3-linux_x86_64";
    try (ValidatedWheel wheel = open(tag, "1build-", "Build: 1build\nTag: " + tag + "\n")) {
      assertThat(wheel.name().build()).contains(WheelBuildTag.parse("1build"));
    }
    for (String buildField : List.of("", "Build: 2build\n")) {
      assertThatThrownBy(() -> open(tag, "1build-", buildField + "Tag: " + tag + "\n").close())
          .isInstanceOf(AsamanException.class);
    }
  }

  @Test
  void buildTagsSortByNumberFirst() {
    assertThat(
            Stream.of("10build", "2_cuda", "2_cpu", "02", "1build")
                .map(WheelBuildTag::parse)
                .sorted()
                .map(WheelBuildTag::toString))
        .containsExactly("1build", "2", "2_cpu", "2_cuda", "10build");
  }

  @Test
  void warnsOfVersionSpecificModuleInAbi3Wheel() {
    Path wheel =
        new TestWheelBuilder()
            .named("demo-1.0-cp39-abi3-linux_x86_64.whl")
            .file(DIST_INFO + "WHEEL", wheelMetadata("Tag: cp39-abi3-linux_x86_64\n"))
            .file("demo/a.abi3.so", "x")
            .file("demo/b.cpython-311-x86_64-linux-gnu.so", "x")
            .writeTo(folder);
    try (ValidatedWheel validatedWheel = ValidatedWheel.open(wheel, ArchiveLimits.DEFAULT)) {
      assertThat(validatedWheel.warnings())
          .containsExactly(
              "is tagged abi3, but contains a module for one Python version only:"
                  + " demo/b.cpython-311-x86_64-linux-gnu.so");
    }
  }
}
