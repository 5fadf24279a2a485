package org.asaman.machinecode.function;

import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates random x86-64 assembly functions from every kind of instruction that
/// [X86FunctionEquivalenceProver] supports. Only a few registers are used, so that instructions
/// depend on each other.
final class RandomX86FunctionGenerator {
  /// The 8-, 16-, 32- and 64-bit names of each general-purpose register.
  static final List<List<String>> REGISTERS =
      Stream.concat(
              Stream.of(
                  "al ax eax rax",
                  "dl dx edx rdx",
                  "cl cx ecx rcx",
                  "bl bx ebx rbx",
                  "sil si esi rsi",
                  "dil di edi rdi",
                  "bpl bp ebp rbp",
                  "spl sp esp rsp"),
              Stream.of(8, 9, 10, 11, 12, 13, 14, 15)
                  .map(registerNumber -> "rNb rNw rNd rN".replace("N", "" + registerNumber)))
          .map(names -> List.of(names.split(" ", -1)))
          .toList();

  static final List<String> CONDITION_CODES =
      List.of("o no b ae e ne be a s ns p np l ge le g".split(" ", -1));

  private static final List<String> OPERAND_SIZES =
      List.of("byte", "word", "dword", "qword", "xmmword");

  /// The templates for random instructions, one per line. The placeholders are:
  ///
  /// - `{a|b}`: either `a` or `b`
  /// - `%r`, `%m`, `%o`: a register, a memory operand, or either one
  /// - `%x`, `%v`: a vector register; `%v` may also be a memory operand
  /// - `%i`, `%n`, `%c`: an immediate, a shift count, a condition code
  /// - `%*`: another random template
  ///
  /// A suffix fixes the operand size: `%rq` is a 64-bit (qword) register.
  private static final List<String> INSTRUCTION_TEMPLATES =
      """
      mov {%o, %r|%r, %o|%o, %i}
      mov %rq, %rq
      mov %rq, {0xffffffff|0x100000000|0x1122334455667788}
      {add|sub|and|or|xor|adc|sbb} {%o, %r|%r, %o|%o, %i}
      {add|sub|xor} %r, {%r|%i}
      {cmp|test} %o, {%r|%i}; {set%c %ob|cmov%c %rq, %oq|adc %r, 0|%*}
      {neg|not|inc|dec} %o
      {shl|shr|sar|rol|ror} %o, {cl|1|%n}
      {shld|shrd} {%ow, %rw|%od, %rd|%oq, %rq}, {cl|%n}
      {bt|bts|btr|btc} {%rw, %rw|%rd, %rd|%rq, %rq|%od, %n|%oq, %n}
      {bsf|bsr|tzcnt|lzcnt|popcnt|imul|cmov%c} {%rw, %ow|%rd, %od|%rq, %oq}
      imul {%rw, %ow|%rd, %od|%rq, %oq}, %i
      {mul|imul|div|idiv} %o
      {xor edx, edx|cqo|movzx eax, al}; {div|idiv} %o
      {cbw|cwde|cdqe|cwd|cdq|cqo|bswap %rd|bswap %rq}
      {movzx|movsx} {%rw, %ob|%rd, %ob|%rq, %ob|%rd, %ow|%rq, %ow}
      movsxd %rq, %od
      lea {%rd|%rq}, {%mq|[%rq+%rq]|[%rq+%i]}
      set%c %ob
      {xchg|xadd|cmpxchg} %o, %r
      {xchg|xadd|cmpxchg} %r, %r
      lock {add|sub|or|adc|xadd|cmpxchg} %m, %r
      {lock inc %m|lock bts %md, %n|mfence|lfence|sfence|pause|prefetcht0 %mb|nop|endbr64}
      {|and ecx, 3; rep }{movsb|movsw|movsd|movsq|stosb|stosw|stosd|stosq}
      {|and ecx, 3; repe |and ecx, 3; repne }{cmpsb|scasb|cmpsd}
      push {%oq|%i|rsp}; %*; pop %rq
      push rbp; mov rbp, rsp; sub rsp, 32; %*; leave
      {push %rq; pop rsp|add rsp, 8|mov %rq, rsp}
      {|mov eax, 1; }call {callee|helper|helper|%oq}
      {|cmp %r, %o; |test %r, %r; }j%c @#; %*; @#:
      {|cmp %r, %r; }j%c @#; %*; jmp @#b; @#:; %*; @#b:
      {|cmp %r, %i; }j%c {callee|helper|@#; ud2; @#:|@#; jmp %oq; @#:|@#; ret; @#:}
      and ebp, 3; @#:; %*; %*; {dec ebp; jns|sub ebp, 1; jae} @#
      {movaps|movapd|movups|movupd|movdqa|movdqu} {%x, %v|%mx, %x}
      {movd %x, %od|movd %od, %x|movq %x, %oq|movq %oq, %x|movq %x, %x}
      {movss %x, %vd|movss %md, %x|movsd %x, %vq|movsd %mq, %x}
      {movhps|movhpd|movlps|movlpd} {%x, %mq|%mq, %x}
      {movhlps|movlhps|movss|movsd} %x, %x
      {movmskps|movmskpd|pmovmskb} %rd, %x
      {padd|psub}{b|w|d|q} %x, %v
      {pand|por|pxor|pandn|pmuludq|pmullw|pcmpeqb|pcmpeqw|pcmpeqd|pcmpgtb|pcmpgtw|pcmpgtd} %x, %v
      {and|andn|or|xor|unpckl|unpckh}{ps|pd} %x, %v
      {psllw|pslld|psllq|psrlw|psrld|psrlq|psraw|psrad|pslldq|psrldq} %x, {%n|%v}
      {pshufd|pshuflw|pshufhw|shufps|shufpd|palignr|pclmulqdq|aeskeygenassist} %x, %v, %n
      {pshufb|packuswb|packsswb|packssdw|aesenc|aesenclast|aesdec|aesdeclast|aesimc} %x, %v
      punpck{l|h}{bw|wd|dq|qdq} %x, %v
      {pinsrb %x, %rd|pinsrb %x, %mb|pinsrw %x, %rd|pinsrw %x, %mw|pinsrd %x, %od|pinsrq %x, %oq}, %n
      {pextrb %rd|pextrb %mb|pextrw %rd|pextrw %mw|pextrd %od|pextrq %oq}, %x, %n
      {add|sub|mul|div|min|max|cmplt}{ss %x, %vd|sd %x, %vq|ps %x, %v|pd %x, %v}
      {sqrtss %x, %vd|sqrtsd %x, %vq|cvtss2sd %x, %vd|cvtsd2ss %x, %vq}
      {comi|ucomi}{ss %x, %vd|sd %x, %vq}
      {cvtsi2ss|cvtsi2sd} %x, {%od|%oq}
      {cvttss2si %rd, %vd|cvttsd2si %rq, %vq|cvtps2pd %x, %vq|cvtdq2pd %x, %vq|cvtpd2ps %x, %v|cvtdq2ps %x, %v}
      """
          .lines()
          .toList();

