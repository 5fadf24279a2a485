package org.asaman.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.asaman.formats.requirements.Release;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VersionStampsTest {
  private static final VersionStamps STAMPS =
      new VersionStamps(
          Release.parse("my-demo==9.0"),
          Optional.of("9d1f24b" + "0".repeat(33)),
          Optional.empty(),
          "1\\.0");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          __version__ = "1.0"            | __version__ = "9.0"            | true
          VERSION: str = 'v1.0'          | VERSION: str = 'v9.0'          | true
          char version[] = "1.0";        | char version[] = "9.0";        | true
          AGENT = "my_demo/1.0"          | AGENT = "my_demo/9.0"          | true
          AGENT = "x/1.1.dev0"           | AGENT = "x/9.0"                | true
          1.0                            | 9.0                            | true
          revision = ""                  | revision = "9d1f24b"           | true
          git_revision = "abcdef1"       | git_revision = "9d1f24b000"    | true
          version = "1.0+gabcdef1"       | version = "9.0+g9d1f24b"       | true
          `# 1.0`                        | `# 9.0`                        | true
          <version>1.0</version>         | <version>9.0</version>         | true
          pip install my-demo==1.0       | pip install my-demo==9.0       | true
          if version < 1.0:              | if version < 9.0:              | false
          if version == "1.0":           | if version == "9.0":           | false
          LIMIT = 1.0                    | LIMIT = 9.0                    | false
          LIMIT = "1.0"                  | LIMIT = "9.0"                  | false
          PROTOCOL_VERSION = "1.0"       | PROTOCOL_VERSION = "9.0"       | false
          version, LIMIT = "1.0", 1.0    | version, LIMIT = "9.0", 9.0    | false
          __version__ = "2.0"            | __version__ = "9.0"            | false
          __version__ = "1.0"            | __version__ = "9.0"; exit()    | false
          __version__ = "1.0"            | __version__ = "9.0.1"          | false
          2.0                            | 9.0                            | false
          TOKEN = ""                     | TOKEN = "9d1f24b"              | false
          revision = ""                  | revision = "9d1f24c"           | false
          """)
  void explainsAChangeOnlyWhereTheLineStatesTheVersionOrCommit(
      String before, String after, boolean isStamp) {
    assertThat(STAMPS.explains(before.getBytes(UTF_8), after.getBytes(UTF_8))).isEqualTo(isStamp);
  }
}
