package org.asaman.proof.function;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Makes one change to the text of a function. Some changes keep its meaning and others nearly do.
/// Which is which is left to the emulator.
final class X86AssemblyMutator {
  private static final Pattern WORD = Pattern.compile("(?<![@\\w])\\w+");
  private static final String CONDITION =
      "(j|set|cmov)(" + String.join("|", RandomX86FunctionGenerator.CONDITIONS) + ") ";

  /// Each word may become another of its line.
  private static final List<List<String>> ALIKE =
      """
      add sub adc sbb and or xor cmp test mov xchg xadd cmpxchg
      shl shr sar rol ror
      inc dec neg not mul imul div idiv
      movzx movsx
      bsf bsr tzcnt lzcnt popcnt
      movaps movapd movups movdqa movdqu movss movsd movq movhps movlps movhlps pxor xorps
      al ah bl bh cl ch dl dh
      ax eax rax dx edx rdx
      byte word dword qword
      0 1 2 8 16 31 32 64
      callee helper
      constant variable
      """
          .lines()
          .map(line -> List.of(line.split(" ", -1)))
          .toList();

  private final Random random;
  private final RandomX86FunctionGenerator code;

  X86AssemblyMutator(Random random, RandomX86FunctionGenerator code) {
    this.random = random;
    this.code = code;
  }

  String change(String function) {
    String changed = function;
    while (changed.equals(function)) {
      List<String> lines = new ArrayList<>(List.of(function.split("; ", -1)));
      change(lines, random.nextInt(lines.size()));
      changed = String.join("; ", lines);
    }
    return changed;
  }

  private void change(List<String> lines, int at) {
    String line = lines.get(at);
    int next = Math.min(at + 1, lines.size() - 1);
    switch (random.nextInt(13)) {
      case 0 -> lines.add(at, code.line());
      case 1 ->
          lines.add(
              at,
              code.fill(
                  "{mov %rd, %rd|mov r11, %rq|cmp %r, %r|inc r11|shl r11, %n|add %r, 0|xor r11d, r11d}"));
      case 2 -> lines.set(at, line.endsWith(":") ? line : "nop");
      case 3 -> Collections.swap(lines, at, next);
      case 4 -> {
        lines.set(
            at,
            line.replaceFirst(
                "^(\\w+) ([^,]+), ([^,]+)$",
                random.nextBoolean() ? "$1 $3, $2" : "$1 $3, $2; mov $2, $3"));
        lines.set(
            next,
            lines
                .get(next)
                .replaceFirst(
                    CONDITION,
                    random.nextBoolean() ? "$0" : code.fill("$1{a|b|ae|be|l|g|le|ge} ")));
      }
      case 5 -> lines.set(at, inverted(line));
      case 6 -> lines.set(at, alike(line));
      case 7 ->
          lines.set(
              at,
              line.replaceFirst(
                      "^add (\\w+), ([-\\w]+)$",
                      random.nextBoolean() ? "lea $1, [$1+$2]" : "sub $1, -$2")
                  .replaceFirst("^xor (\\w+), \\1$", "mov $1, 0"));
      case 8 -> lines.add(at, code.fill(".byte 0x{66|66|67|f2|f3|f0|2e|3e|40|41|44|48}"));
      default ->
          rename(
              lines.subList(
                  at, random.nextBoolean() ? at + 1 : random.nextInt(at, lines.size()) + 1));
    }
  }

  private String inverted(String line) {
    var condition = Pattern.compile(CONDITION + "(.*)").matcher(line);
    if (!condition.matches()) {
      return line;
    }
    String opposite =
        condition.group(1)
            + RandomX86FunctionGenerator.CONDITIONS.get(
                RandomX86FunctionGenerator.CONDITIONS.indexOf(condition.group(2)) ^ 1)
            + " ";
    String label = "@over" + random.nextInt(Integer.MAX_VALUE);
    return line.startsWith("j") && random.nextInt(4) > 0
        ? "%s%s; jmp %s; %s:".formatted(opposite, label, condition.group(3), label)
        : opposite + condition.group(3);
  }

  private String alike(String line) {
    List<MatchResult> words = WORD.matcher(line).results().toList();
    if (words.isEmpty()) {
      return line;
    }
    MatchResult word = code.any(words);
    return ALIKE.stream()
        .filter(group -> group.contains(word.group()))
        .findFirst()
        .map(
            group -> line.substring(0, word.start()) + code.any(group) + line.substring(word.end()))
        .orElse(line);
  }

  /// Lets the lines use a spare register. A use may be left out, and so may the copy before or
  /// after them, or a part of it.
  private void rename(List<String> lines) {
    String text = String.join("; ", lines);
    List<List<String>> used =
        WORD.matcher(text)
            .results()
            .map(MatchResult::group)
            .flatMap(word ->
                word.startsWith("xmm") && !word.equals("xmmword")
                    ? Stream.of(List.of(word))
                    : RandomX86FunctionGenerator.REGISTERS.stream()
                        .filter(names -> names.contains(word)))
            .toList();
    if (used.isEmpty()) {
      return;
    }
    List<String> old = code.any(used);
    List<String> spare =
        old.size() == 1 ? List.of("xmm9") : RandomX86FunctionGenerator.REGISTERS.get(10);
    boolean all = random.nextInt(3) > 0;
    String renamed =
        WORD.matcher(text)
            .replaceAll(word ->
                old.contains(word.group()) && (all || random.nextBoolean())
                    ? spare.get(old.indexOf(word.group()))
                    : word.group());
    lines.clear();
    lines.addAll(List.of(copy(spare, old), renamed, copy(old, spare)));
  }

  private String copy(List<String> to, List<String> from) {
    int size = random.nextInt(4) == 0 ? random.nextInt(to.size()) : to.size() - 1;
    String move = to.size() == 1 ? code.fill("{movaps|movaps|movdqu|movq}") : "mov";
    return random.nextInt(4) == 0
        ? "nop"
        : "%s %s, %s".formatted(move, to.get(size), from.get(size));
  }
}
