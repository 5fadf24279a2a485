package org.asaman.host.python;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SupportedWheelTagsTest {
  /// Compares asaman's wheel tags with those of the installed pip. Ignores what varies between pip
  /// versions: the position of `linux_*` tags, and whether `cp3X-none-any` is listed.
  @Test
  void listsSameTagsInSameOrderAsPip() throws IOException {
    List<String> pipTags =
        new ProcessBuilder(
                "python3",
                "-c",
                "from pip._vendor.packaging.tags import sys_tags; print(*sys_tags(), sep='\\n')")
            .start()
            .inputReader()
            .readAllLines();
    List<String> actualTags =
        PythonInterpreter.probe("python3", System.getenv()).tags().stream()
            .map(Object::toString)
            .toList();
    assertThat(actualTags)
        .filteredOn(tag -> !pipTags.contains(tag))
        .allMatch(tag -> tag.matches("cp3\\d+-none-any"));
    assertThat(actualTags)
        .containsAll(pipTags)
        .containsSubsequence(pipTags.stream().filter(tag -> !tag.contains("-linux_")).toList());
  }
}
