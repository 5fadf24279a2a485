package org.asaman.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Every input that `./check fuzz` begins with, and every one that it has found a fault with.
class FuzzTest {
  private static final Path INPUTS = Path.of("src/test/fuzz");

  @ParameterizedTest
  @EnumSource
  void readsOrRefuses(FuzzedParser reader) throws IOException, InterruptedException {
    try (Stream<Path> files = Files.list(INPUTS.resolve(reader.name()))) {
      List<Path> inputs = files.toList();
      assertThat(inputs).isNotEmpty();
      for (Path input : inputs) {
        reader.test(Files.readAllBytes(input));
      }
    }
  }
}
