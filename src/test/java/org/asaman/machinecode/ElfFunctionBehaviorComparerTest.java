package org.asaman.machinecode;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.regex.Matcher;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the equivalence prover on ELF libraries in which one function has different instructions.
/// Harmless rewrites must pass, and tampered variants must fail.
final class ElfFunctionBehaviorComparerTest {
  /// Instructions that have no effect, but shift the addresses of all following code.
  private static final String NO_OP_INSTRUCTIONS = "\tmov %rdi, %rdi\n".repeat(8);

  private static final String ASSEMBLY_HEADER =
      "\t.file \"own\"\n.section .note.GNU-stack,\"\",@progbits\n.text\n";
  private static final String FUNCTION_TEMPLATE =
      ".p2align 4; .type %1$s,@function\n%1$s: .cfi_startproc\n%2$s; ret; .cfi_endproc; .size %1$s,.-%1$s\n";

  @TempDir static Path tempDir;
  private static String assembly;
  private static byte[] rebuiltElf;

  @BeforeAll
  static void compile() throws Exception {
    assembly = ElfLibraryPairFixture.compileToAssembly(tempDir, ElfLibraryPairFixture.C_SOURCE);
    rebuiltElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, assembly);
  }

  private static String replaceFirstOrFail(String text, String pattern, String replacement) {
    String editedText = text.replaceFirst(pattern, replacement);
    assertThat(editedText).isNotEqualTo(text);
    return editedText;
  }

  private static String insertNoOps(String text, String function) {
    return replaceFirstOrFail(
        text,
        "(?s)\n" + function + ":.*?\\.cfi_startproc\n(\tendbr64\n)?",
        "$0" + NO_OP_INSTRUCTIONS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-g0", "-s"})
  void acceptsNoOpsInsertedIntoFunctionWithJumpTable(String option) throws Exception {
    var result =
        ElfEquivalenceProver.compare(
            ElfLibraryPairFixture.compileAsPublished(
                tempDir, insertNoOps(assembly, "choose"), option),
            rebuiltElf);
    assertThat(result.isProven()).as("%s", result).isTrue();
    assertThat(result.rewrittenFunctionCount()).isPositive();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          two entries of the table  | (\\t.long\\t.L\\d+-.L\\d+\\n)(\\t.long\\t.L\\d+-.L\\d+\\n) | $2$1
          an entry leads elsewhere  | .long\\t.L\\d+-                        | .long thrice-
          the bound of the table    | cmpl\\t\\$5,                           | cmpl \\$4,
          a result                  | movl\\t\\$9,                           | movl \\$8,
          another import            | call\\tsrand@                          | call exit@
          another string            | (?s)(choose:.*?leaq\\t.LC\\d)          | $1+1
          an unwind rule            | (?s)(choose:.*?.cfi_def_cfa_offset )   | $1 1
          a branch that AMD misreads | (?s)(choose:.*?)ja\\t(.L\\d+)          | $1.byte 0x66,0x0f,0x87; .long $2-.-4
          code that nothing reaches | (?s)(choose:.*?ret\\n)                 | $1 syscall;
          a trap                    | (?s)(choose:.*?)ret\\n                 | $1int3; ret;
          too much that does nothing | (?s)(choose:.*?)ret\\n                | $1.fill 2000,1,0x90; ret;
          a pointer into it         | .quad\\ttwice                          | .quad choose+5
          """)
  void rejectsTamperingCombinedWithHarmlessNoOps(
      String description, String pattern, String replacement) throws Exception {
    byte[] published =
        ElfLibraryPairFixture.compileAsPublished(
            tempDir, replaceFirstOrFail(insertNoOps(assembly, "choose"), pattern, replacement));
    assertThat(ElfEquivalenceProver.compare(published, rebuiltElf).isProven())
        .as(description)
        .isFalse();
  }

  @Test
  void rejectsExceptionTableThatPointsToWrongInstructions() throws Exception {
    String sourceWithStaleOffsets =
        insertNoOps(assembly, "pay")
            .replaceAll("(\\.uleb128 \\.L(EHB)?\\d+-\\.LFB\\d+)\n", "$1-24\n");

    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, sourceWithStaleOffsets),
                    rebuiltElf)
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.FUNCTIONS);
  }

  @Test
  void rejectsChangedFunctionWhenJumpTableSizeIsUnknown() throws Exception {
    String tableLabel = assembly.replaceFirst("(?s).*?\\.long\t\\.L\\d+-(\\.L\\d+).*", "$1");
    String source =
        replaceFirstOrFail(
            assembly,
            "(?s)(\nbegin:.*?\\.cfi_startproc\n)",
            "$1\tlea " + tableLabel + "+8(%rip), %rdx\n");

    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, insertNoOps(source, "choose")),
                    ElfLibraryPairFixture.compileAsRebuilt(tempDir, source))
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.FUNCTIONS);
  }

  /// Tests that a published function may not overwrite a register that the rebuilt function leaves
  /// unchanged. GCC may keep a caller's value in any such register, even one that the calling
  /// convention does not protect.
  @ParameterizedTest
  @ValueSource(strings = {"r11", "rsi"})
  void rejectsCalleeThatOverwritesRegisterUsedByCaller(String register) throws Exception {
    String source =
        """
        \t.file "own"
        .text
        .type inner,@function
        inner: .cfi_startproc
          lea 1(%rdi), %rax; nop; ret
          .cfi_endproc
          .size inner,.-inner
        .p2align 4
        .globl outer
        .type outer,@function
        outer: .cfi_startproc
          mov $7, %KEPT; call inner; add %KEPT, %rax; add number(%rip), %rax; ret
          .cfi_endproc
          .size outer,.-outer
        .section .rodata
        number: .quad 1, 2
        .section .note.GNU-stack,"",@progbits
        """
            .replace("KEPT", register);
    byte[] originalElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, source);
    String equivalentSource = source.replace("lea 1(%rdi), %rax;", "mov %rdi, %rax; add $1, %rax;");
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, equivalentSource),
                    originalElf)
                .isProven())
        .isTrue();
    String tamperedSource = equivalentSource.replace("nop;", "mov $42, %" + register + ";");
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, tamperedSource), originalElf)
                .isProven())
        .isFalse();
  }

  /// Tests that tampering with a register is detected even if the called function uses it only
  /// implicitly, for example as a system call argument.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          double g(double x, int c) { return c ? x : 7; } long f(int c) { return g(1, c); } | call\\tg | xorps %xmm0,%xmm0; $0
          long g(char *s) { long r; asm volatile("syscall" : "=a"(r) : "a"(1), "S"(s)); return r; } long f(char *s) { return g(s) + 1; } | call\\tg | inc %rdx; $0
          long PyOwn(long x, ...) { __builtin_va_list l; __builtin_va_start(l, x); return __builtin_va_arg(l, double); } long f() { return PyOwn(1, 2.5) + 1; } | call\\tPyOwn | xor %eax,%eax; $0
          long f(long (*p)()) { return __builtin_call_with_static_chain(p(), (void *) 41) + 1; } | \\$41 | \\$42
          long g(double x) { asm volatile("vzeroupper"); return x; } long f(int c) { return g(c) + 1; } | call\\tg | xorps %xmm0,%xmm0; $0
          long f() { __builtin_ia32_pause(); return 1; } | 'rep nop|pause' | .byte 0xf3,0x49,0x90
          long g(long k) { if (k < 0) { hook = 0; asm volatile("" ::: "memory"); __builtin_unreachable(); } return k * 3; } __attribute__((cold)) long h() { return g(getuid()) + 1; } long f(long x, long y) { return g(x) * y; } | (?s)(\\nf:.*?)call\\tg | $1inc %rsi; call g
          long f() { return getuid() + getuid(); } | (?s)call\\tgetuid@PLT(.*) | call 1f $1; .text; 1: jmp *getuid@GOTPCREL(%rip)
          int one(), printf(const char *, ...); long f() { if (__builtin_expect(one() == 1, 1)) printf("%f", 2.5); return 1; } | call\\tprintf | xor %eax,%eax; $0
          long g(long k) { static void *const t[] = {&&a, &&b}; asm volatile(""); goto *t[k & 1]; a: return 0; b: return k - 1; } long f(long a, long b) { return g(a) + b; } | call\\tg | inc %rsi; $0
          long g(int k, long (*p)()) { switch (k) { case 0: return *(long *) p; case 1: return 1[(int *) p]; case 2: return 2[(char *) p]; case 3: return 3[(long *) p]; case 4: return p(); } return 0; } long f(long c, void *p) { return g(getpid(), p) + c; } | (?s)(call\\tg\\n.*?addq\\t)(%rb.) | mov $2,%r11; $1%r11
          """)
  void detectsTamperingWithImplicitlyUsedRegister(String source, String pattern, String replacement)
      throws Exception {
    String sourceWithStaticCallee =
        source.replaceFirst("^\\w+ g\\(", "__attribute__((noinline, noclone)) static $0");
    String originalAssembly =
        ElfLibraryPairFixture.compileToAssembly(
            tempDir,
            "int getpid(), getuid(); int (*hook)() = getpid; int id() { return getpid(); }"
                + sourceWithStaticCallee);
    byte[] originalElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, originalAssembly);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, insertNoOps(originalAssembly, "f")),
                    originalElf)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, replaceFirstOrFail(originalAssembly, pattern, replacement)),
                    originalElf)
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.FUNCTIONS);
  }

  @Test
  void rejectsChangedEntryInFunctionOffsetTable() throws Exception {
    String source =
        replaceFirstOrFail(
                assembly,
                "(?s)(\nbegin:.*?\\.cfi_startproc\n)",
                "$1\tlea table(%rip), %rdx; movslq (%rdx), %rax; add %rdx, %rax; call *%rax\n")
            + ".section .rodata\ntable: .long twice-table\n";
    String tamperedSource = insertNoOps(source, "begin").replace("twice-table", "thrice-table");
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, tamperedSource),
                    ElfLibraryPairFixture.compileAsRebuilt(tempDir, source))
                .isProven())
        .isFalse();
  }

  /// Tests that a function may not change size if other code computes addresses from it. For
  /// example, `function + 16` may point to the next function in one library, but into the enlarged
  /// function in the other.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "lea first(%rip), %rax; add $second-first, %rax; jmp *%rax",
        "lea second(%rip), %rax; lea first(%rip), %rdx; sub %rdx, %rax",
        "mov pointer(%rip), %rax; mov %rax, -8(%rsp); jmp 1f; 1: mov -8(%rsp), %rdx; lea 16(%rdx), %rax",
        "lea first(%rip), %rdi; call second",
        "movzbl first(%rip), %eax",
        "call 1f; 1: mov %rdi, (%rsp)",
        "ret $8",
        "lea pointer(%rip), %rax; mov (%rax,%rsi,8), %rdi; call second",
        "lea first(%rip), %rdi; call same; mov %rax, %rdi; call second",
        "mov later(%rip), %rdi; call second; lea first(%rip), %rax; mov %rax, later(%rip)",
        "lea first(%rip), %rax; movzbl 1(%rax), %eax",
        "mov (%rdi), %rax; add $second-first, %rax; call *%rax"
      })
  void rejectsFunctionSizeChangeThatCouldBreakPointerArithmetic(String code) throws Exception {
    assertThat(compareWithLengthenedFunction("lea first(%rip), %rax; call *%rax; add $1, %rax"))
        .matches(ElfEquivalenceResult::isProven);
    assertThat(compareWithLengthenedFunction(code).cause())
        .isEqualTo(ElfEquivalenceResult.Cause.FUNCTIONS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fxrstor (%rdi)", "insertq $1, $2, %xmm1, %xmm0"})
  void rejectsChangedCodeInLibraryWithUnsupportedInstruction(String code) throws Exception {
    assertThat(compareWithLengthenedFunction(code).cause())
        .isEqualTo(ElfEquivalenceResult.Cause.FUNCTIONS);
  }

  private static ElfEquivalenceResult compareWithLengthenedFunction(String callerBody)
      throws Exception {
    String source =
        ASSEMBLY_HEADER
            + FUNCTION_TEMPLATE.formatted("first", "mov $1, %eax")
            + FUNCTION_TEMPLATE.formatted("second", "lea 16(%rdi), %rax")
            + FUNCTION_TEMPLATE.formatted("same", "mov %rdi, %rax")
            + FUNCTION_TEMPLATE.formatted(
                "user", ".globl user; mov pointer(%rip), %r8; " + callerBody)
            + ".data; .p2align 3; pointer: .quad first; later: .quad 0\n";
    return ElfEquivalenceProver.compare(
        ElfLibraryPairFixture.compileAsPublished(tempDir, insertNoOps(source, "first")),
        ElfLibraryPairFixture.compileAsRebuilt(tempDir, source));
  }

  /// Tests that a tampered last entry of a jump table is detected when an array directly follows
  /// the table.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "; .fill 32,1,0x90; jmp *%rsi",
        "; .fill 32,1,0x90; ret; movslq (%rax,%rdi,4), %rdx; add %rax, %rdx; jmp *%rdx",
        "; .fill 32,1,0x90; add %rax, (%rdi); jmp *(%rsi)"
      })
  void detectsTamperingWithLastJumpTableEntry(String trailingInstructions) throws Exception {
    // The code refers to `array - 4`, which is also the address of the table's last entry. If the
    // prover took that address for the start of another table, the tampered entry would look valid.
    String source =
        ASSEMBLY_HEADER
            + FUNCTION_TEMPLATE.formatted(
                "choose",
                "lea table(%rip), %rdx; movslq (%rdx,%rdi,4), %rax; add %rdx, %rax; jmp *%rax; .Lcase: nop")
            + FUNCTION_TEMPLATE.formatted("first", "mov $1, %eax")
            + FUNCTION_TEMPLATE.formatted(
                "user", ".globl user; lea array-4(%rip), %rax" + trailingInstructions)
            + ".section .rodata\ntable: .rept 8; .long .Lcase-table; .endr; .long .Lcase+0-table\narray: .quad 1, 2\n";
    String tamperedSource = insertNoOps(source, "first").replace("+0", "+16");
    byte[] originalElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, source);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, source), originalElf)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, tamperedSource), originalElf)
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.DATA);
  }

  /// Tests that an exception handler may not replace the stack pointer with a copy saved before the
  /// throwing call. The two can differ, because stack unwinding removes the call's pushed
  /// arguments.
  @Test
  void rejectsExceptionHandlerThatUsesStaleStackPointer() throws Exception {
    String source =
        ASSEMBLY_HEADER
            + FUNCTION_TEMPLATE.formatted(
                "user",
                ".globl user; .cfi_personality 0x9b, routine; .cfi_lsda 0x1b, handlers; mov %rsp, %rbx; 1: call getpid@PLT; 2: ret; 3: mov %rsp, %rax")
            + ".section .gcc_except_table,\"a\"; handlers: .byte 255, 255, 1, 4, 1b-user, 2b-1b, 3b-user, 0\n.data; .p2align 3; routine: .quad __gcc_personality_v0\n";
    byte[] originalElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, source);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, source.replace("3: mov %rsp", "3: lea (%rsp)")),
                    originalElf)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir, source.replace("3: mov %rsp", "3: mov %rbx")),
                    originalElf)
                .cause())
        .isEqualTo(ElfEquivalenceResult.Cause.FUNCTIONS);
  }

  /// Tests that an added write to a register is rejected if the original function might have
  /// preserved that register for its callers.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ja empty.cold | mov $1, %r8d
          call empty.cold | mov $1, %r8d
          call nothing@PLT | mov $1, %r8d
          ja .Lbehind   | mov $1, %r8d
          call leaf@PLT | mov $1, %r11d
          call upper    | pxor %xmm5, %xmm5
          """)
  void rejectsWriteToRegisterThatCallerMayRelyOn(String code, String change) throws Exception {
    // In each case, `code` appears to overwrite the register but may actually preserve it.
    String source =
        ASSEMBLY_HEADER
            + FUNCTION_TEMPLATE.formatted("inner", code)
            + FUNCTION_TEMPLATE.formatted("upper", "vzeroupper")
            + FUNCTION_TEMPLATE.formatted("outer", ".globl outer; call inner; nop")
            + ".p2align 4; .type empty.cold,@function; empty.cold:\n"
            + ".globl nothing; .type nothing,@function; nothing:\n"
            + FUNCTION_TEMPLATE.formatted("other", "call getpid@PLT")
            + FUNCTION_TEMPLATE.formatted("leaf", ".globl leaf; .fill 15,1,0x90")
            + FUNCTION_TEMPLATE.formatted("last", ".Lbehind: call getpid@PLT");
    byte[] originalElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, source);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, insertNoOps(source, "outer")),
                    originalElf)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(
                        tempDir,
                        replaceFirstOrFail(source, "nop", Matcher.quoteReplacement(change))),
                    originalElf)
                .isProven())
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({"_ZN4demo3get17h0123456789abcdefE, second", ".Lunnamed, .Lsecond", ".Llone, second"})
  void rejectsChangedCodeWhenCallingConventionIsUnknown(String firstName, String secondName)
      throws Exception {
    String source =
        ASSEMBLY_HEADER
            + FUNCTION_TEMPLATE.formatted(firstName, "mov $1, %eax")
            + FUNCTION_TEMPLATE.formatted(secondName, "mov $2, %eax")
            + FUNCTION_TEMPLATE.formatted("user", ".globl user; nop");
    byte[] originalElf = ElfLibraryPairFixture.compileAsRebuilt(tempDir, source);
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, source), originalElf)
                .cause())
        .isNull();
    assertThat(
            ElfEquivalenceProver.compare(
                    ElfLibraryPairFixture.compileAsPublished(tempDir, insertNoOps(source, "user")),
                    originalElf)
                .isProven())
        .isFalse();
  }

  /// Tests that a changed function is rejected if stack unwinders disagree on what its
  /// `.cfi_restore` directive does.
  @ParameterizedTest
  @CsvSource({"nop, true", "'', false"})
  void rejectsChangedFunctionWithAmbiguousStackUnwindInfo(
      String firstInstruction, boolean expectProven) throws Exception {
    // Without a first instruction, the assembler moves the `.cfi_offset` rule into the shared DWARF
    // Common Information Entry. libgcc does not restore such a rule on `.cfi_restore`.
    String source =
        ASSEMBLY_HEADER
            + FUNCTION_TEMPLATE.formatted(
                "user",
                ".globl user; "
                    + firstInstruction
                    + "; .cfi_offset 3, -16; nop; .cfi_restore 3; mov %rdi, %rax");
    byte[] published =
        ElfLibraryPairFixture.compileAsPublished(tempDir, source.replace("mov %rdi", "lea (%rdi)"));
    assertThat(
            ElfEquivalenceProver.compare(
                    published, ElfLibraryPairFixture.compileAsRebuilt(tempDir, source))
                .isProven())
        .isEqualTo(expectProven);
  }
}
