package org.asaman.machinecode;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.asaman.gate.facts.ElfEquivalenceResult.Cause;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that two ELF files with identical functions are not considered equivalent if their
/// padding, layout or loader settings make them behave differently.
final class ForgedElfLayoutTest {
  private static final String MINIMAL_SOURCE = "int f(void) { return 1; }";
  @TempDir Path tempDir;

  /// Returns C source that defines two inline assembly functions, with the placeholder `GAP`
  /// between them. `body` is the code of the first function.
  private static String createSourceWithGap(String body) {
    return "asm(\".text; .p2align 4; .globl f; .type f,@function; f: "
        + body
        + "; .size f,.-f; .Lgap: GAP; .type g,@function; g: ret; .size g,.-g\"); int h(void) { return 1; }";
  }

  private ElfEquivalenceResult compare(String source, String publishedGap, String rebuiltGap)
      throws Exception {
    return ElfEquivalenceProver.compare(
        ElfLibraryPairFixture.compileAsPublished(tempDir, source.replace("GAP", publishedGap)),
        ElfLibraryPairFixture.compileAsRebuilt(tempDir, source.replace("GAP", rebuiltGap)));
  }

  private void assertRejectsOnlyForgedGap(String source, String originalGap, String forgedGap)
      throws Exception {
    assertThat(compare(source, originalGap, originalGap).cause()).isNull();
    assertThat(compare(source, forgedGap, originalGap).isProven()).isFalse();
  }

  @Test
  void detectsChangedConstantThatLooksLikePadding() throws Exception {
    assertRejectsOnlyForgedGap(
        createSourceWithGap("mov .Lgap(%rip),%eax; ret"), ".long 0", ".long 0x90");
  }

  @Test
  void rejectsPaddingInsertedAtComputedJumpTarget() throws Exception {
    assertRejectsOnlyForgedGap(
        createSourceWithGap("lea .Lgap-1(%rip),%rax; inc %rax; push %rax; ret"), "", ".fill 16");
  }

  @ParameterizedTest
  @ValueSource(strings = {"syscall", "call *%rdi"})
  void rejectsChangedPaddingBytesThatCanBeExecuted(String lastInstruction) throws Exception {
    // Two zero bytes decode as the instruction "add [rax], al", so they are not harmless padding.
    assertRejectsOnlyForgedGap(createSourceWithGap(lastInstruction), "nop; nop", ".byte 0, 0");
  }

  @Test
  void doesNotMistakeZeroValuedVariableForPadding() throws Exception {
    String source =
        """
        asm(".data; .Lvalue: .quad 0; .section .data.next,\\"aw\\"; .p2align 5; next: .quad 1; .text");
        long f(void) { long n; asm("mov .Lvalue(%%rip),%0" : "=r"(n)); return n; }
        """;
    // If this variable counted as padding, an attacker could overlap it with the startup code's
    // __dso_handle.
    assertThat(compare(source, "", "").cause()).isEqualTo(Cause.FUNCTIONS);
    assertThat(compare(source.replace(".Lvalue", "value"), "", "").cause()).isNull();
  }

  @Test
  void reportsGnuIndirectFunctionAsUnsupported() throws Exception {
    String source =
        "static void *p = &p; static void *pick(void) { return p; } void f(void) __attribute__((ifunc(\"pick\")));";
    assertThat(compare(source, "", "").cause()).isEqualTo(Cause.UNSUPPORTED);
  }

