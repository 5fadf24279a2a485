package org.asaman.machinecode.function;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.testing.RandomSeed;
import org.asaman.testing.TestVenv;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that every pair of x86 functions that the prover calls equivalent also behaves identically
/// in a CPU emulator. Use `-Dcases=10000` for a longer run, and `-Dseed=N` for different cases.
class X86ProverAgainstEmulatorTest {
  private static final int CASE_COUNT = Integer.getInteger("cases", 300);
  private static final Path PYTHON_SCRIPT_DIRECTORY = Path.of("src/test/python").toAbsolutePath();

  /// How many function pairs to run in the emulator even though they were not proven equivalent.
  /// They serve as a control, to show that the emulator can detect differences.
  private static final int REJECTED_SAMPLE_SIZE = 40;

  private record FunctionPair(X86FunctionFixture rebuilt, X86FunctionFixture published) {
    /// Returns true if both functions assembled successfully, have different bytes, and can be
    /// emulated accurately.
    boolean isUsable() {
      return !rebuilt.toHex().isEmpty()
          && !published.toHex().isEmpty()
          && !rebuilt.toHex().equals(published.toHex())
          && rebuilt.hasEmulatorSafePrefixes()
          && published.hasEmulatorSafePrefixes();
    }
  }

  @TempDir static Path venvDirectory;
  @TempDir Path tempDir;
  private final Random random = new Random(RandomSeed.VALUE);
  private final RandomX86FunctionGenerator generator = new RandomX86FunctionGenerator(random);
  private final X86AssemblyMutator mutator = new X86AssemblyMutator(random, generator);

  @BeforeAll
  static void installEmulator() throws Exception {
    TestVenv.create(venvDirectory, PYTHON_SCRIPT_DIRECTORY + "/emulator.txt");
  }

  @Test
  void confirmsEquivalenceProofsOfRandomFunctionsInEmulator() throws Exception {
    List<String> sources = new ArrayList<>();
    for (int i = 0; i < 2 * CASE_COUNT; i++) {
      String original = generator.generateFunction();
      String mutant = mutator.mutate(random.nextInt(4) == 0 ? mutator.mutate(original) : original);
      sources.addAll(random.nextBoolean() ? List.of(original, mutant) : List.of(mutant, original));
    }
    assertProverAgreesWithEmulator("random functions", assemblePairs(sources));
  }

  @Test
  void neverAcceptsMutationThatChangesFunctionBehavior() throws Exception {
    List<String> functions = GccAssemblySamples.compileToAssembly(tempDir);
    assertThat(GnuAssemblerRunner.assemble(tempDir, functions))
        .hasSizeGreaterThan(10)
        .allMatch(function -> function.isProvenEquivalentTo(function));
    List<String> sources = new ArrayList<>();
    for (int i = 0; i < 2 * CASE_COUNT; i++) {
      String original = generator.pickRandom(functions);
      sources.addAll(List.of(original, mutator.mutate(original)));
    }
    assertProverAgreesWithEmulator(
        "real functions",
        assemblePairs(sources).stream()
            .map(pair ->
                random.nextInt(3) == 0
                    ? new FunctionPair(pair.rebuilt, mutateRandomByte(pair.rebuilt))
                    : pair)
            .toList());
  }

