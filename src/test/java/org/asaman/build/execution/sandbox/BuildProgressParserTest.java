package org.asaman.build.execution.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.asaman.build.execution.action.BuildStepProgress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BuildProgressParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [211/344] Compiling a.c~[212/344] Compiling b.c                 | 212 | 344
          [ 45%] Building CXX object a.o                                  | 45  | 100
          x~    Building [====>   ] 57/120: pyo3~   Compiling pyo3 v0.1.0 | 57  | 120
          x~   Compiling libc v0.2.1~   Compiling pyo3 v0.1.0             | 2   |
          [1/1] Cythonizing~gcc -c a.c~  CXX  b.o~/bin/x-g++ -c c.cc~acc x | 3  |
          [ 45%] Building a.o~/usr/bin/c++ -c a.cc                        | 45  | 100
          x~\033[1m    Building\033[0m [=>  ] 7/12: pyo3                  | 7   | 12
          [1/2] a~[9/3] too far~[0/0] b~a [2/2] quoted~[99999999999/1] c  | 1   | 2
          """)
  void parsesLatestProgressWhenFedByteByByte(String log, int done, Integer total) {
    BuildProgressParser parser = new BuildProgressParser();
    for (byte logByte : (log.replace('~', '\n') + "\r").getBytes(UTF_8)) {
      parser.feed(new byte[] {logByte}, 1);
    }

    assertThat(parser.progress())
        .contains(
            new BuildStepProgress(
                done, total == null ? OptionalInt.empty() : OptionalInt.of(total)));
  }
}