  private static final Pattern CHOICE = Pattern.compile("\\{(.*?)}");
  private static final Pattern PLACEHOLDER = Pattern.compile("%([romxvinc*])([bwdqx]?)");

  private final Random random;
  private int labelCount;

  RandomX86FunctionGenerator(Random random) {
    this.random = random;
  }

  String generateFunction() {
    return Stream.generate(this::generateLine)
            .limit(1 + random.nextInt(5))
            .collect(Collectors.joining("; "))
        + expandTemplate(
            "; {|||set%c al; |set%c %mb; |mov rax, %rq; }{ret|ret|ret|ret|jmp callee|jmp helper}");
  }

  String generateLine() {
    return expandTemplate(pickRandom(INSTRUCTION_TEMPLATES).replace("#", "l" + labelCount++));
  }

  <T> T pickRandom(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  String expandTemplate(String template) {
    int sizeIndex = random.nextInt(4);
    String templateWithoutChoices =
        CHOICE
            .matcher(template)
            .replaceAll(choice -> pickRandom(List.of(choice.group(1).split("\\|", -1))));
    return PLACEHOLDER
        .matcher(templateWithoutChoices)
        .replaceAll(placeholder -> generateOperand(placeholder, sizeIndex));
  }

  private String generateOperand(MatchResult placeholder, int defaultSizeIndex) {
    int sizeIndex =
        placeholder.group(2).isEmpty() ? defaultSizeIndex : "bwdqx".indexOf(placeholder.group(2));
    boolean inMemory = random.nextInt(4) == 0;
    return switch (placeholder.group(1)) {
      case "r" -> pickRegister(sizeIndex);
      case "m" -> generateMemoryOperand(sizeIndex);
      case "o" -> inMemory ? generateMemoryOperand(sizeIndex) : pickRegister(sizeIndex);
      case "x" -> pickVectorRegister();
      case "v" ->
          inMemory
              ? generateMemoryOperand(placeholder.group(2).isEmpty() ? 4 : sizeIndex)
              : pickVectorRegister();
      case "i" -> expandTemplate("{0|1|-1|2|8|127|-128}");
      case "n" -> expandTemplate("{0|0|1|2|7|8|16|31|32|33|64}");
      case "c" -> pickRandom(CONDITION_CODES);
      default -> generateLine();
    };
  }

  private String pickRegister(int sizeIndex) {
    return sizeIndex == 0 && random.nextInt(4) == 0
        ? expandTemplate("{a|b|c|d}h")
        : REGISTERS.get(random.nextInt(sizeIndex == 0 ? 4 : 2 + random.nextInt(5))).get(sizeIndex);
  }

  private String pickVectorRegister() {
    return "xmm" + random.nextInt(3);
  }

  private String generateMemoryOperand(int sizeIndex) {
    return OPERAND_SIZES.get(sizeIndex)
        + expandTemplate(
            " ptr {[%rq]|[%rq+%i]|[%rq+%rq*4+8]|[rsp+8]|[rsp+16]|[rip+constant]|[rip+variable]|fs:[%rq]}");
  }
}
