package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class PackageMetadataHeadersTest {

  private static PackageMetadataHeaders parse(String text) {
    return PackageMetadataHeaders.parse(text.getBytes(UTF_8));
  }

  @Test
  void parsesHeadersAndIgnoresBody() {
    PackageMetadataHeaders headers =
        parse(
            """
            Metadata-Version: 2.4
            Name: Some.Project
            Version: 1.0
            Description-Content-Type: text/markdown

            Name: not-a-field
            """);
    assertThat(headers.requiredValue("Name")).isEqualTo("Some.Project");
    assertThat(headers.requiredValue("Version")).isEqualTo("1.0");
  }

  @Test
  void acceptsContinuationLinesAndMixedLineEndings() {
    PackageMetadataHeaders headers =
        parse("NAME:demo\rVersion:\t1.0 \r\nDescription: a\n  Name: b\n\tVersion: 2\n");
    assertThat(headers.requiredValue("Name")).isEqualTo("demo");
    assertThat(headers.requiredValue("Version")).isEqualTo("1.0");
  }

  @Test
  void stopsAtFirstNonHeaderLine() {
    assertThat(parse("Name: demo\nSummary: one\nand two\nName: x\n").requiredValue("Name"))
        .isEqualTo("demo");
  }

  @Test
  void toleratesInvalidUtf8InBody() {
    byte[] content = "Name: demo\n\n?".getBytes(UTF_8);
    content[content.length - 1] = (byte) 0xe9;
    assertThat(PackageMetadataHeaders.parse(content).requiredValue("Name")).isEqualTo("demo");
  }

  @Test
  void rejectsProjectNameWithInvalidUtf8() {
    byte[] content = "Name: dem?\n".getBytes(UTF_8);
    content[new String(content, UTF_8).indexOf('?')] = (byte) 0xe9;
    String name = PackageMetadataHeaders.parse(content).requiredValue("Name");
    assertThatIllegalArgumentException().isThrownBy(() -> ProjectName.of(name));
  }

  @Test
  void doesNotTreatVerticalTabAsLineBreak() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> parse("Summary: a\u000bName: demo\nVersion: 1.0\n").requiredValue("Name"))
        .withMessage("the field Name is missing");
  }
}
