package org.asaman.proof.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ElfSymbolAndStringComparerTest {
  private static final String CODE =
      """
      #include <stdio.h>
      #include <stdlib.h>
      #include <string.h>
      static int twice(int n) { return n * 2; }
      int pay(int amount) {
        char *text = getenv("CURRENCY");
        printf("pays %d of %s\\n", twice(amount), text ? text : "nothing");
        MORE
        return amount;
      }
      """;

  @TempDir Path folder;

  private static String code(String more) {
    return CODE.replace("MORE", more);
  }

  private byte[] compiled(String more, String... options) throws Exception {
    return CompiledFileFixture.compiled(folder, code(more), options);
  }

  @Test
  void otherOptionsOfACompilerExplainWhatDiffers() throws Exception {
    byte[] plain = compiled("", "-O0", "-fno-stack-protector");
    for (String options : new String[] {"-O2", "-O3", "-Os"}) {
      byte[] other = compiled("", options, "-D_FORTIFY_SOURCE=2", "-fstack-protector-all");
      assertThat(plain).isNotEqualTo(other);
      assertThat(ElfSymbolAndStringComparer.unexplained(other, plain)).as(options).isEmpty();
      assertThat(ElfSymbolAndStringComparer.unexplained(plain, other)).as(options).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          system(text);                         | imports system
          puts("http://evil.example/collect");  | has the text http://evil.example/collect
          fopen("/etc/passwd", "r");            | imports fopen
          remove(text);                         | imports remove
          """)
  void whatWasAddedIsFound(String more, String found) throws Exception {
    assertThat(ElfSymbolAndStringComparer.unexplained(compiled(more, "-O2"), compiled("", "-O2")))
        .contains(found);
  }

  @Test
  void moreFunctionsLibrariesAndWritableCodeAreFound() throws Exception {
    byte[] plain = compiled("");
    byte[] function =
        CompiledFileFixture.compiled(folder, code("") + "int steal(void) { return 1; }");
    assertThat(ElfSymbolAndStringComparer.unexplained(function, plain))
        .containsExactly("exports steal");
    assertThat(
            ElfSymbolAndStringComparer.unexplained(
                compiled("", "-Wl,--no-as-needed", "-lz"), plain))
        .containsExactly("needs the library libz.so.1");
    byte[] writable =
        CompiledFileFixture.compiled(
            folder, code("") + "__asm__(\".section .own,\\\"awx\\\"\\nnop\\n.text\");");
    assertThat(ElfSymbolAndStringComparer.unexplained(writable, plain))
        .containsExactly("has a section of another kind: .own, which can be written and run");
  }

  /// The docs say so: nobody sees what a function does without running or reading it.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "amount = amount * 3;",
        "if (amount == 1234567) return 0;",
        "if (text && !strcmp(text, \"pays\")) exit(0);"
      })
  void changedLogicAloneIsNotSeen(String more) throws Exception {
    byte[] plain = compiled("if (amount < 0) { puts(\"pays\"); exit(strcmp(text, \"\")); }");
    byte[] changed =
        compiled("if (amount < 0) { puts(\"pays\"); exit(strcmp(text, \"\")); } " + more);
    assertThat(changed).isNotEqualTo(plain);
    assertThat(ElfSymbolAndStringComparer.unexplained(changed, plain)).isEmpty();
  }

  @Test
  void aLibraryThatWasLinkedInIsNamed() throws Exception {
    byte[] linked = compiled("puts(\"OpenSSL 3.5.1 1 Jul 2025\");");
    assertThat(ElfSymbolAndStringComparer.unexplained(linked, compiled("")))
        .first()
        .isEqualTo("contains OpenSSL 3.5.1");
  }

  @Test
  void whatIsNoLibraryIsNotExplained() {
    assertThat(ElfSymbolAndStringComparer.unexplained(new byte[0], new byte[0])).hasSize(1);
  }

  @Test
  void spoiledLibrariesEndInAnAnswer() throws Exception {
    byte[] good = compiled("");
    CompiledFileFixture.spoil(
        good, 7, 300, content -> ElfSymbolAndStringComparer.unexplained(content, good));
  }
}
