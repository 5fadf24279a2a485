package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.FUNCTIONS;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.NOT_X86_64;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.REBUILT_WITHOUT_STRUCTURE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import org.asaman.proof.machine.ElfEquivalenceResult.Cause;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ElfEquivalenceProverTest {
  @TempDir static Path folder;
  private static byte[] published;
  private static byte[] rebuilt;

  @BeforeAll
  static void compile() throws Exception {
    published = ElfLibraryPairFixture.published(folder, ElfLibraryPairFixture.SOURCE);
    rebuilt = ElfLibraryPairFixture.rebuilt(folder, ElfLibraryPairFixture.SOURCE);
  }

  private static ElfEquivalenceResult changed(String old, String replacement) throws Exception {
    assertThat(ElfLibraryPairFixture.SOURCE).contains(old);
    return ElfEquivalenceProver.compare(
        ElfLibraryPairFixture.published(
            folder, ElfLibraryPairFixture.SOURCE.replace(old, replacement)),
        rebuilt);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-O0", "-O3", "-fno-plt", "-Wl,-z,now", "-Wl,-z,ibtplt", "-ffunction-sections"})
  void provesTheSameCodeAtOtherAddresses(String option) throws Exception {
    byte[] stripped =
        ElfLibraryPairFixture.published(folder, ElfLibraryPairFixture.SOURCE, option, "-s");
    byte[] moved = ElfLibraryPairFixture.rebuilt(folder, ElfLibraryPairFixture.SOURCE, option);
    assertThat(ElfLibraryPairFixture.section(stripped, ".text").start())
        .isNotEqualTo(ElfLibraryPairFixture.section(moved, ".text").start());
    var result = ElfEquivalenceProver.compare(stripped, moved);
    assertThat(result.proven()).as("%s", result).isTrue();
    assertThat(result.equalFunctions()).isEqualTo(result.totalFunctions()).isGreaterThan(5);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "system(text);",
        "remove(text);",
        "fopen(text, text);",
        "puts(\"http://evil.example/collect\");",
        "amount *= 3;",
        "if (amount == 1234567) return 0;",
        "if (text && !strcmp(text, \"granted\")) exit(0);"
      })
  void namesAFunctionWithAnotherStatement(String statement) throws Exception {
    var result = changed("/* more */", statement);
    assertThat(result.cause()).isEqualTo(FUNCTIONS);
    assertThat(result.different())
        .anyMatch(function -> function.name().equals("pay") && !function.rows().isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          thrice(twice(amount)) | twice(thrice(amount))                       | FUNCTIONS
          srand(n); putchar(n); | putchar(n); srand(n);                       | FUNCTIONS
          text, "granted"       | text, "refused"                             | FUNCTIONS
          {twice, thrice}       | {thrice, twice}                             | DATA
          20, 30                | 21, 30                                      | DATA
          calls = 5             | calls = 6                                   | DATA
          /* end */             | asm(".section .own,\\"awx\\"; nop; .text"); | UNSUPPORTED
          /* end */             | asm(".section .own,\\"ax\\"; ret; .text");  | UNEXPLAINED_BYTES
          /* end */             | asm(".section .init; syscall; .text");      | START_UP_CODE
          """)
  void refusesAChange(String old, String replacement, Cause cause) throws Exception {
    assertThat(changed(old, replacement).cause()).isEqualTo(cause);
  }

  @Test
  void showsWhereAMovedReferenceLeads() throws Exception {
    var result = changed("text, \"granted\"", "text, \"refused\"");
    assertThat(result.equalFunctions()).isEqualTo(result.totalFunctions() - 1);
    assertThat(result.different().getFirst().rows())
        .anyMatch(row ->
            !row.equal()
                && row.published().contains("refused")
                && row.rebuilt().contains("granted"));
  }

  @Test
  void namesANewFunction() throws Exception {
    var result = changed("/* end */", "int steal(void) { return 1; }");
    assertThat(result.proven()).isFalse();
    assertThat(result.onlyPublished()).containsExactly("steal");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--no-as-needed,-lz",
        "-rpath,/tmp",
        "-z,execstack",
        "-z,norelro",
        "-init,pay",
        "-soname,libc.so.6",
        "--audit,x.so",
        "-f,x.so"
      })
  void refusesOtherOrdersToTheLoader(String option) throws Exception {
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.published(
                        folder, ElfLibraryPairFixture.SOURCE, "-Wl," + option),
                    rebuilt)
                .proven())
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"gnu, true", "both, true", "sysv, false"})
  void theLoaderMustFindAnImportedThreadLocalInBothFilesOrInNeither(String style, boolean proven)
      throws Exception {
    String source =
        ElfLibraryPairFixture.SOURCE + "extern __thread int level; int get(void) { return level; }";
    byte[] theirs = ElfLibraryPairFixture.published(folder, source, "-Wl,--hash-style=" + style);
    assertThat(
            ElfEquivalenceProver.compare(theirs, ElfLibraryPairFixture.rebuilt(folder, source))
                .proven())
        .isEqualTo(proven);
  }

  @Test
  void aLibraryRunsAsAProgramInBothFilesOrInNeither() throws Exception {
    String source =
        ElfLibraryPairFixture.SOURCE
            + "const char loader[] __attribute__((section(\".interp\"))) = \"/lib/ld.so\";";
    byte[] theirs = ElfLibraryPairFixture.published(folder, source);
    // Drops the first two program headers: PT_PHDR and PT_INTERP.
    assertThat(theirs[64 + 56]).isEqualTo((byte) 3);
    theirs[56] -= 2;
    System.arraycopy(theirs, 64 + 112, theirs, 64, 56 * theirs[56]);
    Arrays.fill(theirs, 64 + 56 * theirs[56], 64 + 56 * theirs[56] + 112, (byte) 0);
    assertThat(
            ElfEquivalenceProver.compare(theirs, ElfLibraryPairFixture.rebuilt(folder, source))
                .cause())
        .isEqualTo(Cause.LINKING);
  }

  @ParameterizedTest
  @CsvSource({"-lm -lz, true", "-lz -lm, false", "-lz, false"})
  void glibcStaysAheadOfAProjectsLibrary(String libraries, boolean proven) throws Exception {
    byte[] theirs =
        ElfLibraryPairFixture.published(
            folder, ElfLibraryPairFixture.SOURCE, ("-Wl,--no-as-needed " + libraries).split(" "));
    byte[] ours =
        ElfLibraryPairFixture.rebuilt(
            folder, ElfLibraryPairFixture.SOURCE, "-Wl,--no-as-needed", "-lm", "-lz");
    assertThat(ElfEquivalenceProver.compare(theirs, ours).proven()).isEqualTo(proven);
  }

  @Test
  void needsNoSectionHeadersInThePublishedFile() {
    byte[] forged = published.clone();
    Arrays.fill(
        forged,
        (int) ElfLibraryPairFixture.section(published, ".symtab").offset(),
        forged.length,
        (byte) 0x41);
    assertThat(ElfEquivalenceProver.compare(forged, rebuilt).proven()).isTrue();
  }

  @Test
  void allowsReorderedNoOperationsUnlessAJumpEntersThem() throws Exception {
    for (int jump : new int[] {0, 1}) {
      String source = "void f(void) { asm(\".byte 0x74, " + jump + ", FILLER\"); }";
      var result =
          ElfEquivalenceProver.compare(
              ElfLibraryPairFixture.published(folder, source.replace("FILLER", "15, 31, 0, 144")),
              ElfLibraryPairFixture.rebuilt(folder, source.replace("FILLER", "144, 15, 31, 0")));
      assertThat(result.proven()).as("%s", result).isEqualTo(jump == 0);
    }
  }

  @Test
  void saysWhatItCannotCompare() {
    byte[] arm = published.clone();
    arm[18] = (byte) 183;
    assertThat(ElfEquivalenceProver.compare(arm, rebuilt).cause()).isEqualTo(NOT_X86_64);
    assertThat(ElfEquivalenceProver.compare(Arrays.copyOf(published, 5000), rebuilt).cause())
        .isEqualTo(MALFORMED);
    assertThat(ElfEquivalenceProver.compare(published, published).cause())
        .isEqualTo(REBUILT_WITHOUT_STRUCTURE);
  }

  @Test
  void refusesGlibcAheadOfAnotherLibrary() throws Exception {
    byte[] honest =
        ElfLibraryPairFixture.rebuilt(
            folder, ElfLibraryPairFixture.SOURCE, "-Wl,--no-as-needed", "-l:libresolv.so.2", "-lm");
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.published(
                        folder,
                        ElfLibraryPairFixture.SOURCE,
                        "-Wl,--no-as-needed",
                        "-l:libresolv.so.2"),
                    honest)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.published(
                        folder,
                        ElfLibraryPairFixture.SOURCE,
                        "-Wl,--no-as-needed",
                        "-lm",
                        "-l:libresolv.so.2"),
                    honest)
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.LINKING);
  }
}
