package org.asaman.build.steps.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.comparison.ComparisonBuild;
import org.asaman.host.sdist.SourceTree;
import org.junit.jupiter.api.Test;

/// Tests that [ComparisonBuild] takes no chance failure or difference for the effect of a change.
final class UnreliableBuildTest extends PatchCheckFixture {

  @Test
  void givesNoAnswerIfOriginalFailsToo() throws Exception {
    failureCondition = _ -> true;
    assertThatThrownBy(() -> check(Map.of("a.c", "new"))).isInstanceOf(AsamanException.class);
  }

  @Test
  void retriesFailedBuild() throws Exception {
    failureCondition = _ -> buildCount == 1;
    assertThat(check(Map.of("a.c", "new"))).containsExactly("UNUSED a.c");
    isConfined = false;
    failureCondition = _ -> buildCount % 2 == 1;
    assertThat(check(Map.of("a.c", "new"))).containsExactly("UNUSED a.c");
  }

  @Test
  void acceptsChangeWithoutWhichBuildAlwaysFails() throws Exception {
    failureCondition = files -> !files.containsKey("a.c");
    assertThat(check(Map.of("a.c", "new"))).isEmpty();
    assertThat(buildCount).isEqualTo(3);
  }

  @Test
  void refusesMachineCodeThatAlwaysDiffers() throws Exception {
    script = files -> files.put(BINARY, "" + buildCount);
    assertThat(check(Map.of("a.c", "new"))).containsExactly("NOT_REPRODUCIBLE a.c");
  }

  @Test
  void noticesDownloadThatChangesBetweenComparisons() throws Exception {
    isConfined = false;
    script = files -> files.put(BINARY, files.get("a.c") + (buildCount > 2));
    assertThat(check(Map.of("a.c", "new", "b.c", "new"))).containsExactly("NOT_REPRODUCIBLE b.c");
  }

  @Test
  void repeatsOriginalOnceWithoutNetwork() throws Exception {
    generate(BINARY, "a.c", "b.c");
    assertThat(check(Map.of("a.c", "a", "b.c", "b"))).isEmpty();
    assertThat(buildCount).isEqualTo(3);
  }

  @Test
  void noticesDateInCachedBuild() throws Exception {
    script = files -> files.put(BINARY, "Monday");
    cache.put(sourceWith(Map.of()), build(sourceWith(Map.of())).orElseThrow());
    script = files -> files.put(BINARY, "Tuesday");
    assertThat(check(Map.of("a.c", "new"))).containsExactly("NOT_REPRODUCIBLE a.c");
    isConfined = false;
    assertThat(check(Map.of("a.c", "new"))).containsExactly("UNUSED a.c");
    assertThat(buildCount).isEqualTo(1);
  }

  @Test
  void buildsNoSourceThatNeedsOtherTools() throws Exception {
    assertThat(newComparison(sourceWith(Map.of())).compare(sourceWith(Map.of("other-tools", ""))))
        .isEqualTo(new ComparisonBuild.NeedsOtherTools());
  }

  @Test
  void buildsEachSourceOnce() throws Exception {
    ComparisonBuild comparison = newComparison(sourceWith(Map.of()));
    SourceTree tree = sourceWith(Map.of(CORE, NEW));
    ComparisonBuild.Result result = comparison.compare(tree);
    assertThat(comparison.compare(tree)).isEqualTo(result);
    assertThat(buildCount).isEqualTo(1);
  }
}
