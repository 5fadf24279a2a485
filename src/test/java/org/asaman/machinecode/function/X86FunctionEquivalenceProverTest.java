package org.asaman.machinecode.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the equivalence prover on handwritten pairs of x86 instruction sequences. Each sequence
/// gets a final `ret`, and each pair is checked in both directions.
class X86FunctionEquivalenceProverTest {
  @TempDir Path tempDir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mov rcx, [rdi]; lea rax, [rcx+8]; xor ecx, ecx | mov rax, [rdi]; add rax, 8
          mov eax, edi; imul eax, esi | mov eax, esi; imul eax, edi
          xor eax, eax | mov eax, 0
          cmp edi, esi; setl al | cmp esi, edi; setg al
          test edi, edi; je @a; inc eax; @a: | test edi, edi; jne @b; jmp @a; @b: inc eax; @a:
          cmp edi, 1; mov rax, rsi; cmovb rax, rcx | cmp edi, 1; mov rax, rcx; cmovae rax, rsi
          mov ecx, esi; @a: add rax, [rdi]; dec ecx; jne @a | @a: add rax, [rdi]; dec esi; jne @a
          mov rax, [rsp+8]; mov rdx, [rsp+16] | mov rdx, [rsp+16]; mov rax, [rsp+8]
          mov rcx, [rip+constant] | nop
          mov edi, 1; mov esi, 2; call callee | mov esi, 2; mov edi, 1; call callee
          mov r11d, 1; call callee | call callee
          mov ecx, 1; lock xadd [rdi], ecx; mov eax, ecx | mov eax, 1; lock xadd [rdi], eax
          movaps xmm2, xmm0; addsd xmm2, xmm1; movaps xmm0, xmm2 | addsd xmm0, xmm1
          """)
  void acceptsEquivalentInstructionSequences(String firstSource, String secondSource)
      throws Exception {
    assertThat(proveInBothDirections(firstSource, secondSource))
        .as("%s | %s", firstSource, secondSource)
        .containsOnly(true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Flags
          cmp edi, esi; setl al | cmp esi, edi; setl al
          cmp edi, esi; setl al | cmp edi, esi; setb al
          cmp edi, esi; sets al | cmp esi, edi; sets al
          add edi, 1; setc al | inc edi; setc al
          add edi, -1; setc al | sub edi, 1; setc al
          xor eax, eax; sete al | mov eax, 0; sete al
          cmp edi, 1; shl esi, cl; sete al | cmp edi, 2; shl esi, cl; sete al
          cmp edi, 1; shl esi, 32; sete al | cmp edi, 2; shl esi, 32; sete al
          cmp edi, 1; shld esi, edx, 0; sete al | cmp edi, 2; shld esi, edx, 0; sete al
          cmp edi, 1; rol esi, 1; sete al | cmp edi, 2; rol esi, 1; sete al
          cmp eax, 1; repe cmpsb; sete al | cmp eax, 2; repe cmpsb; sete al
          bt edi, 0; sets al | bt edi, 0; sets al; nop
          imul edi, esi; jo @a; sete al; @a: | imul esi, edi; jo @a; sete al; @a:
          bsf ecx, edi; inc ecx; adc eax, 0 | bsf ecx, edi; inc ecx; adc eax, 0; nop
          # Nothing cancels
          add rax, rdi; sub rax, rdi | nop
          mov rcx, rax; lea rax, [rax+rax]; sub rax, rcx | nop
          lea ecx, [rdi*8]; lea ecx, [rcx*8]; lea ecx, [rcx*8]; add al, cl | mov al, al
          # Parts of registers
          mov eax, eax | nop
          mov al, cl | mov ah, cl
          mov ax, cx | movzx eax, cx
          add eax, ecx | add rax, rcx
          bsf eax, edi | mov eax, eax; bsf eax, edi
          movss xmm0, xmm1 | movaps xmm0, xmm2; movss xmm0, xmm1
          movsd xmm0, xmm1 | movaps xmm0, xmm2; movsd xmm0, xmm1
          movhlps xmm0, xmm1 | movaps xmm0, xmm2; movhlps xmm0, xmm1
          movlhps xmm0, xmm1 | movaps xmm0, xmm2; movlhps xmm0, xmm1
          movhps xmm0, [rdi] | movaps xmm0, xmm2; movhps xmm0, [rdi]
          movhpd xmm0, [rdi] | movaps xmm0, xmm2; movhpd xmm0, [rdi]
          movlps xmm0, [rdi] | movaps xmm0, xmm2; movlps xmm0, [rdi]
          movlpd xmm0, [rdi] | movaps xmm0, xmm2; movlpd xmm0, [rdi]
          sqrtss xmm0, xmm1 | movaps xmm0, xmm2; sqrtss xmm0, xmm1
          sqrtsd xmm0, xmm1 | movaps xmm0, xmm2; sqrtsd xmm0, xmm1
          cvtsi2ss xmm0, edi | movaps xmm0, xmm2; cvtsi2ss xmm0, edi
          cvtsi2sd xmm0, rdi | movaps xmm0, xmm2; cvtsi2sd xmm0, rdi
          cvtss2sd xmm0, xmm1 | movaps xmm0, xmm2; cvtss2sd xmm0, xmm1
          cvtsd2ss xmm0, xmm1 | movaps xmm0, xmm2; cvtsd2ss xmm0, xmm1
          pinsrw xmm0, edi, 1 | movaps xmm0, xmm2; pinsrw xmm0, edi, 1
          # One register in two roles
          xadd eax, eax | mov ecx, eax; xadd ecx, eax
          cmpxchg eax, ecx | mov rsi, rax; cmpxchg esi, ecx
          # Memory and faults
          mov rcx, [rdi] | nop
          mov rax, [rdi]; mov rdx, [rdi] | mov rax, [rdi]; mov rdx, rax
          mov rax, [rdi]; mov [rsi], rcx | mov [rsi], rcx; mov rax, [rdi]
          mov [rdi], eax; mov [rsi], edx | mov [rsi], edx; mov [rdi], eax
          mov rax, [rdi] | mov rax, fs:[rdi]
          movaps xmm0, [rdi] | movups xmm0, [rdi]
          shld [rdi], eax, cl | shld [rdi], edx, cl
          shrd [rdi], rax, 1 | shrd [rdi], rax, 2
          rep stosb | mov cl, 1; rep stosb
          div ecx; xor eax, eax; xor edx, edx | xor eax, eax; xor edx, edx
          # Atomics
          lock add [rdi], eax | add [rdi], eax
          xchg [rdi], rcx | mov rsi, [rdi]; mov [rdi], rcx
          mfence | nop
          # Calls
          mov r10d, 1; call rbx | mov r10d, 2; call rbx
          mov r10d, 1; je callee | je callee
          mov r9d, 1; call callee | mov r9d, 2; call callee
          movaps xmm7, xmm0; je callee | je callee
          mov eax, 1; call callee | mov eax, 2; call callee
          mov edx, 1; call helper | mov edx, 2; call helper
          call callee | call helper
          call callee | .byte 0x66; call callee
          mov r12, rdi | mov r13, rdi
          sub rsp, 8 | nop
          """)
  void rejectsInstructionSequencesThatAreNotProvablyEquivalent(
      String firstSource, String secondSource) throws Exception {
    assertThat(proveInBothDirections(firstSource, secondSource))
        .as("%s | %s", firstSource, secondSource)
        .containsOnly(false);
  }

  private List<Boolean> proveInBothDirections(String firstSource, String secondSource)
      throws Exception {
    List<X86FunctionFixture> functions =
        GnuAssemblerRunner.assemble(
            tempDir, List.of(firstSource + "; ret", secondSource + "; ret"));
    assertThat(functions).noneMatch(function -> function.toHex().isEmpty());
    return List.of(
        functions.getFirst().isProvenEquivalentTo(functions.getLast()),
        functions.getLast().isProvenEquivalentTo(functions.getFirst()));
  }
}
