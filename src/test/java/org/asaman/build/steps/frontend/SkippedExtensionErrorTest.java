package org.asaman.build.steps.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.asaman.formats.wheel.WheelContents;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which errors in the log of a successful build mean that the wheel has lost a module.
final class SkippedExtensionErrorTest {
  /// A `~` separates lines.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.py        | a.c:1:2: error: no~ 1~ 2~ 3                                | a.c:1:2: error: no~ 1~ 2
          a.py        | a.pyx:1:2: undeclared name~copying a.py                    | a.pyx:1:2: undeclared name
          a.py        | conftest.c:1:2: error: no~ERROR: no git                    | ``
          p/a.abi3.so | has_sse.c:1:2: error: no~building 'p.a' extension          | ``
          p/a.abi3.so | building 'a' extension~a.c:1:2: error: no~trying again     | ``
          p/a.abi3.so | x.c:1:2: error: x~building 'p.b' extension~b.c:1: error: b | b.c:1: error: b
          a.py        | building 'a' extension~ld: cannot find -lz                 | ld: cannot find -lz
          a.py        | building 'a' extension~gcc -c a.c~command 'gcc' failed     | command 'gcc' failed
          """)
  void quotesOnlyErrorsThatCostAModule(String file, String log, String expected) {
    assertThat(
            BuildLog.parse(log.replace('~', '\n'))
                .findSkippedExtensionError(WheelContents.ofPaths(List.of(file))))
        .isEqualTo(expected.replace('~', '\n').lines().toList());
  }
}
