package org.asaman.sync.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.wheel.WheelContents;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MissedFilesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a/b.py                     | a/core.py            | true
          a/table.json               | a/core.py            | true
          a/locale/de/a.mo           | a/core.py            | true
          a/prompts/system.md        | a/core.py            | true
          a/docs/render.py           | a/core.py            | true
          a/test/client.py           | a/core.py            | true
          a-stubs/b.pyi              | a/core.py            | true
          a/libnative.so             | a/core.py            | true
          a/_webp.cpython-314-x.so   | a/_imaging.so        | true
          a/test/util.py             | a/test/test_core.py  | false
          a/tests/data/b.json        | a/core.py            | false
          tests/util.py              | a/core.py            | false
          a/conftest.py              | a/core.py            | false
          docs/conf.py               | a/core.py            | false
          a/docs/index.html          | a/core.py            | false
          a/README.md                | a/core.py            | false
          a-1.data/data/man/a.1      | a/core.py            | false
          a/core.pyi                 | a/core.py            | false
          a/py.typed                 | a/core.py            | false
          a/_fast.abi3.so            | a/core.py            | false
          a/_speedups.abi3.so        | a/_other.so          | false
          a/core.cpython-314-x.so    | a/core.py a/_other.so | false
          """)
  void countsOnlyWhatUsersWouldMiss(String path, String commonPaths, boolean isMissed) {
    List<String> built = List.of(commonPaths.split(" "));
    List<String> published = Stream.concat(built.stream(), Stream.of(path)).toList();

    assertThat(
            new MissedFiles(
                    new org.asaman.formats.wheel.WheelContentsComparison(
                        WheelContents.ofPaths(built), WheelContents.ofPaths(published)))
                .list())
        .isEqualTo(isMissed ? List.of(path) : List.of());
  }
}
