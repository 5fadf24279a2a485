package org.asaman.formats.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsListSorterTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          libraries            | "zlib", "!z", "z"    | "!z", "z", "zlib"    | true
          libraries            | "b", "a", "c"        | "a", "b"             | false
          system-libraries     | "b", "a"             | "a", "b"             | true
          build-requires       | "b>1, <3", "b", "a"  | "a", "b", "b>1, <3"  | true
          extra-build-requires | "b", "a", "b"        | "a", "b", "b"        | true
          extra-build-requires | "b", "a"             | "a", "b<2"           | false
          sources              | {to="ab"}, {to="a"}  | {to="a"}, {to="ab"}  | true
          sources              | {to="a/b"}, {to="a"} | {to="a"}, {to="a/b"} | false
          patches              | "b", "a"             | "a", "b"             | false
          config-settings.args | "b", "a"             | "a", "b"             | false
          """)
  void reorderedListStillMatchesLockFileUnlessOrderMatters(
      String key, String lockedValues, String currentValues, boolean matchesLock)
      throws IOException {
    Files.writeString(folder.resolve("a"), "first");
    Files.writeString(folder.resolve("b"), "second");
    List<String> lockLines = parseSetting(key, lockedValues).lockLines();
    assertThat(
            new SettingsListSorter(lockLines)
                .applyTo(parseSetting(key, currentValues))
                .lockLines()
                .equals(lockLines))
        .isEqualTo(matchesLock);
  }

  private PackageBuildConfig parseSetting(String key, String values) {
    String sourceFields = ", path = 'a', hashes.sha256 = '" + "0".repeat(64) + "'}";
    String text = "packages.demo." + key + " = [" + values.replace("}", sourceFields) + "]";
    return ConfigReader.parse(folder.resolve("asaman.toml"), text)
        .packageEntries()
        .getFirst()
        .settings();
  }
}
