package org.asaman.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.support.descriptor.MethodSource;

final class TestShareFilterTest {
  /// Stands in for a test class.
  static final class Sample {
    void rejectsMarker() {}

    @Rotating
    void printsHint() {}
  }

  @Test
  void runsUnmarkedTestInEveryShare() {
    assertThat(findShares("rejectsMarker")).containsExactly(1, 2, 3);
  }

  @Test
  void runsRotatingTestInExactlyOneShare() {
    assertThat(findShares("printsHint")).hasSize(1);
  }

  private static List<Integer> findShares(String method) {
    MethodSource test = MethodSource.from(Sample.class.getName(), method, "");
    return IntStream.rangeClosed(1, TestShareFilter.SHARE_COUNT)
        .filter(share -> TestShareFilter.runsIn(share, test))
        .boxed()
        .toList();
  }
}
