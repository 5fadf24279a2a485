package org.asaman.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Replays the fuzzing corpus in `src/test/fuzz`, which holds the seed inputs for `./check fuzz`
/// and every input that has exposed a bug.
class FuzzTest {
  private static final Path CORPUS_DIR = Path.of("src/test/fuzz");

  @ParameterizedTest
  @EnumSource
  void parsesOrCleanlyRejectsEveryCorpusInput(FuzzedParser parser)
      throws IOException, InterruptedException {
    try (Stream<Path> files = Files.list(CORPUS_DIR.resolve(parser.name()))) {
      List<Path> inputs = files.toList();
      assertThat(inputs).isNotEmpty();
      for (Path input : inputs) {
        parser.parseIgnoringExpectedErrors(Files.readAllBytes(input));
      }
    }
  }
}