  /// Tests that running the same instructions twice is not assumed to give the same value, because
  /// flags or memory may change in between.
  @Test
  void accountsForFlagAndMemoryChangesBetweenInstructions() throws Exception {
    List<String> sources = new ArrayList<>();
    for (int i = 0; i < 2 * CASE_COUNT; i++) {
      String computeValue =
          generator.expandTemplate(
              "mov r11, %rq; {bt r11, 0|imul r11, %rq|bsf r11, %rq|shl r11, cl|adc r11, 1|mov r11, %mq|inc r11}{|; set%c r11b}");
      String computeTwiceAndSubtract =
          "%s; mov r10, r11; %s; %s; sub r11, r10"
              .formatted(computeValue, generator.expandTemplate("{cmp %r, %i|%*}"), computeValue);
      sources.addAll(
          List.of(
              computeTwiceAndSubtract + "; ret",
              computeTwiceAndSubtract
                  + generator.expandTemplate("; add {rax|rax|rdx|r9}, r11; ret")));
    }
    List<FunctionPair> pairs = assemblePairs(sources);
    assertThat(pairs)
        .filteredOn(pair -> pair.isUsable() && !pair.published.toString().contains("add r9,r11"))
        .noneMatch(pair -> pair.rebuilt.isProvenEquivalentTo(pair.published));
    List<FunctionPair> acceptedPairs =
        pairs.stream()
            .filter(pair -> pair.isUsable() && pair.rebuilt.isProvenEquivalentTo(pair.published))
            .toList();
    assertThat(acceptedPairs).isNotEmpty();
    assertThat(findEmulatedDifferences(acceptedPairs)).isEmpty();
    assertThat(
            findEmulatedDifferences(
                pairs.stream().filter(FunctionPair::isUsable).limit(REJECTED_SAMPLE_SIZE).toList()))
        .isNotEmpty();
  }

  private X86FunctionFixture mutateRandomByte(X86FunctionFixture function) {
    byte[] bytes = function.code();
    bytes[random.nextInt(bytes.length)] ^=
        (byte) (random.nextBoolean() ? 1 << random.nextInt(8) : random.nextInt(256));
    return new X86FunctionFixture(bytes);
  }

  private List<FunctionPair> assemblePairs(List<String> sources) throws Exception {
    List<X86FunctionFixture> functions = GnuAssemblerRunner.assemble(tempDir, sources);
    return IntStream.range(0, functions.size() / 2)
        .mapToObj(i -> new FunctionPair(functions.get(2 * i), functions.get(2 * i + 1)))
        .toList();
  }

  private void assertProverAgreesWithEmulator(String name, List<FunctionPair> candidates)
      throws Exception {
    List<FunctionPair> pairs =
        candidates.stream().filter(FunctionPair::isUsable).limit(CASE_COUNT).toList();
    Map<Boolean, List<FunctionPair>> pairsByAcceptance =
        pairs.stream()
            .collect(
                Collectors.partitioningBy(
                    pair -> pair.rebuilt.isProvenEquivalentTo(pair.published)));
    List<String> falseAcceptances = findEmulatedDifferences(pairsByAcceptance.get(true));
    int confirmedRejectionCount =
        findEmulatedDifferences(
                pairsByAcceptance.get(false).stream().limit(REJECTED_SAMPLE_SIZE).toList())
            .size();
    System.out.printf(
        "%s: %d cases, %d accepted, %d of them different; %d of %d refused ones different%n",
        name,
        pairs.size(),
        pairsByAcceptance.get(true).size(),
        falseAcceptances.size(),
        confirmedRejectionCount,
        REJECTED_SAMPLE_SIZE);
    assertThat(String.join("\n", falseAcceptances)).isEmpty();
    assertThat(pairs).hasSize(CASE_COUNT);
    assertThat(pairsByAcceptance.get(true)).hasSizeGreaterThan(CASE_COUNT / 10);
    assertThat(confirmedRejectionCount).isGreaterThan(REJECTED_SAMPLE_SIZE / 3);
  }

  /// Runs each pair of functions in the emulator, and returns a description of each pair that
  /// behaves differently.
  private List<String> findEmulatedDifferences(List<FunctionPair> pairs) throws Exception {
    String input =
        pairs.stream()
            .map(pair -> pair.rebuilt.toHex() + " " + pair.published.toHex() + "\n")
            .collect(Collectors.joining());
    List<String> verdicts =
        CompilerAndEmulatorRunner.runAndReadStdout(
                tempDir,
                input,
                venvDirectory + "/bin/python",
                PYTHON_SCRIPT_DIRECTORY + "/emulator.py")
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
