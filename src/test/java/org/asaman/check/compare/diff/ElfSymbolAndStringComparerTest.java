package org.asaman.check.compare.diff;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ElfSymbolAndStringComparerTest {
  private static final String SOURCE_TEMPLATE =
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

  @TempDir Path tempDir;

  private static String createSource(String extraStatement) {
    return SOURCE_TEMPLATE.replace("MORE", extraStatement);
  }

  private byte[] compileWith(String extraStatement, String... options) throws Exception {
    return CompiledFileFixture.compileLibrary(tempDir, createSource(extraStatement), options);
  }

  @Test
  void ignoresDifferencesCausedByCompilerOptions() throws Exception {
    byte[] baseline = compileWith("", "-O0", "-fno-stack-protector");
    for (String optimizationLevel : new String[] {"-O2", "-O3", "-Os"}) {
      byte[] optimizedLibrary =
          compileWith("", optimizationLevel, "-D_FORTIFY_SOURCE=2", "-fstack-protector-all");
      assertThat(baseline).isNotEqualTo(optimizedLibrary);
      assertThat(ElfSymbolAndStringComparer.findAdditions(optimizedLibrary, baseline))
          .as(optimizationLevel)
          .isEmpty();
      assertThat(ElfSymbolAndStringComparer.findAdditions(baseline, optimizedLibrary))
          .as(optimizationLevel)
          .isEmpty();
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
  void reportsAddedImportOrString(String extraStatement, String expectedMessage) throws Exception {
    assertThat(
            ElfSymbolAndStringComparer.findAdditions(
                compileWith(extraStatement, "-O2"), compileWith("", "-O2")))
        .contains(expectedMessage);
  }

  @Test
  void reportsAddedExportsDependenciesAndWritableCode() throws Exception {
    byte[] baseline = compileWith("");
    byte[] libraryWithExtraExport =
        CompiledFileFixture.compileLibrary(
            tempDir, createSource("") + "int steal(void) { return 1; }");
    assertThat(ElfSymbolAndStringComparer.findAdditions(libraryWithExtraExport, baseline))
        .containsExactly("exports steal");
    assertThat(
            ElfSymbolAndStringComparer.findAdditions(
                compileWith("", "-Wl,--no-as-needed", "-lz"), baseline))
        .containsExactly("needs the library libz.so.1");
    byte[] libraryWithWritableCode =
        CompiledFileFixture.compileLibrary(
            tempDir, createSource("") + "__asm__(\".section .own,\\\"awx\\\"\\nnop\\n.text\");");
    assertThat(ElfSymbolAndStringComparer.findAdditions(libraryWithWritableCode, baseline))
        .containsExactly("has a section of another kind: .own, which can be written and run");
  }

  /// Confirms a documented limitation: comparing symbols and strings cannot reveal a change in a
  /// function's logic.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "amount = amount * 3;",
        "if (amount == 1234567) return 0;",
        "if (text && !strcmp(text, \"pays\")) exit(0);"
      })
  void doesNotDetectLogicChangeWithSameSymbolsAndStrings(String extraStatement) throws Exception {
    byte[] baseline = compileWith("if (amount < 0) { puts(\"pays\"); exit(strcmp(text, \"\")); }");
    byte[] changedLibrary =
        compileWith(
            "if (amount < 0) { puts(\"pays\"); exit(strcmp(text, \"\")); } " + extraStatement);
    assertThat(changedLibrary).isNotEqualTo(baseline);
    assertThat(ElfSymbolAndStringComparer.findAdditions(changedLibrary, baseline)).isEmpty();
  }

  @Test
  void reportsStaticallyLinkedOpenSslWithVersion() throws Exception {
    byte[] libraryWithOpenSsl = compileWith("puts(\"OpenSSL 3.5.1 1 Jul 2025\");");
    assertThat(ElfSymbolAndStringComparer.findAdditions(libraryWithOpenSsl, compileWith("")))
        .first()
        .isEqualTo("contains OpenSSL 3.5.1");
  }

  @Test
  void reportsEmptyFileAsUnreadable() {
    assertThat(ElfSymbolAndStringComparer.findAdditions(new byte[0], new byte[0])).hasSize(1);
  }

  @Test
  void doesNotCrashOnCorruptedLibraries() throws Exception {
    byte[] validLibrary = compileWith("");
    CompiledFileFixture.fuzzParser(
        validLibrary,
        7,
        300,
        content -> ElfSymbolAndStringComparer.findAdditions(content, validLibrary));
  }
}
