package org.asaman.proof.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An emulator judges the checker: whatever the checker accepts, the emulator must find equal.
/// `-Dcases=10000` runs the long form, and `-Dseed=N` other cases.
class X86ProverAgainstEmulatorTest {
  private static final int CASES = Integer.getInteger("cases", 300);
  private static final Path PYTHON = Path.of("src/test/python").toAbsolutePath();

  /// So many of the refused pairs go to the emulator too.
  private static final int SAMPLE = 40;

  private record Pair(X86FunctionFixture rebuilt, X86FunctionFixture published) {
    /// Both were assembled, they differ, and the assumptions of the emulator hold.
    boolean counts() {
      return !rebuilt.hex().isEmpty()
          && !published.hex().isEmpty()
          && !rebuilt.hex().equals(published.hex())
          && rebuilt.hasUsualPrefixes()
          && published.hasUsualPrefixes();
    }
  }

  @TempDir static Path tools;
  @TempDir Path folder;
  private final Random random = new Random(Integer.getInteger("seed", 1));
  private final RandomX86FunctionGenerator code = new RandomX86FunctionGenerator(random);
  private final X86AssemblyMutator rewrites = new X86AssemblyMutator(random, code);

  @BeforeAll
  static void installEmulator() throws Exception {
    var _ = CompilerAndEmulatorRunner.output(tools, "", "python3", "-m", "venv", ".");
    var _ =
        CompilerAndEmulatorRunner.output(
            tools,
            "",
            tools + "/bin/pip",
            "install",
            "-q",
            "--no-deps",
            "-r",
            PYTHON + "/emulator.txt");
  }

  @Test
  void acceptsOnlyEqualRandomFunctions() throws Exception {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < 2 * CASES; i++) {
      String one = code.function();
      String other = rewrites.change(random.nextInt(4) == 0 ? rewrites.change(one) : one);
      texts.addAll(random.nextBoolean() ? List.of(one, other) : List.of(other, one));
    }
    judge("random functions", pairs(texts));
  }

  @Test
  void acceptsOnlyHarmlessChangesOfRealFunctions() throws Exception {
    List<String> functions = GccAssemblySamples.functions(folder);
    assertThat(GnuAssemblerRunner.assemble(folder, functions))
        .hasSizeGreaterThan(10)
        .allMatch(function -> function.accepts(function));
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < 2 * CASES; i++) {
      String one = code.any(functions);
      texts.addAll(List.of(one, rewrites.change(one)));
    }
    judge(
        "real functions",
        pairs(texts).stream()
            .map(pair ->
                random.nextInt(3) == 0 ? new Pair(pair.rebuilt, withOtherByte(pair.rebuilt)) : pair)
            .toList());
  }

  /// A value, a change of other state, the value again, and a subtraction.
  @Test
  void acceptsNoValuesThatOnlySeemToCancel() throws Exception {
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < 2 * CASES; i++) {
      String value =
          code.fill(
              "mov r11, %rq; {bt r11, 0|imul r11, %rq|bsf r11, %rq|shl r11, cl|adc r11, 1|mov r11, %mq|inc r11}{|; set%c r11b}");
      String both =
          "%s; mov r10, r11; %s; %s; sub r11, r10"
              .formatted(value, code.fill("{cmp %r, %i|%*}"), value);
      texts.addAll(List.of(both + "; ret", both + code.fill("; add {rax|rax|rdx|r9}, r11; ret")));
    }
    List<Pair> pairs = pairs(texts);
    assertThat(pairs)
        .filteredOn(pair -> pair.counts() && !pair.published.toString().contains("add r9,r11"))
        .noneMatch(pair -> pair.rebuilt.accepts(pair.published));
    List<Pair> accepted =
        pairs.stream()
            .filter(pair -> pair.counts() && pair.rebuilt.accepts(pair.published))
            .toList();
    assertThat(accepted).isNotEmpty();
    assertThat(differences(accepted)).isEmpty();
    assertThat(differences(pairs.stream().filter(Pair::counts).limit(SAMPLE).toList()))
        .isNotEmpty();
  }

  private X86FunctionFixture withOtherByte(X86FunctionFixture function) {
    byte[] bytes = function.code();
    bytes[random.nextInt(bytes.length)] ^=
        (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt(256));
    return new X86FunctionFixture(bytes);
  }

  private List<Pair> pairs(List<String> texts) throws Exception {
    List<X86FunctionFixture> all = GnuAssemblerRunner.assemble(folder, texts);
    return IntStream.range(0, all.size() / 2)
        .mapToObj(i -> new Pair(all.get(2 * i), all.get(2 * i + 1)))
        .toList();
  }

  private void judge(String name, List<Pair> candidates) throws Exception {
    List<Pair> pairs = candidates.stream().filter(Pair::counts).limit(CASES).toList();
    Map<Boolean, List<Pair>> accepted =
        pairs.stream()
            .collect(Collectors.partitioningBy(pair -> pair.rebuilt.accepts(pair.published)));
    List<String> wrong = differences(accepted.get(true));
    int seen = differences(accepted.get(false).stream().limit(SAMPLE).toList()).size();
    System.out.printf(
        "%s: %d cases, %d accepted, %d of them different; %d of %d refused ones different%n",
        name, pairs.size(), accepted.get(true).size(), wrong.size(), seen, SAMPLE);
    assertThat(String.join("\n", wrong)).isEmpty();
    assertThat(pairs).hasSize(CASES);
    assertThat(accepted.get(true)).hasSizeGreaterThan(CASES / 10);
    assertThat(seen).isGreaterThan(SAMPLE / 3);
  }

  /// Describes each pair that the emulator tells apart.
  private List<String> differences(List<Pair> pairs) throws Exception {
    String input =
        pairs.stream()
            .map(pair -> pair.rebuilt.hex() + " " + pair.published.hex() + "\n")
            .collect(Collectors.joining());
    List<String> verdicts =
        CompilerAndEmulatorRunner.output(
                folder, input, tools + "/bin/python", PYTHON + "/emulator.py")
            .lines()
            .toList();
    assertThat(verdicts).hasSameSizeAs(pairs);
    return IntStream.range(0, pairs.size())
        .filter(i -> !verdicts.get(i).equals("same"))
        .mapToObj(i ->
            "%s\n%s\n  %s".formatted(pairs.get(i).rebuilt, pairs.get(i).published, verdicts.get(i)))
        .toList();
  }
}
