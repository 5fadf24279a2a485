package org.asaman.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UpdateTableTest {
  private static final List<String> SHORT =
      List.of("passed", "six", "1.0 -> 1.1", "+1 -1", "tag 1.1");

  private static List<String> format(int width, List<List<String>> rows) {
    return rows.stream().map(UpdateTable.fit(rows, width)::format).flatMap(List::stream).toList();
  }

  @Test
  void alignsTheColumnsAndLeavesOutAnEmptyOne() {
    List<String> binary = List.of("unchecked", "linter", "0.8 -> 0.10", "", "machine code");
    assertThat(format(80, List.of(binary, SHORT)))
        .containsExactly(
            "unchecked  linter  0.8 -> 0.10         machine code",
            "passed     six     1.0 -> 1.1   +1 -1  tag 1.1");
    assertThat(format(80, List.of(binary)))
        .containsExactly("unchecked  linter  0.8 -> 0.10  machine code");
  }

  @Test
  void continuesAWideRowOnTheNextLineAndLosesNoFact() {
    List<List<String>> rows =
        List.of(
            List.of(
                "unchecked",
                "types-a-very-long-name",
                "2.33.0.20260503 -> 2.33.0.20260518",
                "+1000 -1000",
                "1 generated file, stubs or documents"),
            SHORT);
    assertThat(format(80, rows))
        .startsWith(
            "unchecked  types-a-very-long-name  2.33.0.20260503 -> 2.33.0.20260518",
            "    +1000 -1000; 1 generated file, stubs or documents");
    for (int width = 40; width < 130; width++) {
      List<String> lines = format(width, rows);
      assertThat(lines.stream().mapToInt(String::length).max().orElseThrow())
          .isLessThanOrEqualTo(width);
      assertThat(String.join(" ", lines).replaceAll(" +", " ")).contains(rows.getFirst());
    }
  }
}
