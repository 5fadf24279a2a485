package org.asaman.build.steps.patch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PatchedFileTest {
  /// In these texts, `~` ends a line.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a.py | a = 1             | # CVE~a = 2          | # CVE~a = 1                | true
          a.py | a = 'x'           | '''CVE'''~a = 'y'    | '''CVE'''~a = "x" # again  | true
          a.py | a = 1~b~c = 1     | a = 2~b~c = 2        | a = 2~b~c = 1              | true
          a.py | a~run()           | a~check()~run()      | a~pass~run()               | true
          a.py | a~run()           | a~x()~y()~run()      | a~x()~run()                | true
          a.py | a~eval(x)~b       | a~b                  | a~eval(x)~c~b              | true
          a.py | run()~check()     | check()~run()        | run()~check()~log()        | true
          a.py | if a:~ b~run()    | if a:~ b~ run()      | if a:~ b~run()~c           | true
          a.py | a~a~a             | a~a                  | a~a~a # again              | true
          a.py | a                 | a # CVE              | a                          | true
          a.py | ``                | a = 1                | ``                         | true
          a.c  | f(1);             | f(2);                | /* f(2); */ f(1); // again | true
          a.c  | # define A 1      | # define A 2         | # define A 1~int b;        | true
          a.sh | a 1               | a 2 # CVE            | a 1 # CVE                  | true
          a.py | a = 1             | 'CVE'~a = 2          | a = 2                      | false
          a.pyx| a = 1             | # CVE~a = 2          | a = 2                      | false
          a.py | a = 1             | a = 2                | a = 3                      | false
          a.py | a = 1~b           | a = 2~b              | a = 2~c                    | false
          a.py | run()             | check(x)~run()       | check(x, strict)~run()     | false
          a.py | a = 1             | # CVE~a = 2          | a = 2                      | false
          a.py | a = 1             | a = 2                | ``                         | false
          a.py | a                 | a # CVE              | a # CVE                    | false
          a.py | ``                | ``                   | ``                         | false
          """)
  void tellsWhetherLaterPatchUndoesChange(
      String path, String before, String after, String finalText, boolean isUndone) {
    assertThat(
            new PatchedFile(
                    path,
                    before.replace('~', '\n'),
                    after.replace('~', '\n'),
                    finalText.replace('~', '\n'))
                .isUndone())
        .isEqualTo(isUndone);
  }
}
