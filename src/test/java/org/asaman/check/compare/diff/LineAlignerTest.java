package org.asaman.check.compare.diff;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.Patch;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LineAlignerTest {
  private static List<String> drawLines(Random random) {
    return random.ints(random.nextInt(30), 0, 12).mapToObj(Integer::toString).toList();
  }

  private static int countLines(Patch<String> patch) {
    return patch.getDeltas().stream()
        .mapToInt(delta -> delta.getSource().size() + delta.getTarget().size())
        .sum();
  }

  @Test
  void givesUpOnManyEqualLinesWithTheRightCount() {
    Patch<String> patch = LineAligner.align(List.of(""), Collections.nCopies(500_000, ""));

    assertThat(countLines(patch)).isEqualTo(499_999);
  }

  @Test
  void findsAShortestPatch() throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      List<String> left = drawLines(random);
      List<String> right = drawLines(random);
      Patch<String> patch = LineAligner.align(left, right);

      assertThat(patch.applyTo(left)).isEqualTo(right);
      assertThat(countLines(patch)).isEqualTo(countLines(DiffUtils.diff(left, right)));
    }
  }
}
