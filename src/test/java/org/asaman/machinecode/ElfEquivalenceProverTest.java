package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.FUNCTIONS;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.NOT_X86_64;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.REBUILT_WITHOUT_STRUCTURE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.asaman.gate.facts.ElfEquivalenceResult.Cause;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ElfEquivalenceProverTest {
  @TempDir static Path tempDir;
  private static byte[] publishedElf;
  private static byte[] rebuiltElf;

  @BeforeAll
  static void compile() throws Exception {
    publishedElf =
        ElfLibraryPairFixture.compileAsPublished(tempDir, ElfLibraryPairFixture.C_SOURCE);
    rebuiltElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, ElfLibraryPairFixture.C_SOURCE);
  }

  private static ElfEquivalenceResult compareWithSourceEdit(String originalText, String replacement)
      throws Exception {
    assertThat(ElfLibraryPairFixture.C_SOURCE).contains(originalText);
    return ElfEquivalenceProver.compare(
        ElfLibraryPairFixture.compileAsPublished(
            tempDir, ElfLibraryPairFixture.C_SOURCE.replace(originalText, replacement)),
        rebuiltElf);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-O0", "-O3", "-fno-plt", "-Wl,-z,now", "-Wl,-z,ibtplt", "-ffunction-sections"})
  void acceptsSameCodeLinkedAtDifferentAddresses(String option) throws Exception {
    byte[] strippedElf =
        ElfLibraryPairFixture.compileAsPublished(
            tempDir, ElfLibraryPairFixture.C_SOURCE, option, "-s");
    byte[] relocatedElf =
        ElfLibraryPairFixture.compileAsRebuilt(tempDir, ElfLibraryPairFixture.C_SOURCE, option);
    assertThat(ElfLibraryPairFixture.findSection(strippedElf, ".text").start())
        .isNotEqualTo(ElfLibraryPairFixture.findSection(relocatedElf, ".text").start());
    var result = ElfEquivalenceProver.compare(strippedElf, relocatedElf);
    assertThat(result.isProven()).as("%s", result).isTrue();
    assertThat(result.equivalentFunctionCount())
        .isEqualTo(result.totalFunctionCount())
        .isGreaterThan(5);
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
  void reportsNameOfFunctionWithInjectedStatement(String statement) throws Exception {
    var result = compareWithSourceEdit("/* more */", statement);
    assertThat(result.cause()).isEqualTo(FUNCTIONS);
    assertThat(result.differingFunctions())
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
  void reportsWhyModifiedLibraryIsNotEquivalent(
      String originalText, String replacement, Cause cause) throws Exception {
    assertThat(compareWithSourceEdit(originalText, replacement).cause()).isEqualTo(cause);
  }

  @Test
  void showsBothStringsWhenCodeReferencesDifferentString() throws Exception {
    var result = compareWithSourceEdit("text, \"granted\"", "text, \"refused\"");
    assertThat(result.equivalentFunctionCount()).isEqualTo(result.totalFunctionCount() - 1);
    assertThat(result.differingFunctions().getFirst().rows())
        .anyMatch(row ->
            !row.equal()
                && row.published().contains("refused")
                && row.rebuilt().contains("granted"));
  }

  @Test
  void reportsFunctionPresentOnlyInPublishedLibrary() throws Exception {
    var result = compareWithSourceEdit("/* end */", "int steal(void) { return 1; }");
    assertThat(result.isProven()).isFalse();
    assertThat(result.publishedOnlyFunctions()).containsExactly("steal");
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
  void rejectsLinkerOptionsThatChangeDynamicLoading(String option) throws Exception {
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, ElfLibraryPairFixture.C_SOURCE, "-Wl," + option),
                    rebuiltElf)
                .isProven())
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"gnu, true", "both, true", "sysv, false"})
  void rejectsHashTableChangeThatAffectsSymbolLookup(String hashStyle, boolean expectProven)
      throws Exception {
    String source =
        ElfLibraryPairFixture.C_SOURCE
            + "extern __thread int level; int get(void) { return level; }";
    byte[] publishedVariant =
        ElfLibraryPairFixture.compileAsPublished(tempDir, source, "-Wl,--hash-style=" + hashStyle);
    assertThat(
            ElfEquivalenceProver.compare(
                    publishedVariant, ElfLibraryPairFixture.compileAsRebuilt(tempDir, source))
                .isProven())
        .isEqualTo(expectProven);
  }

  @Test
  void rejectsLibraryWithRemovedElfInterpreterHeader() throws Exception {
    String source =
        ElfLibraryPairFixture.C_SOURCE
            + "const char loader[] __attribute__((section(\".interp\"))) = \"/lib/ld.so\";";
    byte[] publishedVariant = ElfLibraryPairFixture.compileAsPublished(tempDir, source);
    // Remove the first two ELF program headers, PT_PHDR and PT_INTERP.
    assertThat(publishedVariant[64 + 56]).isEqualTo((byte) 3);
    publishedVariant[56] -= 2;
    System.arraycopy(publishedVariant, 64 + 112, publishedVariant, 64, 56 * publishedVariant[56]);
    Arrays.fill(
        publishedVariant,
        64 + 56 * publishedVariant[56],
        64 + 56 * publishedVariant[56] + 112,
        (byte) 0);
    assertThat(
            ElfEquivalenceProver.compare(
                    publishedVariant, ElfLibraryPairFixture.compileAsRebuilt(tempDir, source))
                .cause())
        .isEqualTo(Cause.LINKING);
  }

  @ParameterizedTest
  @CsvSource({"-lm -lz, true", "-lz -lm, false", "-lz, false"})
  void rejectsThirdPartyLibraryMovedBeforeGlibcInLoadOrder(String libraries, boolean expectProven)
      throws Exception {
    byte[] publishedVariant =
        ElfLibraryPairFixture.compileAsPublished(
            tempDir,
            ElfLibraryPairFixture.C_SOURCE,
            ("-Wl,--no-as-needed " + libraries).split(" "));
    byte[] rebuiltVariant =
        ElfLibraryPairFixture.compileAsRebuilt(
            tempDir, ElfLibraryPairFixture.C_SOURCE, "-Wl,--no-as-needed", "-lm", "-lz");
    assertThat(ElfEquivalenceProver.compare(publishedVariant, rebuiltVariant).isProven())
        .isEqualTo(expectProven);
  }

  @Test
  void rejectsEveryChangeToThePermissionsOfSegments() {
    int segmentCount =
        new ElfMemoryImage(publishedElf, ElfComparisonSide.PUBLISHED).segments.size();
    for (int segment = 0; segment < segmentCount; segment++) {
      for (int flippedFlags = 1; flippedFlags < 8; flippedFlags++) {
        byte[] forgedElf = publishedElf.clone();
        forgedElf[64 + 56 * segment + 4] ^= (byte) flippedFlags;
        assertThat(ElfEquivalenceProver.compare(forgedElf, rebuiltElf).isProven())
            .as("segment %d, flipped flags %d", segment, flippedFlags)
            .isFalse();
      }
    }
  }

  @Test
  void ignoresCorruptSectionHeadersInPublishedLibrary() {
    byte[] forgedElf = publishedElf.clone();
    Arrays.fill(
        forgedElf,
        (int) ElfLibraryPairFixture.findSection(publishedElf, ".symtab").fileOffset(),
        forgedElf.length,
        (byte) 0x41);
    assertThat(ElfEquivalenceProver.compare(forgedElf, rebuiltElf).isProven()).isTrue();
  }

  @Test
  void rejectsJumpIntoMiddleOfMultiByteNop() throws Exception {
    for (int jumpOffset : new int[] {0, 1}) {
      String source = "void f(void) { asm(\".byte 0x74, " + jumpOffset + ", FILLER\"); }";
      var result =
          ElfEquivalenceProver.compare(
              ElfLibraryPairFixture.compileAsPublished(
                  tempDir, source.replace("FILLER", "15, 31, 0, 144")),
              ElfLibraryPairFixture.compileAsRebuilt(
                  tempDir, source.replace("FILLER", "144, 15, 31, 0")));
      assertThat(result.isProven()).as("%s", result).isEqualTo(jumpOffset == 0);
    }
  }

  @Test
  void explainsWhyUnsupportedOrMalformedElfFileIsRejected() {
    byte[] aarch64Elf = publishedElf.clone();
    aarch64Elf[18] = (byte) 183;
    assertThat(ElfEquivalenceProver.compare(aarch64Elf, rebuiltElf).cause()).isEqualTo(NOT_X86_64);
    assertThat(ElfEquivalenceProver.compare(Arrays.copyOf(publishedElf, 5000), rebuiltElf).cause())
        .isEqualTo(MALFORMED);
    assertThat(ElfEquivalenceProver.compare(publishedElf, publishedElf).cause())
        .isEqualTo(REBUILT_WITHOUT_STRUCTURE);
  }

  @Test
  void rejectsGlibcMovedEarlierInLibraryLoadOrder() throws Exception {
    byte[] rebuiltVariant =
        ElfLibraryPairFixture.compileAsRebuilt(
            tempDir,
            ElfLibraryPairFixture.C_SOURCE,
            "-Wl,--no-as-needed",
            "-l:libresolv.so.2",
            "-lm");
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir,
                        ElfLibraryPairFixture.C_SOURCE,
                        "-Wl,--no-as-needed",
                        "-l:libresolv.so.2"),
                    rebuiltVariant)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir,
                        ElfLibraryPairFixture.C_SOURCE,
                        "-Wl,--no-as-needed",
                        "-lm",
                        "-l:libresolv.so.2"),
                    rebuiltVariant)
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.LINKING);
  }
}
