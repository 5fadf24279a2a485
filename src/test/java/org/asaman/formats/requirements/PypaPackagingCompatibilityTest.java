package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Checks that asaman's PEP 440 and PEP 508 parsers give the same results as Python's `packaging`
/// library.
class PypaPackagingCompatibilityTest {
  private static final Path ORACLE_SCRIPT = Path.of("src/test/python/packaging_oracle.py");
  private static final Path PACKAGING_DIRECTORY = Path.of("target/oracle/packaging-26.3");
  private static final int FUZZ_QUERY_COUNT = 6000;

  private final JsonMapper json = new JsonMapper();
  private final PypaPackagingComparison comparison = new PypaPackagingComparison();

  @Test
  void parsesUpstreamTestCasesLikePackagingLibrary() throws IOException {
    try (InputStream in =
            Objects.requireNonNull(getClass().getResourceAsStream("pep440.jsonl.gz"));
        BufferedReader reader =
            new BufferedReader(new InputStreamReader(new GZIPInputStream(in), UTF_8))) {
      List<String> lines = reader.lines().toList();
      assertThat(lines).hasSizeGreaterThan(30_000);
      assertThat(findMismatches(lines)).isEmpty();
    }
  }

  @Test
  void parsesRandomInputLikePackagingLibrary() throws Exception {
    assumeTrue(
        Files.isDirectory(PACKAGING_DIRECTORY)
            || runPython(
                        "-m",
                        "pip",
                        "install",
                        "-q",
                        "--target",
                        PACKAGING_DIRECTORY.toString(),
                        "packaging==26.3")
                    .exitCode()
                == 0,
        "pip cannot install packaging here");
    PythonResult result =
        runPython(
            ORACLE_SCRIPT.toString(),
            "fuzz",
            String.valueOf(RandomSeed.VALUE),
            String.valueOf(FUZZ_QUERY_COUNT));
    assertThat(result.exitCode()).as(result.output()).isZero();
    List<String> rows = result.output().lines().toList();
    assertThat(rows).hasSize(FUZZ_QUERY_COUNT);
    assertThat(findMismatches(rows)).as("seed %s", RandomSeed.VALUE).isEmpty();
  }

  private List<String> findMismatches(List<String> rows) {
    List<String> mismatches = new ArrayList<>();
    for (String row : rows) {
      JsonNode testCase = json.readTree(row);
      JsonNode query = testCase.get("question");
      JsonNode expected = testCase.get("answer");
      JsonNode actual = comparison.evaluate(query);
      if (!PypaPackagingComparison.matchesPackaging(query, expected, actual)) {
        mismatches.add(row + " but was " + actual);
      }
    }
    return mismatches;
  }

  private record PythonResult(int exitCode, String output) {}

  private static PythonResult runPython(String... arguments)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of("python3"), Stream.of(arguments)).toList());
    builder.environment().put("PYTHONPATH", PACKAGING_DIRECTORY.toString());
    builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new PythonResult(process.waitFor(), output);
  }
}
