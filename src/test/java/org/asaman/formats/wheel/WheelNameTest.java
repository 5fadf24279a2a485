package org.asaman.formats.wheel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WheelNameTest {

  /// The script `wheel_names.py` generated the expected results with Python's `packaging` library.
  @Test
  void parsesNamesLikePythonPackaging() throws IOException {
    List<String> expectedRows = WheelTestResources.text("wheel-names.tsv").lines().toList();
    assertThat(expectedRows).hasSizeGreaterThan(300);
    assertThat(
            expectedRows.stream()
                .map(line -> line.split("\t", -1)[0])
                .map(WheelNameTest::parseToRow))
        .containsExactlyElementsOf(expectedRows);
  }

  private static String parseToRow(String fileName) {
    try {
      WheelName name = WheelName.parse(fileName);
      return Stream.of(
              fileName,
              name.name().toString(),
              name.version().toString(),
              name.build().map(WheelBuildTag::toString).orElse(""),
              name.tags().stream().map(WheelTag::toString).collect(Collectors.joining(" ")))
          .collect(Collectors.joining("\t"));
    } catch (IllegalArgumentException e) {
      return fileName;
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "foo-1.0-py3-none-any/../../x.whl",
        "foo-1.0-py3-none-..\\x.whl",
        "foo-1.0-1/2-py3-none-any.whl",
        "foo-1.0-py3-none-a\0b.whl",
        "foo-1.0-py3-none-a\nb.whl",
        "foo-1.0-1\u0085-py3-none-any.whl",
        "\u212afoo-1.0-py3-none-any.whl",
        "_foo-1.0-py3-none-any.whl"
      })
  void rejectsUnsafeFileNames(String fileName) {
    assertThatIllegalArgumentException().isThrownBy(() -> WheelName.parse(fileName));
  }

  @Test
  void rejectsTagSetThatExpandsToTooManyTags() {
    String tagPart = "a" + ".a".repeat(99);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> WheelTag.parseSet(tagPart + "-" + tagPart + "-" + tagPart))
        .withMessageEndingWith("stands for too many tags");
  }

  @Test
  void sortsBuildTagsNumerically() {
    assertThat(Stream.of("10", "9b", "1a", "1", "9a").map(WheelBuildTag::parse).sorted())
        .extracting(WheelBuildTag::toString)
        .containsExactly("1", "1a", "9a", "9b", "10");
  }
}
