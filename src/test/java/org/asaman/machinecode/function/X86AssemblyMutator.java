package org.asaman.machinecode.function;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Applies one random mutation to an x86 assembly function. A mutation may preserve the behavior or
/// change it subtly; the tests run an emulator to find out which.
final class X86AssemblyMutator {
  private static final Pattern WORD = Pattern.compile("(?<![@\\w])\\w+");
  private static final String CONDITIONAL_MNEMONIC_REGEX =
      "(j|set|cmov)(" + String.join("|", RandomX86FunctionGenerator.CONDITION_CODES) + ") ";

  /// Groups of similar mnemonics or operands, one group per line. A mutation replaces a token with
  /// another from its group.
  private static final List<List<String>> SIMILAR_TOKEN_GROUPS =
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
  private final RandomX86FunctionGenerator generator;

  X86AssemblyMutator(Random random, RandomX86FunctionGenerator generator) {
    this.random = random;
    this.generator = generator;
  }

  String mutate(String function) {
    String mutant = function;
    while (mutant.equals(function)) {
      List<String> lines = new ArrayList<>(List.of(function.split("; ", -1)));
      mutateAt(lines, random.nextInt(lines.size()));
      mutant = String.join("; ", lines);
    }
    return mutant;
  }

  private void mutateAt(List<String> lines, int index) {
    String line = lines.get(index);
    int nextIndex = Math.min(index + 1, lines.size() - 1);
    switch (random.nextInt(13)) {
      case 0 -> lines.add(index, generator.generateLine());
      case 1 ->
          lines.add(
              index,
              generator.expandTemplate(
                  "{mov %rd, %rd|mov r11, %rq|cmp %r, %r|inc r11|shl r11, %n|add %r, 0|xor r11d, r11d}"));
      case 2 -> lines.set(index, line.endsWith(":") ? line : "nop");
      case 3 -> Collections.swap(lines, index, nextIndex);
      case 4 -> {
        lines.set(
            index,
            line.replaceFirst(
                "^(\\w+) ([^,]+), ([^,]+)$",
                random.nextBoolean() ? "$1 $3, $2" : "$1 $3, $2; mov $2, $3"));
        lines.set(
            nextIndex,
            lines
                .get(nextIndex)
                .replaceFirst(
                    CONDITIONAL_MNEMONIC_REGEX,
                    random.nextBoolean()
                        ? "$0"
                        : generator.expandTemplate("$1{a|b|ae|be|l|g|le|ge} ")));
      }
      case 5 -> lines.set(index, invertCondition(line));
      case 6 -> lines.set(index, replaceWithSimilarToken(line));
      case 7 ->
          lines.set(
              index,
              line.replaceFirst(
                      "^add (\\w+), ([-\\w]+)$",
                      random.nextBoolean() ? "lea $1, [$1+$2]" : "sub $1, -$2")
                  .replaceFirst("^xor (\\w+), \\1$", "mov $1, 0"));
      case 8 ->
          lines.add(
              index, generator.expandTemplate(".byte 0x{66|66|67|f2|f3|f0|2e|3e|40|41|44|48}"));
      default ->
          renameRegister(
              lines.subList(
                  index,
                  random.nextBoolean() ? index + 1 : random.nextInt(index, lines.size()) + 1));
    }
  }

  private String invertCondition(String line) {
    var condition = Pattern.compile(CONDITIONAL_MNEMONIC_REGEX + "(.*)").matcher(line);
    if (!condition.matches()) {
      return line;
    }
    String oppositeMnemonic =
        condition.group(1)
            + RandomX86FunctionGenerator.CONDITION_CODES.get(
                RandomX86FunctionGenerator.CONDITION_CODES.indexOf(condition.group(2)) ^ 1)
            + " ";
    String label = "@over" + random.nextInt(Integer.MAX_VALUE);
    return line.startsWith("j") && random.nextInt(4) > 0
        ? "%s%s; jmp %s; %s:".formatted(oppositeMnemonic, label, condition.group(3), label)
        : oppositeMnemonic + condition.group(3);
  }

  private String replaceWithSimilarToken(String line) {
    List<MatchResult> words = WORD.matcher(line).results().toList();
    if (words.isEmpty()) {
      return line;
    }
    MatchResult word = generator.pickRandom(words);
    return SIMILAR_TOKEN_GROUPS.stream()
        .filter(group -> group.contains(word.group()))
        .findFirst()
        .map(group ->
            line.substring(0, word.start())
                + generator.pickRandom(group)
                + line.substring(word.end()))
        .orElse(line);
  }

  /// Rewrites the assembly `lines` to use a spare register in place of a randomly chosen one. The
  /// rewrite is sometimes wrong on purpose, to produce subtle bugs that the tests must detect.
  private void renameRegister(List<String> lines) {
    String text = String.join("; ", lines);
    List<List<String>> usedRegisters =
        WORD.matcher(text)
            .results()
            .map(MatchResult::group)
            .flatMap(word ->
                word.startsWith("xmm") && !word.equals("xmmword")
                    ? Stream.of(List.of(word))
                    : RandomX86FunctionGenerator.REGISTERS.stream()
                        .filter(names -> names.contains(word)))
            .toList();
    if (usedRegisters.isEmpty()) {
      return;
    }
    List<String> originalRegister = generator.pickRandom(usedRegisters);
    List<String> spareRegister =
        originalRegister.size() == 1
            ? List.of("xmm9")
            : RandomX86FunctionGenerator.REGISTERS.get(10);
    // A correct rewrite replaces every use, and copies the value to the spare register and back.
    // Randomly skip some uses, and omit or narrow the copies.
    boolean replacesAllUses = random.nextInt(3) > 0;
    String renamedText =
        WORD.matcher(text)
            .replaceAll(word ->
                originalRegister.contains(word.group()) && (replacesAllUses || random.nextBoolean())
                    ? spareRegister.get(originalRegister.indexOf(word.group()))
                    : word.group());
    lines.clear();
    lines.addAll(
        List.of(
            generateMove(spareRegister, originalRegister),
            renamedText,
            generateMove(originalRegister, spareRegister)));
  }

  private String generateMove(List<String> destination, List<String> source) {
    int size = random.nextInt(4) == 0 ? random.nextInt(destination.size()) : destination.size() - 1;
    String move =
        destination.size() == 1 ? generator.expandTemplate("{movaps|movaps|movdqu|movq}") : "mov";
    return random.nextInt(4) == 0
        ? "nop"
        : "%s %s, %s".formatted(move, destination.get(size), source.get(size));
  }
}
