package org.asaman.formats.problem;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FailedBuildDirectoryTest {
  private static final Problem.BuildFailed FAILURE =
      new Problem.BuildFailed("demo 1.0", "the build failed", List.of(), "");

  @Test
  void suggestsOptionInTerminalButNotInReports() {
    Problem problem = FAILURE.withDirectory(FailedBuildDirectory.NotKept.NOT_REQUESTED);
    assertThat(ProblemFormatter.message(problem).hints())
        .containsExactly(FailedBuildDirectory.KEEP_HINT);
    assertThat(ProblemFormatter.lines(problem)).isEqualTo(ProblemFormatter.lines(FAILURE));
  }

  @Test
  void explainsHowToKeepRemoteBuild() {
    Message message =
        ProblemFormatter.message(FAILURE.withDirectory(FailedBuildDirectory.NotKept.REMOTE));
    assertThat(message.details()).singleElement().asString().contains("ran on a build server");
    assertThat(Hint.join(message.hints())).contains("remove `--remote`");
  }
}
