package org.asaman.engine.buildenv.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.UsualIndex;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.Test;

class UvErrorTest {
  @Test
  void theIndexDecidesWhichWheelsHaveNoDate() {
    try (FakeIndex served = new FakeIndex()) {
      served.add("a", "a-1-py3-none-any.whl", new byte[1]);
      served.add(
          "b", "b-1-py3-none-any.whl", new byte[2], Map.of("upload-time", "2024-03-01T00:00:00Z"));
      IndexClient index =
          new IndexClient(
              UsualIndex.OPTIONS, () -> IndexConfiguration.of(served.index()), Map.of());
      assertThat(
              new UvError("new words on a-1-py3-none-any.whl, 'b-1-py3-none-any.whl'", 1)
                  .undated(index))
          .containsExactly(ProjectName.of("a"));
    }
  }

  @Test
  void aFailureInUnknownWordsSaysNothingOfThePackage() {
    assertThat(new UvError("new words", 2).about("a 1").problem().mayPass()).isTrue();
    assertThat(new UvError("new words", 1).about("a 1").problem().mayPass()).isFalse();
  }
}
