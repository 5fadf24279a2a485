package org.asaman.build.steps.wheel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WheelTagCheckTest {
  @ParameterizedTest
  @CsvSource({
    "py2.py3-none-any, false, true",
    "py2-none-any, false, false",
    "cp313-cp313-linux_x86_64, true, false",
    "py3-none-win_amd64, true, false",
    "cp314-cp314-manylinux_2_34_x86_64, false, false",
    "cp314-cp314-manylinux_2_34_x86_64, true, true",
    "cp314-cp314-manylinux_2_34_aarch64, true, false",
    "cp314-cp314-musllinux_1_2_x86_64, true, false"
  })
  void acceptsOnlyTagsOfThePython(String tags, boolean ignoresGlibcVersion, boolean isSupported) {
    List<WheelTag> supportedTags =
        Stream.of("py3-none-any", "cp314-cp314-manylinux_2_28_x86_64.linux_x86_64")
            .flatMap(supportedTag -> name(supportedTag).tags().stream())
            .toList();

    assertThat(WheelTagCheck.isSupported(name(tags), supportedTags, ignoresGlibcVersion))
        .isEqualTo(isSupported);
  }

  private static WheelName name(String tags) {
    return WheelName.parse("demo-1.0-" + tags + ".whl");
  }
}
