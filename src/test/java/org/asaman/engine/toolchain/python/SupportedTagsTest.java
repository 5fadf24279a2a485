package org.asaman.engine.toolchain.python;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SupportedTagsTest {
  /// Releases of pip disagree on the rank of plain `linux` tags, and older ones lack
  /// `cp3X-none-any`.
  @Test
  void areThoseOfPipInItsOrder() throws IOException {
    List<String> ofPip =
        new ProcessBuilder(
                "python3",
                "-c",
                "from pip._vendor.packaging.tags import sys_tags; print(*sys_tags(), sep='\\n')")
            .start()
            .inputReader()
            .readAllLines();
    List<String> ours =
        Interpreter.probe("python3", System.getenv()).tags().stream()
            .map(Object::toString)
            .toList();
    assertThat(ours)
        .filteredOn(tag -> !ofPip.contains(tag))
        .allMatch(tag -> tag.matches("cp3\\d+-none-any"));
    assertThat(ours)
        .containsAll(ofPip)
        .containsSubsequence(ofPip.stream().filter(tag -> !tag.contains("-linux_")).toList());
  }
}
