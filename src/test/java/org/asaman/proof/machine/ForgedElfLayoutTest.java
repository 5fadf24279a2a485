package org.asaman.proof.machine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.asaman.proof.machine.ElfEquivalenceResult.Cause;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files with equal functions that behave differently, through padding, layout or the loader.
final class ForgedElfLayoutTest {
  private static final String PLAIN = "int f(void) { return 1; }";
  @TempDir Path folder;

  /// Two functions in assembly, with `GAP` between them.
  private static String functions(String body) {
    return "asm(\".text; .p2align 4; .globl f; .type f,@function; f: "
        + body
        + "; .size f,.-f; .Lgap: GAP; .type g,@function; g: ret; .size g,.-g\"); int h(void) { return 1; }";
  }

  private ElfEquivalenceResult compare(String source, String published, String rebuilt)
      throws Exception {
    return ElfEquivalenceProver.compare(
        ElfLibraryPairFixture.published(folder, source.replace("GAP", published)),
        ElfLibraryPairFixture.rebuilt(folder, source.replace("GAP", rebuilt)));
  }

  private void provesOnlyTheHonest(String source, String honest, String forged) throws Exception {
    assertThat(compare(source, honest, honest).cause()).isNull();
    assertThat(compare(source, forged, honest).proven()).isFalse();
  }

  @Test
  void comparesAConstantThatLooksLikePadding() throws Exception {
    provesOnlyTheHonest(functions("mov .Lgap(%rip),%eax; ret"), ".long 0", ".long 0x90");
  }

  @Test
  void keepsADistanceThatNoRelocationShows() throws Exception {
    provesOnlyTheHonest(
        functions("lea .Lgap-1(%rip),%rax; inc %rax; push %rax; ret"), "", ".fill 16");
  }

  @ParameterizedTest
  @ValueSource(strings = {"syscall", "call *%rdi"})
  void comparesWhatRunsAfterTheLastInstruction(String last) throws Exception {
    // Two zeros are the instruction "add [rax], al".
    provesOnlyTheHonest(functions(last), "nop; nop", ".byte 0, 0");
  }

  @Test
  void takesNoUnnamedVariableForPadding() throws Exception {
    String source =
        """
        asm(".data; .Lvalue: .quad 0; .section .data.next,\\"aw\\"; .p2align 5; next: .quad 1; .text");
        long f(void) { long n; asm("mov .Lvalue(%%rip),%0" : "=r"(n)); return n; }
        """;
    // The handle of the start-up code could be moved into this variable.
    assertThat(compare(source, "", "").cause()).isEqualTo(Cause.FUNCTIONS);
    assertThat(compare(source.replace(".Lvalue", "value"), "", "").cause()).isNull();
  }

  @Test
  void refusesCodeThatRunsBetweenRelocations() throws Exception {
    String source =
        "static void *p = &p; static void *pick(void) { return p; } void f(void) __attribute__((ifunc(\"pick\")));";
    assertThat(compare(source, "", "").cause()).isEqualTo(Cause.UNSUPPORTED);
  }

  @Test
  void refusesAnotherPartOfGlibcOnASearchPath() throws Exception {
    String path = "-Wl,-rpath,$ORIGIN";
    byte[] rebuilt = ElfLibraryPairFixture.rebuilt(folder, ElfLibraryPairFixture.SOURCE, path);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.published(folder, ElfLibraryPairFixture.SOURCE, path),
                    rebuilt)
                .cause())
        .isNull();
    byte[] more =
        ElfLibraryPairFixture.published(
            folder, ElfLibraryPairFixture.SOURCE, path, "-Wl,--no-as-needed,-lm");
    assertThat(ElfEquivalenceProver.compare(more, rebuilt).cause()).isEqualTo(Cause.LINKING);
  }

  @Test
  void refusesABuildIdThatCanRun() throws Exception {
    byte[] rebuilt = ElfLibraryPairFixture.rebuilt(folder, PLAIN, "-Wl,--build-id");
    var image = new ElfMemoryImage(rebuilt, PublishedOrRebuilt.REBUILT);
    long start = ElfLibraryPairFixture.section(rebuilt, ".note.gnu.build-id").start();
    var note =
        image.segments.stream()
            .filter(one -> one.type() == ElfMemoryImage.NOTE && one.start() == start)
            .findFirst()
            .orElseThrow();
    long gap = ElfLibraryPairFixture.section(rebuilt, ".text").start() - 128;
    int offset = image.offset(gap, note.size());
    byte[] forged = rebuilt.clone();
    System.arraycopy(rebuilt, (int) note.offset(), forged, offset, (int) note.size());
    Arrays.fill(forged, (int) note.offset(), (int) (note.offset() + note.size()), (byte) 0);
    ByteBuffer.wrap(forged)
        .order(LITTLE_ENDIAN)
        .position(64 + 56 * image.segments.indexOf(note) + 8)
        .putLong(offset)
        .putLong(gap)
        .putLong(gap);
    assertThat(ElfEquivalenceProver.compare(rebuilt, rebuilt).cause()).isNull();
    assertThat(ElfEquivalenceProver.compare(forged, rebuilt).proven()).isFalse();
  }

  /// The end of one section is the start of the next, until a gap parts them.
  @ParameterizedTest
  @CsvSource({"0, __stop_first, true", "6, next, false"})
  void tellsTheEndOfASectionFromTheNextOneWithLld(String alignment, String target, boolean proven)
      throws Exception {
    String source =
        """
        \t.file "own"
        .section first,"aw"; one: .quad 1; .globl __stop_first; .hidden __stop_first; __stop_first:
        .section second,"aw"; .p2align ALIGN; next: .quad 2
        .text; .globl f; .type f,@function
        f: lea one(%rip), %rdx; lea next(%rip), %rcx; lea TARGET(%rip), %rax; ret; .size f,.-f
        .section .note.GNU-stack,"",@progbits
        """;
    byte[] rebuilt =
        ElfLibraryPairFixture.rebuilt(
            folder, source.replace("ALIGN", "0").replace("TARGET", "__stop_first"));
    // Where lld turns a load from the GOT into an address, it still emits R_X86_64_REX_GOTPCRELX.
    var relocations = ElfLibraryPairFixture.section(rebuilt, ".rela.text");
    rebuilt[(int) (relocations.offset() + relocations.size() - 16)] = 42;
    byte[] published =
        ElfLibraryPairFixture.published(
            folder, source.replace("ALIGN", alignment).replace("TARGET", target));
    ElfEquivalenceResult result = ElfEquivalenceProver.compare(published, rebuilt);
    assertThat(result.proven()).as("%s", result).isEqualTo(proven);
  }
}