  @Test
  void rejectsAddedSystemLibraryThatRpathCouldHijack() throws Exception {
    String rpathOption = "-Wl,-rpath,$ORIGIN";
    byte[] rebuiltElf =
        ElfLibraryPairFixture.compileAsRebuilt(
            tempDir, ElfLibraryPairFixture.C_SOURCE, rpathOption);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, ElfLibraryPairFixture.C_SOURCE, rpathOption),
                    rebuiltElf)
                .cause())
        .isNull();
    byte[] elfWithExtraLibrary =
        ElfLibraryPairFixture.compileAsPublished(
            tempDir, ElfLibraryPairFixture.C_SOURCE, rpathOption, "-Wl,--no-as-needed,-lm");
    assertThat(ElfEquivalenceProver.compare(elfWithExtraLibrary, rebuiltElf).cause())
        .isEqualTo(Cause.LINKING);
  }

  @Test
  void rejectsBuildIdPlacedInExecutableSegment() throws Exception {
    byte[] rebuiltElf =
        ElfLibraryPairFixture.compileAsRebuilt(tempDir, MINIMAL_SOURCE, "-Wl,--build-id");
    var image = new ElfMemoryImage(rebuiltElf, ElfComparisonSide.REBUILT);
    long start = ElfLibraryPairFixture.findSection(rebuiltElf, ".note.gnu.build-id").start();
    var note =
        image.segments.stream()
            .filter(segment -> segment.type() == ElfMemoryImage.PT_NOTE && segment.start() == start)
            .findFirst()
            .orElseThrow();
    long gapAddress = ElfLibraryPairFixture.findSection(rebuiltElf, ".text").start() - 128;
    int offset = image.toFileOffset(gapAddress, note.memorySize());
    byte[] forgedElf = rebuiltElf.clone();
    System.arraycopy(
        rebuiltElf, (int) note.fileOffset(), forgedElf, offset, (int) note.memorySize());
    Arrays.fill(
        forgedElf,
        (int) note.fileOffset(),
        (int) (note.fileOffset() + note.memorySize()),
        (byte) 0);
    ByteBuffer.wrap(forgedElf)
        .order(LITTLE_ENDIAN)
        .position(64 + 56 * image.segments.indexOf(note) + 8)
        .putLong(offset)
        .putLong(gapAddress)
        .putLong(gapAddress);
    assertThat(ElfEquivalenceProver.compare(rebuiltElf, rebuiltElf).cause()).isNull();
    assertThat(ElfEquivalenceProver.compare(forgedElf, rebuiltElf).isProven()).isFalse();
  }

  /// Tests that a pointer to the end of one section is not confused with a pointer to the start of
  /// the next. The two addresses are equal in the rebuilt file, but padding may separate them in
  /// the published file.
  @ParameterizedTest
  @CsvSource({"0, __stop_first, true", "6, next, false"})
  void detectsPointerRedirectedToAdjacentSection(
      String alignment, String target, boolean expectProven) throws Exception {
    String source =
        """
        \t.file "own"
        .section first,"aw"; one: .quad 1; .globl __stop_first; .hidden __stop_first; __stop_first:
        .section second,"aw"; .p2align ALIGN; next: .quad 2
        .text; .globl f; .type f,@function
        f: lea one(%rip), %rdx; lea next(%rip), %rcx; lea TARGET(%rip), %rax; ret; .size f,.-f
        .section .note.GNU-stack,"",@progbits
        """;
    byte[] rebuiltElf =
        ElfLibraryPairFixture.compileAsRebuilt(
            tempDir, source.replace("ALIGN", "0").replace("TARGET", "__stop_first"));
    // Emulate the lld linker, which keeps relocation type 42 (R_X86_64_REX_GOTPCRELX) after
    // optimizing a Global Offset Table load into a direct address.
    var relocations = ElfLibraryPairFixture.findSection(rebuiltElf, ".rela.text");
    rebuiltElf[(int) (relocations.fileOffset() + relocations.size() - 16)] = 42;
    byte[] publishedElf =
        ElfLibraryPairFixture.compileAsPublished(
            tempDir, source.replace("ALIGN", alignment).replace("TARGET", target));
    ElfEquivalenceResult result = ElfEquivalenceProver.compare(publishedElf, rebuiltElf);
    assertThat(result.isProven()).as("%s", result).isEqualTo(expectProven);
  }
}
