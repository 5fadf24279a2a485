package org.asaman.build.buildenv.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.Test;

class UvCommandFailureTest {
  @Test
  void findsWhichPackagesInErrorMessageLackUploadTime() {
    try (FakeIndex server = new FakeIndex()) {
      server.add("a", "a-1-py3-none-any.whl", new byte[1]);
      server.add(
          "b", "b-1-py3-none-any.whl", new byte[2], Map.of("upload-time", "2024-03-01T00:00:00Z"));
      PackageIndexClient index =
          new PackageIndexClient(
              IndexOptionsFixture.DEFAULT,
              () -> IndexConfiguration.of(server.indexUrl()),
              Map.of());
      assertThat(
              new UvCommandFailure("new words on a-1-py3-none-any.whl, 'b-1-py3-none-any.whl'", 1)
                  .findUndatedProjects(index))
          .containsExactly(ProjectName.of("a"));
    }
  }

  @Test
  void usesExitCodeToDecideIfFailureIsTransient() {
    assertThat(new UvCommandFailure("new words", 2).toException("a 1").problem().isTransient())
        .isTrue();
    assertThat(new UvCommandFailure("new words", 1).toException("a 1").problem().isTransient())
        .isFalse();
  }
}
