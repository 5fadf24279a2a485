package org.asaman.formats.applock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.formats.toml.TomlTableReader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UvSourceComparerTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | demo                           | { url = 'https://u:p@h/a%2B.whl' }                  | url = 'https://h/a+.whl'
          false | demo                           | { url = 'https://other/a.whl' }                     | url = 'https://h/a.whl'
          false | demo                           | [{ url = 'https://h/b.whl', marker = 'os_name == "posix"' }] | url = 'https://h/a.whl'
          true  | demo                           | [{ url = 'https://h/b.whl', marker = 'os_name == "nt"' }] | url = 'https://h/a.whl'
          false | demo                           |                                                     | url = 'https://h/a.whl'
          true  | demo                           | { git = 'https://h/a.git', tag = 'v/1' }            | git = 'https://h/a?tag=v%2F1#0'
          false | demo                           | { git = 'https://h/fork', tag = 'v1' }              | git = 'https://h/a?tag=v1#0'
          false | demo                           | { git = 'https://h/a' }                             | git = 'https://h/a?tag=v1#0'
          true  | demo                           | { git = 'https://h/a', subdirectory = './x' }       | git = 'https://h/a?subdirectory=x#0'
          false | demo                           | { git = 'https://h/a', subdirectory = 'y' }         | git = 'https://h/a?subdirectory=x#0'
          true  | demo                           | { path = './lib/' }                                 | editable = 'lib'
          false | demo                           | { path = 'b.whl' }                                  | path = 'a.whl'
          true  | demo @ git+ssh://git@h/a@v1    |                                                     | git = 'ssh://git@h/a?rev=v1#0'
          false | demo @ git+ssh://git@h/a@v2    |                                                     | git = 'ssh://git@h/a?rev=v1#0'
          true  | demo @ https://h/a.whl#sha256=0 |                                                    | url = 'https://h/a.whl'
          false | demo @ https://h/b.whl         |                                                     | url = 'https://h/a.whl'
          """)
  void findsAChangedSource(
      boolean isCurrent, String requirement, @Nullable String source, String lockedSource)
      throws IOException {
    Files.writeString(
        directory.resolve("pyproject.toml"),
        "[project]\nname = 'app'\nversion = '0'\ndependencies = ['%s']\n[tool.uv.sources]\n%s"
            .formatted(requirement, source == null ? "" : "demo = " + source));
    Path lock =
        Files.writeString(
            directory.resolve("uv.lock"),
            """
            version = 1
            [[package]]
            name = "app"
            version = "0"
            source = { virtual = "." }
            dependencies = [{ name = "demo" }]
            metadata.requires-dist = [{ name = "demo", %1$s }]
            [[package]]
            name = "demo"
            version = "1"
            source = { %1$s }
            """
                .formatted(lockedSource));

    OutdatedLockCheck check =
        new OutdatedLockCheck(
            new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS)
                .parse(lock),
            Map.of("os_name", "posix"),
            () -> new UvProjectConfig(List.of(), TomlTableReader.parse("", ""), List.of()));

    assertThat(check.detectableChanges()).isEqualTo(OutdatedLockCheck.DetectableChanges.ALL);
    assertThat(check.changedSettings()).isEqualTo(isCurrent ? List.of() : List.of("sources"));
  }
}
